/* chatd/db/bot_channel.h -- the keys in a bot's stream that concern its chats. */
#ifndef CHATD_DB_BOT_CHANNEL_H_
#define CHATD_DB_BOT_CHANNEL_H_

/* channel/<hash of a normalized name> holds the id of the group (chatd/bots/channel_names.h). */
#define USER_CHANNEL_NAME "channel/"
/* taken/<chat> holds the varint seq up to which the app has its events (chatd/bots/app_page.h). */
#define USER_APP_POSITION "taken/"

#endif /* CHATD_DB_BOT_CHANNEL_H_ */
