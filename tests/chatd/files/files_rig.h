/* tests/chatd/files/files_rig.h -- three people who send and read files over HTTP, on a cluster of
 * one node and two front-ends.
 *
 * Each test runs in its own process. What a test cannot go on without fails it. */
#ifndef TESTS_CHATD_FILES_FILES_RIG_H_
#define TESTS_CHATD_FILES_FILES_RIG_H_

#include "tests/chatd/lib/people.h"

enum { ALICE, BOB, CAROL, PEOPLE };
#define CHAT "d/alice/bob"
#define OCTETS "Content-Type: application/offset+octet-stream\r\n"
#define HOUR_MS (3600 * 1000)

extern struct cluster cluster;
extern struct buf whole_answer; /* The last answer, with an end mark. */
extern struct slice body;       /* Its body. */

/* A suite's init and fini. */
void files_set_up(void);
void files_tear_down(void);

/* A request's head, and some of its body of that length. */
void put_request(struct buf *out, int who, const char *line, const char *fields, struct slice bytes,
                 size_t length);
int exchange(uint16_t port, struct buf *request); /* Frees it; returns the status. */
/* These ask a front-end, the first unless one is named, and return the status. */
int ask(int who, unsigned front, const char *line, const char *fields, struct slice bytes);
int post(int who, const char *op, const char *format, ...) PRINTF_LIKE(3, 4);
int patch(int who, unsigned front, const char *id, size_t offset, struct slice bytes);
int get(int who, unsigned front, const char *id, const char *fields);
const char *field(const char *name); /* Of the last answer, until the next call. */

struct buf make_bytes(size_t count); /* Like no others of another count. */
/* By tus, for CHAT: announce a file; and send its bytes, too. */
void announce(int who, size_t bytes, const char *metadata, char id[64]);
void upload(int who, size_t count, const char *metadata, char id[64]);

/* What a front-end does when it looks at a file, this much later. */
void look_in(int64_t later_ms, const char *id);
/* Remove a file that no message carries, twice at once. True: its attributes are forgotten. */
bool remove_twice(const char *id);

#endif /* TESTS_CHATD_FILES_FILES_RIG_H_ */
