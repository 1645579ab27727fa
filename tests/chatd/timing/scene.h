/* tests/chatd/timing/scene.h -- a group and its users, for tests that control the order of events.
 *
 * Requests are templates. In them, ' stands for ", $C for the group, $X for the last code or id
 * that scene_keep stored, and # for the scene's number, so that "bob#" is a new user in each scene.
 */
#ifndef TESTS_CHATD_TIMING_SCENE_H_
#define TESTS_CHATD_TIMING_SCENE_H_

#include "tests/chatd/lib/browser.h"

#define MESSAGE "'c':'$C','k':'msg','b':{'text':'hi'}"

extern struct cluster cluster;  /* One node and two front-ends. */
extern struct browser response; /* To the last HTTP request. */

/* The suite's fixtures. Each case starts in a scene. */
void scene_set_up(void);
void scene_tear_down(void);
/* Start the next scene: ann# owns an open group, of which bob# and eve# are members. */
void scene_next(void);
void scene_make_admin(const char *user); /* Makes the user an organization administrator. */
void scene_keep(const char *field);      /* Store this field of the response as $X. */

/* An HTTP request. user is NULL if it needs no login. */
struct request_template {
    const char *user, *op, *fields;
};
void attempt_begin(struct ws *ws, unsigned front, struct request_template request);
int attempt_finish(struct ws *ws); /* Returns the status. */
/* Both steps, at front-end 1. must fails the test unless the request succeeds. */
int attempt(const char *user, const char *op, const char *fields);
void must(const char *user, const char *op, const char *fields);
/* How often the text occurs in the response. */
int occurrences(const char *text);

/* Connect to front-end 2 as the device "phone", and open the group. */
void scene_connect(struct talker *p, const char *user);
/* Send a request on the connection, and wait for its status, which is 200 for success. */
void submit(struct talker *p, const char *op, const char *fields);
int status_of(struct talker *p);
/* Read for ms, and answer pings. Returns the close code, or 0 if the connection stays open. What
 * it received becomes the response. */
int listen_for(struct talker *p, int ms);

#endif /* TESTS_CHATD_TIMING_SCENE_H_ */
