/* chatd/db/bot_channel.h -- the key under which a bot's names for channels are stored
 * (chatd/bots/channel_names.h). */
#ifndef CHATD_DB_BOT_CHANNEL_H_
#define CHATD_DB_BOT_CHANNEL_H_

/* In the bot's stream, channel/<hash of a normalized name> holds the id of the group. */
#define USER_CHANNEL_NAME "channel/"

#endif /* CHATD_DB_BOT_CHANNEL_H_ */
