/* tests/chatd/files/files_rig.h -- three users who upload and download files over HTTP, on a
 * cluster of one node and two front-ends.
 *
 * Each test runs in its own process. Setup errors fail the test. */
#ifndef TESTS_CHATD_FILES_FILES_RIG_H_
#define TESTS_CHATD_FILES_FILES_RIG_H_

#include "chatd/db/db.h"
#include "tests/chatd/lib/people.h"

enum { ALICE, BOB, CAROL, PEOPLE };
#define CHAT "d/alice/bob"
#define OCTETS "Content-Type: application/offset+octet-stream\r\n"
#define HOUR_MS (3600 * 1000)

extern struct cluster cluster;
extern struct buf raw_response; /* The last response, NUL-terminated. */
extern struct slice body;       /* The body of the last response. */

/* Use these as a test suite's .init and .fini. */
void files_set_up(void);
void files_tear_down(void);

/* Append an HTTP request to `out`. `length` is the declared size of the body. `bytes` holds the
 * body, and may be shorter than `length`. */
void put_request(struct buf *out, int who, const char *line, const char *fields, struct slice bytes,
                 size_t length);
/* Send and free `request`, and return the HTTP status. */
int exchange(uint16_t port, struct buf *request);
/* These send a request to a front-end (by default the first), and return the status. */
int ask(int who, unsigned front, const char *line, const char *fields, struct slice bytes);
int post(int who, const char *op, const char *format, ...) PRINTF_LIKE(3, 4);
int patch(int who, unsigned front, const char *id, size_t offset, struct slice bytes);
int get(int who, unsigned front, const char *id, const char *fields);
const char *field(const char *name); /* A response header, valid until the next call. */

/* Generate `count` pseudorandom bytes, using `count` as the seed. */
struct buf make_bytes(size_t count);
/* announce() creates a tus upload in CHAT. upload() also sends the file's contents. */
void announce(int who, size_t bytes, const char *metadata, char id[64]);
void upload(int who, size_t count, const char *metadata, char id[64]);

/* Create a task with its own log store client. Waiting on the task blocks and runs the event
 * loop. */
struct task *task_open(struct scheduler *scheduler);
void task_close(struct task *task);

/* Run the garbage collector's check on a file, as if later_ms had passed. */
void run_gc_after(int64_t later_ms, const char *id);
/* Run two concurrent removals of an unreferenced file. Returns true if its attributes are
 * purged. */
bool remove_twice(const char *id);

#endif /* TESTS_CHATD_FILES_FILES_RIG_H_ */
