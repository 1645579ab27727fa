/* chatd/files/remove.c -- see remove.h. Calls erase, quota and the log client.
 *
 *     read -> mark (a/gone) -> read again -> trash, file_erase -> quota_give -> drop attributes */
#include "chatd/files/remove.h"

#include <stdlib.h>

#include "chatd/files/erase.h"
#include "chatd/files/quota.h"
#include "log/base/level.h"

enum { SETS_MAX = 1000 };

struct removal {
    struct client *client;
    void (*done)(void *arg, int err);
    void *arg;
    struct file_ask ask;
    struct client_query query;
    struct client_txn txn;
    uint64_t use_version;
    bool last_rows; /* Those of chats are dropped. */
    char stream[FILE_STREAM_BYTES];
};

static void removal_end(struct removal *removal, int err)
{
    removal->done(removal->arg, err);
    file_ask_end(&removal->ask);
    buf_free(&removal->query.query.rows);
    free(removal);
}

/* ---- what is known of it ---- */

static void rows_read(struct client_query *query, int err);

static void rows_read_from(struct removal *removal, const char *prefix)
{
    buf_free(&removal->query.query.rows);
    removal->query = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = file_stream(removal->stream, slice_str(removal->ask.id)),
                  .prefix = slice_str(prefix),
                  .limit_count = SETS_MAX,
                  .limit_bytes = TXN_BYTES_MAX / 2},
        .done = rows_read};
    client_query(removal->client, &removal->query);
}

static void rows_dropped(struct client_txn *txn, int err, const struct outcome *outcome,
                         uint32_t after_ms)
{
    struct removal *removal = CONTAINER_OF(txn, struct removal, txn);
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err != 0 || removal->last_rows)
        removal_end(removal, err);
    else
        rows_read_from(removal, FILE_CHAT);
}

/* Those of chats first: without the others nobody would go on. */
static void rows_read(struct client_query *query, int err)
{
    struct removal *removal = CONTAINER_OF(query, struct removal, query);
    struct txn_set sets[SETS_MAX];
    struct reader rows = reader_of(buf_bytes(&query->query.rows));
    unsigned count = 0;
    while (err == 0 && reader_left(&rows) > 0 && count < SETS_MAX) {
        struct item_view item;
        item_decode(&rows, &item);
        if (rows.failed) err = ERR_CORRUPT;
        sets[count++] = (struct txn_set){.key = item.key, .flags = TXN_SET_DROP};
    }
    if (err != 0 || (count == 0 && removal->last_rows)) { /* Or another removal was faster. */
        removal_end(removal, err);
        return;
    }
    if (count == 0) {
        removal->last_rows = true;
        rows_read_from(removal, FILE_STATE);
        return;
    }
    /* A dropped attribute's value, here the file's name, stays on disk until some merge happens to
     * meet it. A forgotten one is removed on the same schedule as an erased record. */
    bool forgets = removal->last_rows && client_level(removal->client) >= LEVEL_FORGET;
    const struct txn txn = {.stream = file_stream(removal->stream, slice_str(removal->ask.id)),
                            .sets = sets,
                            .sets_count = count,
                            .forget = forgets ? query->query.head.version : 0};
    removal->txn = (struct client_txn){.txn = &txn, .done = rows_dropped};
    client_txn(removal->client, &removal->txn);
}

static void given(void *arg, int err, uint64_t used)
{
    struct removal *removal = arg;
    (void)used;
    if (err != 0)
        removal_end(removal, err);
    else
        rows_read_from(removal, FILE_CHAT);
}

/* ---- its bytes ---- */

static void erased(void *arg, int err)
{
    struct removal *removal = arg;
    if (err != 0)
        removal_end(removal, err);
    else
        quota_give(removal->client, slice_str(removal->ask.id), &removal->ask.file, given, removal);
}

static void trashed(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct removal *removal = CONTAINER_OF(txn, struct removal, txn);
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err != 0)
        removal_end(removal, err);
    else
        file_erase(removal->client, &removal->ask.file, erased, removal);
}

/* What a bucket has is deleted by a front-end that has the key to it. */
static void bytes_remove(struct removal *removal)
{
    const struct file *file = &removal->ask.file;
    if (file->stage == FILE_IN_CLUSTER) {
        file_erase(removal->client, file, erased, removal);
        return;
    }
    const struct txn_set set = {.key = file->data, .value = file->s3};
    const struct txn txn = {.stream = slice_str(FILE_TRASH_STREAM), .sets = &set, .sets_count = 1};
    removal->txn = (struct client_txn){.txn = &txn, .done = trashed};
    client_txn(removal->client, &removal->txn);
}

/* ---- the beginning ---- */

static void marked(struct client_txn *txn, int err, const struct outcome *outcome,
                   uint32_t after_ms)
{
    struct removal *removal = CONTAINER_OF(txn, struct removal, txn);
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err != 0)
        removal_end(removal, err);
    else /* An upload to the bucket may have begun since it was read. */
        file_ask(&removal->ask, removal->client, slice_str(removal->ask.id));
}

static void mark(struct removal *removal)
{
    const struct txn_check checks[] = {
        {.kind = TXN_IF_VERSION,
         .key = slice_str(FILE_ABOUT),
         .number = removal->ask.file.about_version},
        {.kind = TXN_IF_VERSION, .key = slice_str(FILE_USE), .number = removal->use_version}};
    const struct txn_set set = {.key = slice_str(FILE_GONE), .value = slice_str(VALUE_SET)};
    const struct txn txn = {.stream = file_stream(removal->stream, slice_str(removal->ask.id)),
                            .checks = checks,
                            .checks_count = ARRAY_COUNT(checks),
                            .sets = &set,
                            .sets_count = 1};
    removal->txn = (struct client_txn){.txn = &txn, .done = marked};
    client_txn(removal->client, &removal->txn);
}

static void file_told(struct file_ask *ask, int err)
{
    struct removal *removal = CONTAINER_OF(ask, struct removal, ask);
    if (err == 0)
        mark(removal);
    else if (err == ERR_NOT_FOUND && ask->file.gone)
        bytes_remove(removal);
    else
        removal_end(removal, err == ERR_NOT_FOUND ? 0 : err);
}

void file_remove(struct client *client, struct slice id, uint64_t use_version,
                 void (*done)(void *arg, int err), void *arg)
{
    struct removal *removal = mem_zero(sizeof(*removal));
    removal->client = client;
    removal->use_version = use_version;
    removal->done = done;
    removal->arg = arg;
    removal->ask.told = file_told;
    file_ask(&removal->ask, client, id);
}
