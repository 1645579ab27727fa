/* log/store/look.h -- a store's folder, read while nobody has the store open.
 *
 * Thread: blocks; any. Nothing is written.
 * Errors: ERR_NOT_FOUND: no manifest is there; ERR_CORRUPT, ERR_VERSION, ERR_DATA_KEY, ERR_IO. why
 *         names the file and what is wrong with it. keys may be NULL. */
#ifndef LOG_STORE_LOOK_H_
#define LOG_STORE_LOOK_H_

#include "log/store/store.h"
#include "log/stream/piece.h"

struct store_look {
    uint64_t owner;
    index_t index;    /* What the manifest stands for; later entries are in the write-ahead log. */
    term_t term;      /* That entry's term. */
    int64_t time_ms;  /* That entry's time. */
    batch_t wal_from; /* Entries in earlier batches of that log are void. */
    unsigned runs_count;
    uint64_t runs_bytes;
    uint64_t rows_count; /* With verify alone. */
};

/* verify: read every run, and check all of it; otherwise the manifest is read. */
MUST_CHECK int store_look(struct env *env, const char *dir, const struct data_keys *keys,
                          bool verify, struct store_look *out, char *why, size_t why_bytes);

/* Return ERR_DATA_KEY if a run of the manifest needs a key that the ring lacks. Missing and damaged
 * files are not errors here. Errors that may pass (err_passes) are returned. */
MUST_CHECK int store_check_keys(struct env *env, const char *dir, const struct data_keys *keys,
                                char *why, size_t why_bytes);

/* Each is given what a query would be, borrowed until it returns; false: no more are wanted. */
struct store_rows {
    bool (*head)(void *arg, struct slice stream, const struct stream_head *head);
    bool (*item)(void *arg, struct slice stream, const struct item_view *item);
    bool (*record)(void *arg, struct slice stream, const struct record_view *record);
    void *arg;
    /* Cold records are not given to `record`. Their pieces come after the stream's other records.
     * May be NULL. */
    bool (*piece)(void *arg, struct slice stream, const struct cold_piece *piece);
};
/* Stream by stream as the manifest has them; of `only` alone, unless it is empty. ERR_CANCELED: no
 * more were wanted. */
MUST_CHECK int store_look_rows(struct env *env, const char *dir, const struct data_keys *keys,
                               struct slice only, const struct store_rows *rows, char *why,
                               size_t why_bytes);

#endif /* LOG_STORE_LOOK_H_ */
