/* log/store/inspect.h -- reads the directory of a store that is not open.
 *
 * `keys` may be NULL in all functions.
 *
 * Thread: any. The functions block, and write nothing.
 * Errors: ERR_NOT_FOUND if there is no manifest, ERR_CORRUPT, ERR_VERSION, ERR_DATA_KEY and ERR_IO.
 * `why` receives the file's name and the problem. */
#ifndef LOG_STORE_INSPECT_H_
#define LOG_STORE_INSPECT_H_

#include "log/store/store.h"
#include "log/stream/piece.h"

struct store_inspect {
    uint64_t owner;
    index_t index;    /* The last Raft entry that the runs include. Later entries are in the WAL. */
    term_t term;      /* The term of the entry at `index`. */
    int64_t time_ms;  /* The time of the entry at `index`. */
    batch_t wal_from; /* Entries in earlier WAL batches are obsolete. */
    unsigned runs_count;
    uint64_t runs_bytes;
    uint64_t rows_count; /* Set only if `verify` is true. */
};

/* Read the manifest. With `verify`, also read and check every run in full. */
MUST_CHECK int store_inspect(struct env *env, const char *dir, const struct data_keys *keys,
                             bool verify, struct store_inspect *out, char *why, size_t why_bytes);

/* Return ERR_DATA_KEY if a run in the manifest needs a key that is not in `keys`. Transient errors
 * (see err_passes) are also returned, but missing and damaged files are ignored. */
MUST_CHECK int store_check_keys(struct env *env, const char *dir, const struct data_keys *keys,
                                char *why, size_t why_bytes);

/* Callbacks for store_inspect_rows. They see the same data as a query would. The data is valid only
 * during the call. A callback returns false to stop the scan. */
struct store_rows {
    bool (*head)(void *arg, struct slice stream, const struct stream_head *head);
    bool (*item)(void *arg, struct slice stream, const struct item_view *item);
    bool (*record)(void *arg, struct slice stream, const struct record_view *record);
    void *arg;
    /* Optional. Called for each cold piece, after the stream's local records. Cold records are not
     * passed to `record`. */
    bool (*piece)(void *arg, struct slice stream, const struct cold_piece *piece);
};
/* Visit all streams in the manifest's runs. If `only` is not empty, visit just the stream with that
 * name. Returns ERR_CANCELED if a callback stopped the scan. */
MUST_CHECK int store_inspect_rows(struct env *env, const char *dir, const struct data_keys *keys,
                                  struct slice only, const struct store_rows *rows, char *why,
                                  size_t why_bytes);

#endif /* LOG_STORE_INSPECT_H_ */
