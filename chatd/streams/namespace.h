/* chatd/streams/namespace.h -- the registry of namespaces, for chatd and the CLI.
 *
 * A namespace is one application's set of streams, with tokens and a quota. The store cannot reset
 * a stream's seqs or producers, so the name of a removed namespace is never used again.
 * Errors: those of chatd/db/db.h, and ERR_NOT_FOUND if there is no such namespace.
 * Format: log/FORMAT.md, chapter "Application streams". A token is ns:<name>.<secret>. */
#ifndef CHATD_STREAMS_NAMESPACE_H_
#define CHATD_STREAMS_NAMESPACE_H_

#include "chatd/db/db.h"
#include "chatd/proto/secret.h"

enum {
    NAMESPACE_BYTES_MAX = 48,
    NAMESPACE_ADDED_TOKENS_MAX = 8,
    NAMESPACE_LABEL_BYTES_MAX = 48,
    NAMESPACE_LAG_WARNING_MS = 3600 * 1000, /* The default. */
};

#define NAMESPACE_TOKEN_START "ns:"

struct namespace_token {
    char hash[SECRET_HASH_BYTES + 1]; /* Empty if this slot is unused. */
    char label[NAMESPACE_LABEL_BYTES_MAX + 1];
    bool read_only;
    int64_t created_ms; /* 0 in slot 0, which stores only a hash. */
    uint64_t version;   /* The version of the token's attribute in the registry. */
};

struct namespace
{
    char name[NAMESPACE_BYTES_MAX + 1];
    /* Slot 0 has the token from `namespace create` or `rotate`. */
    struct namespace_token tokens[1 + NAMESPACE_ADDED_TOKENS_MAX];
    uint64_t quota;          /* In bytes, or 0 if the namespace does not exist. */
    uint64_t key_ttl_ms;     /* How long unused keys and producers are kept, or 0 for no limit. */
    uint64_t lag_warning_ms; /* Warn if a consumer is further behind than this, or 0 for never. */
    bool unthrottled;        /* Exempt from the per-user rate limits and work budget. */
    bool removed;
};

bool namespace_name_valid(struct slice name);
/* Parse a token without verifying it, setting only out->name and out->tokens[0].hash. Returns false
 * if the token is malformed. */
MUST_CHECK bool namespace_parse_token(struct slice token, struct namespace *out);
/* Return the valid token with this hash, which points into `namespace`, or NULL. */
const struct namespace_token *namespace_find_token(const struct namespace *namespace,
                                                   const char *hash);

/* Build a query for one namespace's attributes. The query borrows `picks`, which the caller
 * frees. */
struct store_query namespace_query(struct slice name, struct buf *picks);
/* Update `namespace` from one attribute of the registry. Returns false if the attribute belongs to
 * another namespace. */
bool namespace_apply(struct namespace *namespace, const struct item_view *item);
/* Return the namespace's name in a key of the registry. The result points into `key`. */
struct slice namespace_of_key(struct slice key);

/* Read a namespace. If it has been removed, this sets out->removed and returns ERR_NOT_FOUND. */
MUST_CHECK int namespace_get(struct task *task, struct slice name, struct namespace *out);
/* List all namespaces, including removed ones, sorted by name. *out is in the task's memory. */
MUST_CHECK int namespace_list(struct task *task, struct namespace **out, size_t *count);

enum { NAMESPACE_NEVER = -1 };
struct namespace_change {
    struct slice name;
    bool create;
    bool new_token;         /* Issue a token, and revoke all others. */
    uint64_t quota;         /* The new quota in bytes, or 0 to leave it unchanged. */
    int64_t key_ttl_ms;     /* A duration, NAMESPACE_NEVER, or 0 to leave it unchanged. */
    int64_t lag_warning_ms; /* Takes the same values as key_ttl_ms. */
    enum throttle { THROTTLE_UNCHANGED, THROTTLE_ON, THROTTLE_OFF } throttle;
    struct slice token; /* Output: the token that `new_token` requested, in the task's memory. */
};
/* Create or update a namespace. Returns ERR_EXISTS if the name to create has ever been used. */
MUST_CHECK int namespace_change(struct task *task, struct namespace_change *change);
/* Generate a token, and set token->hash and token->created_ms. Returns the token's text, in the
 * task's memory. */
struct slice namespace_make_token(struct task *task, struct slice name,
                                  struct namespace_token *token);
/* Make a generated token valid. Returns ERR_TOO_BIG if all slots are in use. */
MUST_CHECK int namespace_add_token(struct task *task, struct slice name,
                                   const struct namespace_token *token);
/* Revoke `token`, which points into `namespace`. Also succeeds if it has been revoked meanwhile. */
MUST_CHECK int namespace_revoke_token(struct task *task, const struct namespace *namespace,
                                      const struct namespace_token *token);
/* Revoke the namespace's tokens, and delete the records and consumers of all its streams. Calling
 * this again is safe. */
MUST_CHECK int namespace_remove(struct task *task, struct slice name);

#endif /* CHATD_STREAMS_NAMESPACE_H_ */
