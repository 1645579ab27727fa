/* admin/bench/load_clients.h -- users of a benchmark: each logs in through a WebSocket of its own,
 * asks and is told.
 *
 * Owns:   the users' connections, until crowd_disconnect. Borrows: the link.
 * Thread: one. Units: us. */
#ifndef ADMIN_BENCH_LOAD_CLIENTS_H_
#define ADMIN_BENCH_LOAD_CLIENTS_H_

#include "admin/cli/cli.h"
#include "chatd/client/ws_client.h"
#include "chatd/proto/ids.h"
#include "chatd/proto/value.h"
#include "raft/program/list.h"

enum { CROWD_NAME_BYTES = 32 };
enum { CROWD_HELLO = 1 }; /* The number of each user's first request. */

/* Where the front-ends are, if that does not follow from --dir or --port. */
struct front_options {
    struct front_list {
        struct env_address at[CLI_FRONTS_MAX];
        unsigned count;
    } fronts;
    bool https;
    const char *ca, *secret;
};
extern const struct command_option FRONT_OPTIONS[];

struct crowd_user {
    struct crowd *crowd;
    struct ws_client *ws; /* NULL: not connected. */
    struct list link;     /* In the list of connected users, while ws is not NULL. */
    unsigned number;
    char name[CROWD_NAME_BYTES];
    /* The rest is for the hello of a web page (web_page.h), which owns the buffers. */
    struct buf pos, iv; /* pos is JSON. Empty: none. */
    int64_t epoch;      /* Sent with iv. */
    bool keep_unread;   /* A web page reports what it has read separately. */
};

struct crowd {
    struct front_list fronts;
    struct env *env;
    struct slice text;     /* Of every message, as JSON. */
    char *secret;          /* Owned: signs the tokens. */
    struct tls_keys *keys; /* Owned, as the next. NULL: the front-ends do not speak TLS. */
    struct tls *tls;
    struct diag diag;                                         /* Says why one is not trusted. */
    void (*told)(struct crowd_user *user, struct slice line); /* One JSON text; borrowed. */
    void (*lost)(struct crowd_user *user, int err, int code); /* Its connection closed. */
    int64_t expires_ms; /* Of all tokens: a user who comes again has the same one. */
    struct list connected;
    uint64_t errors;
    unsigned run;    /* Tells the users of this run from others. */
    bool web;        /* Users send the web client's hello. */
    bool keep_alive; /* Idle users send keepalives, as real clients do. */
    bool closing;
};

/* Find the front-ends and the secret that cli and options name. 0, or an exit code after its
 * message. */
MUST_CHECK int crowd_open(struct crowd *crowd, struct cli *cli,
                          const struct front_options *options);
/* Users live on this link's loop from now on, and write messages of text_bytes. */
void crowd_begin(struct crowd *crowd, const struct cli_link *link, size_t text_bytes);
/* Close all connections without reporting them as lost. cli_close must follow, and frees them. */
void crowd_disconnect(struct crowd *crowd);
void crowd_close(struct crowd *crowd); /* After cli_close. */

/* The user's name follows from its number. */
void crowd_name(struct crowd *crowd, struct crowd_user *user, unsigned number);
/* Convert between the two. The name is written to out. */
struct slice crowd_name_of(const struct crowd *crowd, unsigned number, char out[CROWD_NAME_BYTES]);
unsigned crowd_number_of(struct slice name);
/* Name the user, and connect it to one of the front-ends; told hears the answer to request
 * CROWD_HELLO. */
void crowd_join(struct crowd *crowd, struct crowd_user *user, unsigned number);
/* Connect a user with a name to this one of the front-ends. */
void crowd_connect(struct crowd_user *user, unsigned front);

/* Count a lost connection as an error, and report it. */
void crowd_report_lost(struct crowd_user *user, int err, int code);
/* The direct chat with the user of that number, in out. */
struct slice crowd_direct(const struct crowd_user *user, unsigned other,
                          char out[CHAT_BYTES_MAX + 1]);

/* Whether the first key of a line that was told is this one: "i" of an answer, or a push's name. */
bool crowd_line_is(struct slice line, const char *key);
/* The line's values, as values_read gives them. NULL counts as an error. */
const struct value *crowd_read(struct crowd *crowd, struct slice line, struct values *values);

/* Begin {"i":id,"op":{ in out, for the op's fields; then end it and send. */
void crowd_ask(struct buf *out, uint64_t id, const char *op);
void crowd_send(struct crowd_user *user, struct buf *out); /* Frees out. */

/* Whole requests. Follow a chat's events from now on; */
void crowd_follow(struct crowd_user *user, uint64_t id, const char *chat);
/* send message n, which carries due_us unless that is 0; */
void crowd_message(struct crowd_user *user, uint64_t id, const char *chat, uint64_t n,
                   uint64_t due_us);
/* and create a group with the users first, first + 1, ..., whose numbers wrap around at modulo. */
struct crowd_group {
    const char *key, *title;
    unsigned first, count, modulo;
};
void crowd_group(struct crowd_user *user, uint64_t id, struct crowd_group group);
/* Add such a range of users to a group. The key and the title are not used. */
void crowd_add(struct crowd_user *user, uint64_t id, const char *chat, struct crowd_group group);

#endif /* ADMIN_BENCH_LOAD_CLIENTS_H_ */
