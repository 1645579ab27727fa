/* admin/data/erase_chat.c -- one person's part of one chat goes: see erase.h.
 *
 * Each event of theirs gets a `del`, as if they had deleted it: by that, clients and search indexes
 * forget their copies. */
#include <inttypes.h>

#include "admin/cli/sync.h"
#include "admin/data/erase.h"
#include "chatd/db/chat_codec.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "log/base/level.h"

enum { BATCH_MAX = 100 }; /* Of one transaction: it takes a replica some ms. */

struct batch {
    struct erasure *erasure;
    struct slice chat;
    seq_t first;                   /* The oldest record that is kept. */
    struct buf notices[BATCH_MAX]; /* The payloads of the deletions. */
    bool reactions;                /* Some are of reactions. */
    seq_t erases[BATCH_MAX];
    struct txn_record deletions[BATCH_MAX];
    unsigned count;
};

/* No id has a character that JSON escapes. */
bool erase_names(const struct erasure *erasure, struct slice object, const char *key)
{
    struct slice value;
    return scan_member(object, key, &value) && value.len >= 2 &&
           slice_equal((struct slice){(const char *)value.data + 1, value.len - 2}, erasure->user);
}

static int batch_write(struct batch *batch)
{
    const struct txn_set erased = {.key = slice_str(CHAT_REACTIONS_ERASED)};
    const struct txn txn = {.stream = batch->chat,
                            .sets = &erased,
                            .sets_count = batch->reactions,
                            .erases = batch->erases,
                            .erases_count = batch->count,
                            .records = batch->deletions,
                            .records_count = batch->count};
    batch->count = 0;
    batch->reactions = false;
    return txn.erases_count == 0 ? 0 : sync_txn(batch->erasure->link, &txn);
}

static void deletion_add(struct batch *batch, const struct record_view *record)
{
    struct buf *notice = &batch->notices[batch->count], body = {0};
    deletion_body_write(&body, record);
    notice->len = 0;
    notice_encode(notice, batch->erasure->user, body.len > 0 ? buf_bytes(&body) : slice_str("{}"));
    buf_free(&body);
    batch->erases[batch->count] = record->seq;
    batch->deletions[batch->count++] =
        (struct txn_record){.kind = EVENT_DEL, .ref = record->seq, .payload = buf_bytes(notice)};
    batch->reactions |= record->kind == EVENT_REACT;
}

/* An edit goes with its message, unless retention has removed that. */
static int record_take(void *arg, const struct record_view *record)
{
    struct batch *batch = arg;
    struct erasure *erasure = batch->erasure;
    struct slice origin;
    bool message = record->kind == EVENT_MSG;
    progress_tell(&erasure->progress,
                  "erasing: %" PRIu64 " chats read, %" PRIu64 " messages so far",
                  erasure->chats_count, erasure->messages_count);
    if (batch->first == 0) batch->first = record->seq;
    if ((record->flags & RECORD_ERASED) || !event_posted(record)) return 0;
    if (record->kind == EVENT_EDIT && record->ref >= batch->first) return 0;
    if (!slice_equal(producer_user(record->producer), erasure->user) &&
        !(message && event_beside(record, "fwd", &origin) && erase_names(erasure, origin, "u")))
        return 0;
    /* An older front-end takes a message whose pin is erased for deleted. */
    if (record->kind == EVENT_PIN && client_level(erasure->link->client) < LEVEL_DELETE_ANY) {
        erasure->pins_left++;
        return 0;
    }
    erasure->messages_count += message;
    erasure->reactions_count += record->kind == EVENT_REACT;
    deletion_add(batch, record);
    return batch->count == BATCH_MAX ? batch_write(batch) : 0;
}

static int leave(struct erasure *erasure, struct slice chat)
{
    char name[CHAT_KEY_BYTES];
    struct buf body = {0}, payload = {0};
    struct slice key = KEY_IN(name, CHAT_MEMBER, erasure->user);
    int err = sync_attribute(erasure->link, chat, key, NULL);
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    out_object(&body);
    out_key(&body, "users");
    out_array(&body);
    out_string(&body, erasure->user);
    out_array_end(&body);
    out_object_end(&body);
    notice_encode(&payload, erasure->user, buf_bytes(&body));
    const struct txn_check check = {.kind = TXN_IF_PRESENT, .key = key};
    const struct txn_set drop = {.key = key, .flags = TXN_SET_DROP};
    const struct txn_record record = {.kind = EVENT_LEAVE, .payload = buf_bytes(&payload)};
    err = sync_txn(erasure->link, &(struct txn){.stream = chat,
                                                .checks = &check,
                                                .checks_count = 1,
                                                .sets = &drop,
                                                .sets_count = 1,
                                                .records = &record,
                                                .records_count = 1});
    buf_free(&body);
    buf_free(&payload);
    return err == ERR_REJECTED ? 0 : err;
}

/* How far they had read each thread. */
static int positions_drop(struct erasure *erasure, struct slice chat)
{
    char name[CHAT_KEY_BYTES];
    const struct txn_set drop = {.key = KEY_IN(name, CHAT_THREAD_READS, erasure->user),
                                 .flags = TXN_SET_DROP};
    int err = sync_attribute(erasure->link, chat, drop.key, NULL);
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    return sync_txn(erasure->link, &(struct txn){.stream = chat, .sets = &drop, .sets_count = 1});
}

/* They leave first: nothing of theirs comes behind what is read. */
int erase_chat(void *erasure, struct slice chat)
{
    struct batch batch = {.erasure = erasure, .chat = chat};
    int err = chat_parse(chat, NULL, NULL) == CHAT_GROUP ? leave(erasure, chat) : 0;
    if (err == 0) err = positions_drop(erasure, chat);
    if (err == 0) err = sync_records(batch.erasure->link, chat, record_take, &batch);
    if (err == 0) err = batch_write(&batch);
    batch.erasure->chats_count++;
    for (unsigned i = 0; i < BATCH_MAX; i++)
        buf_free(&batch.notices[i]);
    return err;
}
