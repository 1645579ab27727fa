/* tests/chatd/lib/people.h -- people with a connection to a front-end, for tests that speak the
 * protocol.
 *
 * What they say and hear is text, as on the wire. Owns: nothing but sockets. What a test cannot go
 * on without fails it. */
#ifndef TESTS_CHATD_LIB_PEOPLE_H_
#define TESTS_CHATD_LIB_PEOPLE_H_

#include <jansson.h>

#include "chatd/proto/args.h"
#include "log/store/store.h"
#include "tests/lib/chat_client.h"
#include "tests/lib/cluster.h"

struct talker {
    struct ws ws;
    const char *user;
};

/* Connect to front-end j and say hello; what answers is awaited. */
void connect_as(struct talker *p, const struct cluster *cluster, const char *user,
                const char *device, unsigned front);
/* Run `parley namespace ARGS`, and return the token that it prints. The caller frees it. */
char *namespace_token(const struct cluster *cluster, const char *args);
/* Like connect_as, with any token. */
void connect_with(struct talker *p, const struct cluster *cluster, const char *token,
                  unsigned front);
#define say(p, ...) chat_send(&(p)->ws, __VA_ARGS__)

/* The next object that has member key; others are skipped. The caller decrefs. All that is heard is
 * compared with the tables of REFERENCE.md. */
json_t *hear(struct talker *p, const char *key);
/* The answer to request i: its ok or err; the caller decrefs the tree. */
json_t *answer(struct talker *p, int i);
void expect_ok(struct talker *p, int i);
void expect_err(struct talker *p, int i, int code, const char *name);

/* The object has nothing but these fields, each of its type, and all that are always there. where:
 * for the message when it has not. */
void expect_fields(json_t *object, const struct field fields[], const char *where);
bool field_heard(const struct field *field); /* Some object had it, in this test. */

/* Kill front-end j, and start it with more options: it answers when this returns. */
void restart_front(const struct cluster *cluster, unsigned j, const char *options);
void start_front(const struct cluster *cluster, unsigned j, const char *options); /* It is dead. */

/* What operators do behind the front-ends' backs: one attribute of a stream is put, or dropped. */
void put_attribute(const struct cluster *cluster, const char *stream, struct txn_set set);
void put_txn(const struct cluster *cluster, struct txn txn); /* It must commit. */
/* Give the user an encryption identity, without devices. */
void put_identity(const struct cluster *cluster, const char *user);
/* A message as `parley import` writes it, which user wrote at_ms. */
void put_imported(const struct cluster *cluster, const char *chat, const char *user,
                  const char *text, int64_t at_ms);
/* The same with more fields behind the body, as JSON that begins with a comma. */
void put_imported_with(const struct cluster *cluster, const char *chat, const char *user,
                       const char *text, int64_t at_ms, const char *fields);
struct buf read_rows(const struct cluster *cluster, struct store_query query); /* Yours to free. */
struct task;
/* Call `run` with a task whose requests go to the log store, and block until they are answered. */
void with_task(const struct cluster *cluster, void (*run)(struct task *task));

/* Skip the case on virtual time, where it cannot wait for another program such as curl. */
void require_real_time(struct cluster *cluster);

/* Member inner of member outer, as an integer. */
json_int_t member(json_t *tree, const char *outer, const char *inner);

#endif /* TESTS_CHATD_LIB_PEOPLE_H_ */
