/* chatd/search/index.h -- a front-end's search index, in SQLite or in OpenSearch.
 *
 *     log store -> scan -> batch -> engine.h -> the index -> candidates -> search.h
 *
 * With SQLite, each front-end has a complete index of its own (sqlite_job.h). With OpenSearch, the
 * front-ends share one index (opensearch_job.h). An index can be deleted at any time, and is then
 * rebuilt. If both engines are configured, the latest `parley search rebuild` selects the engine.
 *
 * Owns:   a thread, with its own loop and log client, so that chat never waits for indexing.
 * Thread: main's, unless noted. Borrows: the config's pointers.
 * Errors: they are logged, reported in SEARCH_STREAM, and retried. Tests: index_test, search_test.
 */
#ifndef CHATD_SEARCH_INDEX_H_
#define CHATD_SEARCH_INDEX_H_

#include "chatd/net/outgoing.h"
#include "chatd/opensearch/settings.h"
#include "chatd/search/engine.h"
#include "chatd/search/search.h"
#include "log/crypt/data_keys.h"
#include "raft/program/logging.h"
#include "raft/program/options.h"

struct tls_keys;

struct index_config {
    struct cluster_choice *choice; /* Shared with the workers (raft/client/choice.h). */
    /* An absolute path, created if missing. NULL if SQLite is not configured. */
    const char *folder;
    const struct opensearch_settings *opensearch;
    const struct env_address *nodes;
    unsigned nodes_count;
    struct logging logging;
    size_t memory_bytes;               /* For batches and caches. */
    struct tls_keys *keys;             /* NULL to connect to the nodes without TLS. */
    const struct data_keys *data_keys; /* Copied. */
    uint16_t port; /* `parley status` identifies this front-end by its host name and this port. */
};

struct index;

/* Check that the index in `folder`, if any, can be decrypted. Changes nothing. Returns ERR_DATA_KEY
 * if its key is missing; `why` then names the index and the key file. */
MUST_CHECK int index_check_key(const char *folder, const struct data_keys *keys,
                               char why[OPTIONS_WHY_BYTES]);

/* Start the indexing thread. Returns ERR_IO if its event loop cannot be created. */
MUST_CHECK int index_create(const struct index_config *config, struct index **out);
/* Stop the thread. No search may be running. Accepts NULL. */
void index_destroy(struct index *index);

/* index_check_reload validates reloaded settings. If `keys` lacks a key that is in use, it returns
 * ERR_DATA_KEY with a message in `why`. index_reload then applies the settings. If the first data
 * key has changed, the index is re-encrypted. `index` may be NULL in both calls. */
MUST_CHECK int index_check_reload(struct index *index, const struct data_keys *keys,
                                  char why[OPTIONS_WHY_BYTES]);
void index_reload(struct index *index, const struct data_keys *keys,
                  const struct opensearch_settings *opensearch);
/* Show in `parley status` why the key file was rejected, until the next index_reload. `index` may
 * be NULL, and `why` is copied. */
void index_reload_failed(struct index *index, const char *why);

/* ---- on any thread ---- */

/* Run a search. If the index is unavailable, there are no hits and search->whole is false.
 * `outgoing` is the calling worker's HTTP client. Returns ERR_BUSY if too many searches are
 * running. */
MUST_CHECK int index_search(struct index *index, struct task *task,
                            struct outgoing *const *outgoing, struct search *search);
/* Whether the index has all history, and is keeping up with new messages. */
bool index_is_whole(const struct index *index);
const struct index_counters *index_counters(const struct index *index);

#endif /* CHATD_SEARCH_INDEX_H_ */
