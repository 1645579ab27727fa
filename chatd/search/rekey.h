/* chatd/search/rekey.h -- keeps the search index encrypted with the current data key.
 *
 * If the index is unencrypted or has another key, this module copies it step by step with the
 * current key. Searches and indexing continue meanwhile. Searches wait only while the copy replaces
 * the index.
 *
 * The front-end publishes a report for `parley status` by calling client_claim on INDEX_STREAM. The
 * report is JSON with "name" (HOST:PORT), "error" (why the copy failed, or null) and "data_keys"
 * (as in a node's status).
 *
 * Owns:   a copy of the key ring. Thread: the indexer's loop, unless noted.
 * Errors: a failed copy is logged and retried. Tests: at_rest_test. */
#ifndef CHATD_SEARCH_REKEY_H_
#define CHATD_SEARCH_REKEY_H_

#include "chatd/search/engine.h"
#include "chatd/search/index_store.h"
#include "chatd/search/reader_pool.h"
#include "log/env/diag.h"

struct rekey_config {
    const struct data_keys *keys; /* Copied. The other pointers are borrowed. */
    key_id_t found;               /* The key id of the existing index at startup. */
    uint16_t port;
    struct reader_pool *readers;
    struct index_counters *counters;
    struct diag *diag;
};

struct rekey;

/* The functions from here to rekey_set_reload_error run on the main thread. */
struct rekey *rekey_create(const struct rekey_config *config);
void rekey_destroy(struct rekey *rekey);
/* Returns the id of a key that the index uses but `keys` lacks, or KEY_ID_PLAIN if none is
 * missing. */
key_id_t rekey_missing(struct rekey *rekey, const struct data_keys *keys);
void rekey_set_keys(struct rekey *rekey, const struct data_keys *keys); /* `keys` is copied. */
/* Report why the key file was rejected, until the next rekey_set_keys. `why` is copied. */
void rekey_set_reload_error(struct rekey *rekey, const char *why);

/* Get the keys for index_store_open. */
void rekey_keys(struct rekey *rekey, struct task *task, struct index_store_keys *out);
/* Run until the task's scheduler stops. *store is accessed only on `lane`, and may be NULL. The
 * caller sets *absent while there is no index on disk. */
void rekey_run(struct rekey *rekey, struct task *task, struct env_lane *lane,
               struct index_store *const *store, const bool *absent);

#endif /* CHATD_SEARCH_REKEY_H_ */
