/* tests/chatd/lib/browser.h -- requests as a browser sends them, with the cookie that it was given.
 *
 * Thread: one at a time. What a test cannot go on without fails it. */
#ifndef TESTS_CHATD_LIB_BROWSER_H_
#define TESTS_CHATD_LIB_BROWSER_H_

#include "tests/chatd/lib/people.h"

/* What the last answer said. */
struct browser {
    const struct cluster *cluster;
    json_t *body;     /* NULL: no JSON. */
    char cookie[256]; /* That came with it; empty: none. */
};
void browser_close(struct browser *b);

/* Append a POST of /v1/<path>; fields: more of its head, each with its \r\n. */
void put_post(struct buf *out, const char *path, const char *fields, const char *body);
/* Read all bytes of an answer, which are freed. */
void browser_read(struct browser *b, struct buf *answer);
/* Send one to front-end j, and read the answer: its status. */
int post_with(struct browser *b, unsigned front, const char *path, const char *fields,
              const char *body);
int post(struct browser *b, unsigned front, const char *path, const char *body);
/* As the front-end's own page would, with a cookie. */
int post_as(struct browser *b, const char *cookie, unsigned front, const char *path,
            const char *body);
/* A text of the last answer; "" when it is not there. */
const char *said(const struct browser *b, const char *key);

/* The code of a new invitation of `parley invite OPTIONS`; the caller frees it. */
char *invite(const struct browser *b, const char *options);
/* Join by it, with more fields; log in. */
int join(struct browser *b, const char *code, const char *name, const char *more);
int login(struct browser *b, unsigned front, const char *name, const char *password);

/* Connect with this cookie and say hello without a token; the code of the close frame, 0 when it
 * was accepted. */
int come(struct browser *b, struct talker *p, const char *cookie, unsigned front);

#endif /* TESTS_CHATD_LIB_BROWSER_H_ */
