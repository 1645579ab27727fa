/* tests/chatd/timing/scene.h -- a fixture for tests that control the order of events. A scene is a
 * new group with its own users.
 *
 * Request strings are templates. In them, ' stands for ", $C for the group's id, $X for the value
 * last stored by scene_keep(), and # for the scene's number, so that "bob#" is a new user in each
 * scene. */
#ifndef TESTS_CHATD_TIMING_SCENE_H_
#define TESTS_CHATD_TIMING_SCENE_H_

#include "tests/chatd/lib/browser.h"

#define MESSAGE "'c':'$C','k':'msg','b':{'text':'hi'}"

extern struct cluster cluster;  /* One node and two front-ends. */
extern struct browser response; /* The last response. */

/* Use these as a test suite's .init and .fini. scene_set_up() also starts the first scene. */
void scene_set_up(void);
void scene_set_up_with(unsigned nodes, unsigned fronts);
void scene_tear_down(void);
/* Start the next scene: ann# owns an open group, of which bob# and eve# are members. */
void scene_next(void);
void scene_make_admin(const char *user); /* Makes the user an organization administrator. */
void scene_keep(const char *field);      /* Store this field of the response as $X. */

/* Reactivate a user, as the administrator ann#. The users get new tokens. */
void scene_reactivate(const char *user);

/* Move the wall clock of all programs, forward or back. The users get new tokens. */
void scene_move_clock(int64_t ms);

/* An HTTP request, which attempt_begin() sends without waiting. `user` is NULL for an
 * unauthenticated request. */
struct request_template {
    const char *user, *op, *fields;
};
void attempt_begin(struct ws *ws, unsigned front, struct request_template request);
int attempt_finish(struct ws *ws); /* Wait for the response, and return its HTTP status. */
/* Send an HTTP request to front-end 1, and wait for the response. attempt() returns the status, and
 * must() fails the test unless it is 200. */
int attempt(const char *user, const char *op, const char *fields);
void must(const char *user, const char *op, const char *fields);
/* Count the occurrences of the template `text` in the last response. */
int occurrences(const char *text);

/* Connect to front-end 2 as the device "phone", and open the group. */
void scene_connect(struct talker *p, const char *user);
/* submit() sends a request over the WebSocket. status_of() waits for the reply, and returns 200 or
 * the error code. */
void submit(struct talker *p, const char *op, const char *fields);
int status_of(struct talker *p);
/* Read from the WebSocket for `ms` milliseconds, answering pings, and store all received objects in
 * `response`. Returns the close code, or 0 if the connection stays open. */
int listen_for(struct talker *p, int ms);

#endif /* TESTS_CHATD_TIMING_SCENE_H_ */
