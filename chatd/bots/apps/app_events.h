/* chatd/bots/apps/app_events.h -- delivers to each Slack app the events of all its bot's chats,
 * including direct messages. `parley app add` creates such an app (action_server.h).
 *
 * The front-end to which an app is assigned follows the bot's list of chats, and their heads. It
 * reads new events with the bot's own permissions, and delivers one at a time, so each chat keeps
 * its order. The position in a chat is stored in the bot's stream. Delivery is at least once.
 * Thread: the worker's. Bounds: one task and APP_CHATS_MAX subscriptions for each app. Tests:
 * web_slack_apps_test. */
#ifndef CHATD_BOTS_APPS_APP_EVENTS_H_
#define CHATD_BOTS_APPS_APP_EVENTS_H_

struct apps;
struct worker;

enum { APP_CHATS_MAX = 20000 };

/* These work like the functions of a struct job (chatd/worker.h). */
struct apps *apps_begin(struct worker *worker);
void apps_stop(struct apps *apps);
void apps_end(struct apps *apps);

#endif /* CHATD_BOTS_APPS_APP_EVENTS_H_ */
