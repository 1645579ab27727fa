/* chatd/files/s3_trash.c -- see trash.h. Calls ask and the log client.
 *
 * One after the other. An upload is given up before its object is deleted: nobody can complete it
 * afterwards. */
#include "chatd/files/s3_trash.h"

#include <stdlib.h>

#include "chatd/files/s3_upload.h"

enum { FIRST_MS = 1000, PAUSE_MS = 60 * 1000 };

struct trash {
    struct s3 *s3;
    struct env_timer timer;
    struct client_query query;
    struct item_view item; /* In its rows. */
    struct s3_ask ask;
    struct client_txn txn;
    struct buf after; /* The key of the last one that the store refused to delete. */
    bool stopped;
};

static void first_ask(struct trash *trash);

/* False: it pauses, or turns to the next one. */
static bool goes_on(struct trash *trash, int err)
{
    bool refused = err == ERR_IO && trash->ask.request.status / 100 == 4;
    s3_ask_end(&trash->ask);
    if (trash->stopped) return false;
    if (refused) { /* It may be this one alone: the others go. */
        buf_keep(&trash->after, trash->item.key);
        first_ask(trash);
    } else if (err != 0) {
        trash->after.len = 0;
        env_timer_start(trash->s3->env, &trash->timer, PAUSE_MS);
    }
    return err == 0;
}

static void dropped(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct trash *trash = CONTAINER_OF(txn, struct trash, txn);
    (void)after_ms;
    if (goes_on(trash, err != 0 ? err : outcome->status)) first_ask(trash);
}

static void deleted(struct s3_ask *ask, int err)
{
    struct trash *trash = CONTAINER_OF(ask, struct trash, ask);
    if (!goes_on(trash, err == ERR_NOT_FOUND ? 0 : err)) return;
    const struct txn_set set = {.key = trash->item.key, .flags = TXN_SET_DROP};
    const struct txn txn = {.stream = slice_str(FILE_TRASH_STREAM), .sets = &set, .sets_count = 1};
    trash->txn = (struct client_txn){.txn = &txn, .done = dropped};
    client_txn(trash->s3->client, &trash->txn);
}

static void given_up(struct s3_ask *ask, int err)
{
    struct trash *trash = CONTAINER_OF(ask, struct trash, ask);
    if (!goes_on(trash, err == ERR_NOT_FOUND ? 0 : err)) return;
    ask->done = deleted;
    s3_ask(ask, trash->s3, (struct bucket_link){.method = "DELETE", .object = trash->item.key});
}

static void first_read(struct client_query *query, int err)
{
    struct trash *trash = CONTAINER_OF(query, struct trash, query);
    struct reader rows = reader_of(buf_bytes(&query->query.rows));
    const struct item_view *item = &trash->item;
    item_decode(&rows, &trash->item);
    if (err == 0 && (rows.failed || item->value.len == 0)) err = ERR_NOT_FOUND;
    if (!goes_on(trash, err)) return;
    if (*(const uint8_t *)item->value.data != FILE_IN_PARTS) {
        given_up(&trash->ask, 0);
        return;
    }
    trash->ask.done = given_up;
    s3_ask(&trash->ask, trash->s3,
           (struct bucket_link){.method = "DELETE",
                                .object = item->key,
                                .fields = {{"uploadId", s3_stage_more(item->value)}}});
}

static void first_ask(struct trash *trash)
{
    buf_free(&trash->query.query.rows);
    trash->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                   .stream = slice_str(FILE_TRASH_STREAM),
                                                   .after = buf_bytes(&trash->after),
                                                   .limit_count = 1,
                                                   .limit_bytes = VALUE_BYTES_MAX},
                                         .done = first_read};
    client_query(trash->s3->client, &trash->query);
}

static void timer_fired(struct env_timer *timer)
{
    first_ask(CONTAINER_OF(timer, struct trash, timer));
}

struct trash *trash_create(struct s3 *s3)
{
    struct trash *trash = mem_zero(sizeof(*trash));
    trash->s3 = s3;
    env_timer_init(&trash->timer, timer_fired);
    env_timer_start(s3->env, &trash->timer, FIRST_MS);
    return trash;
}

void trash_stop(struct trash *trash)
{
    trash->stopped = true;
    env_timer_stop(trash->s3->env, &trash->timer);
}

void trash_destroy(struct trash *trash)
{
    buf_free(&trash->query.query.rows);
    buf_free(&trash->after);
    free(trash);
}
