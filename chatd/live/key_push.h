/* chatd/live/key_push.h -- the `keys` push, which tells a client that its user's keys or key queue
 * have changed.
 *
 * Those two streams are followed only for users who subscribe, so a cluster without encryption pays
 * nothing. The push carries no data, and may be sent when nothing has changed.
 * Thread: the worker's. */
#ifndef CHATD_LIVE_KEY_PUSH_H_
#define CHATD_LIVE_KEY_PUSH_H_

struct person;
struct session;

/* Subscribe the connection to `keys` pushes until it closes. The client should read its keys after
 * this call. Any change after that read then causes a push. */
void key_push_subscribe(struct session *session);
void key_push_close(struct person *person);

#endif /* CHATD_LIVE_KEY_PUSH_H_ */
