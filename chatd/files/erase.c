/* chatd/files/erase.c -- see erase.h. Calls the log client.
 *
 * Part by part: count its records, erase them. Each part gets a record behind its last one, also
 * the one that has none yet: so whoever wrote there cannot go on. */
#include "chatd/files/erase.h"

#include <stdlib.h>

#include "chatd/files/cluster_record.h"

enum { ERASES_MAX = 400 }; /* Of one transaction: it takes a replica some ms. */

struct erasure {
    struct client *client;
    void (*done)(void *arg, int err);
    void *arg;
    struct client_query query;
    struct client_txn txn;
    uint64_t part, parts;
    seq_t erased, last; /* Of the part. */
    char data[FILE_DATA_BYTES], stream[FILE_STREAM_BYTES];
};

static void erasure_end(struct erasure *erasure, int err)
{
    erasure->done(erasure->arg, err);
    free(erasure);
}

static struct slice part_of(struct erasure *erasure)
{
    return file_part_stream(erasure->stream, (struct slice){erasure->data, FILE_DATA_BYTES},
                            erasure->part);
}

static void part_count(struct erasure *erasure);
static void part_erase(struct erasure *erasure);

static void part_erased(struct client_txn *txn, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct erasure *erasure = CONTAINER_OF(txn, struct erasure, txn);
    (void)after_ms;
    if (err != 0)
        erasure_end(erasure, err);
    else if (outcome->status == ERR_REJECTED) /* Something was written meanwhile. */
        part_count(erasure);
    else if (erasure->erased < erasure->last)
        part_erase(erasure);
    else if (++erasure->part < erasure->parts && erasure->last > 0)
        part_count(erasure);
    else
        erasure_end(erasure, 0);
}

/* Some of them; with the first ones goes the record that ends it. */
static void part_erase(struct erasure *erasure)
{
    seq_t erases[ERASES_MAX];
    unsigned count = 0;
    bool first = erasure->erased == 0;
    struct txn_check check = {.kind = TXN_IF_LAST, .number = erasure->last};
    if (erasure->last == 0) check = (struct txn_check){.kind = TXN_IF_STREAM_ABSENT};
    while (count < ERASES_MAX && erasure->erased < erasure->last)
        erases[count++] = ++erasure->erased;
    const struct txn_record end = {.kind = PART_END};
    const struct txn txn = {.stream = part_of(erasure),
                            .checks = &check,
                            .checks_count = first,
                            .erases = erases,
                            .erases_count = count,
                            .records = &end,
                            .records_count = first};
    erasure->txn = (struct client_txn){.txn = &txn, .done = part_erased};
    client_txn(erasure->client, &erasure->txn);
}

static void part_counted(struct client_query *query, int err)
{
    struct erasure *erasure = CONTAINER_OF(query, struct erasure, query);
    buf_free(&query->query.rows);
    if (err != 0 && err != ERR_NO_STREAM) {
        erasure_end(erasure, err);
        return;
    }
    erasure->erased = 0;
    erasure->last = err == 0 ? query->query.head.last : 0;
    part_erase(erasure);
}

static void part_count(struct erasure *erasure)
{
    erasure->query = (struct client_query){
        .query = {.kind = STORE_HEAD, .stream = part_of(erasure)}, .done = part_counted};
    client_query(erasure->client, &erasure->query);
}

void file_erase(struct client *client, const struct file *file, void (*done)(void *arg, int err),
                void *arg)
{
    struct erasure *erasure = mem_zero(sizeof(*erasure));
    erasure->client = client;
    erasure->done = done;
    erasure->arg = arg;
    erasure->parts = file->size / FILE_PART_BYTES + 1;
    CHECK(file->data.len == FILE_DATA_BYTES);
    memcpy(erasure->data, file->data.data, FILE_DATA_BYTES);
    part_count(erasure);
}
