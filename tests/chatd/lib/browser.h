/* tests/chatd/lib/browser.h -- send requests as a browser does, with its cookie.
 *
 * Thread: one at a time. Setup errors fail the test. */
#ifndef TESTS_CHATD_LIB_BROWSER_H_
#define TESTS_CHATD_LIB_BROWSER_H_

#include "tests/chatd/lib/people.h"

/* A simulated browser, which stores its last response. */
struct browser {
    const struct cluster *cluster;
    json_t *body;     /* NULL if the body was not JSON. */
    char cookie[256]; /* The cookie that the response set, or empty. */
};
void browser_close(struct browser *b);

/* Append a POST to /v1/<path>. `fields` holds extra headers, each ending in \r\n. */
void put_post(struct buf *out, const char *path, const char *fields, const char *body);
/* Parse a complete response, and free its buffer. */
void browser_read(struct browser *b, struct buf *answer);
/* Send a POST to a front-end, and return the response's status. */
int post_with(struct browser *b, unsigned front, const char *path, const char *fields,
              const char *body);
int post(struct browser *b, unsigned front, const char *path, const char *body);
/* Send a same-origin POST with a cookie. */
int post_as(struct browser *b, const char *cookie, unsigned front, const char *path,
            const char *body);
/* A string field of the last response, or "" if it is missing. */
const char *said(const struct browser *b, const char *key);

/* Run `parley invite OPTIONS`, and return the invitation code. The caller frees it. */
char *invite(const struct browser *b, const char *options);
/* join() signs up with an invitation code and the extra JSON fields in `more`. login() logs in with
 * a password. Both return the HTTP status. */
int join(struct browser *b, const char *code, const char *name, const char *more);
int login(struct browser *b, unsigned front, const char *name, const char *password);

/* Connect with this cookie and send hello without a token. Returns 0, or the close code. */
int browser_connect(struct browser *b, struct talker *p, const char *cookie, unsigned front);

#endif /* TESTS_CHATD_LIB_BROWSER_H_ */
