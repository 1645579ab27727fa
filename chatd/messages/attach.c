/* chatd/messages/attach.c -- see attach.h. */
#include "chatd/messages/attach.h"

#include <stdlib.h>

#include "chatd/files/file.h"
#include "chatd/files/op_file.h"
#include "chatd/messages/media.h"

struct attached_file {
    struct attached *all;
    struct client_query query;
    struct file file;     /* It borrows from query. */
    struct errand errand; /* Whether the sender may read it in this chat. */
    struct client_txn txn;
    char id[FILE_ID_BYTES + 1], tag[FILE_STREAM_BYTES], stream[FILE_STREAM_BYTES];
};

struct attached {
    struct send *send;
    unsigned count, pending_count;
    bool missing; /* Some file is not there, or not the sender's to send. */
    int err;      /* Something else is in the way now. */
    struct attached_file files[MEDIA_MAX];
};

void attached_free(struct attached *attached)
{
    if (attached == NULL) return;
    for (unsigned i = 0; i < attached->count; i++)
        buf_free(&attached->files[i].query.query.rows);
    free(attached);
}

unsigned attached_tags(const struct send *send, struct slice tags[RECORD_TAGS_MAX])
{
    unsigned count = 0;
    for (unsigned i = 0; send->look.files != NULL && i < send->look.files->count; i++)
        tags[count++] = slice_str(send->look.files->files[i].tag);
    return count;
}

/* ---- what the message says of them ---- */

/* Where the media stand in the payload; false: it has none. */
static bool media_find(const struct send *send, struct slice *media)
{
    const struct record_view record = {.producer = send_producer(send),
                                       .payload = buf_bytes(&send->payload)};
    return event_beside(&record, "media", media);
}

static const struct file *file_of(void *arg, struct slice id)
{
    const struct attached *attached = arg;
    for (unsigned i = 0; i < attached->count; i++)
        if (slice_equal(slice_str(attached->files[i].id), id)) return &attached->files[i].file;
    return NULL;
}

/* What is known takes the place of what was said. False: it is too long. A forward never is: its
 * text may come from a long edit, so it gives up the senders' own fields if it must. */
static bool payload_write(struct send *send)
{
    struct media_edit edit = {.file_of = file_of, .arg = send->look.files};
    struct slice said;
    struct buf payload = {0};
    CHECK(media_find(send, &said));
    media_rewrite(buf_bytes(&send->payload), said, &edit, &payload);
    if (payload.len > PAYLOAD_BYTES_MAX && send->look.forwards) {
        edit.brief = true;
        payload.len = 0;
        media_rewrite(buf_bytes(&send->payload), said, &edit, &payload);
    }
    buf_free(&send->payload);
    send->payload = payload;
    return payload.len <= PAYLOAD_BYTES_MAX;
}

/* ---- looking at them ---- */

static void over(struct attached *attached)
{
    struct send *send = attached->send;
    struct seat *seat = send_seat(send);
    struct fault fault = fault_from_err(attached->err != 0 ? attached->err : ERR_CANCELED);
    if (attached->err != 0 || seat == NULL) {
        send_refuse(send, &fault, false);
    } else if (attached->missing) {
        send->may.refused = SEND_NO_FILE;
        send_ready(send);
    } else if (!payload_write(send)) {
        (void)fault_set(&fault, FAULT_BIG,
                        "the message and what it says of its files are too long");
        send_refuse(send, &fault, false);
    } else {
        send_begin(send, seat);
    }
}

/* One of them is known: err 0, or why it cannot go. */
static void file_over(struct attached_file *file, int err)
{
    struct attached *attached = file->all;
    if (err == ERR_NOT_FOUND || err == ERR_REJECTED)
        attached->missing = true;
    else if (err != 0)
        attached->err = err;
    if (--attached->pending_count == 0) over(attached);
}

static void noted(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    (void)after_ms;
    file_over(CONTAINER_OF(txn, struct attached_file, txn), err != 0 ? err : outcome->status);
}

/* From now on it does not go before this message had its time. */
static void note(struct attached_file *file)
{
    const struct send *send = file->all->send;
    char key[CHAT_KEY_BYTES];
    struct buf now = {0};
    buf_u64(&now, (uint64_t)env_wall_ms(send->call.worker->env));
    const struct txn_check checks[] = {
        {.kind = TXN_IF_VERSION, .key = slice_str(FILE_ABOUT), .number = file->file.about_version},
        {.kind = TXN_IF_ABSENT, .key = slice_str(FILE_GONE)}};
    const struct txn_set sets[] = {
        {.key = slice_str(FILE_USE), .value = buf_bytes(&now)},
        {.key = KEY_IN(key, FILE_CHAT, send_chat(send)), .value = slice_str(VALUE_SET)}};
    const struct txn txn = {.stream = file_stream(file->stream, slice_str(file->id)),
                            .checks = checks,
                            .checks_count = ARRAY_COUNT(checks),
                            .sets = sets,
                            .sets_count = ARRAY_COUNT(sets)};
    file->txn = (struct client_txn){.txn = &txn, .done = noted};
    client_txn(send->call.worker->client, &file->txn);
    buf_free(&now);
}

static void reader_judged(struct errand *errand, const struct reply *reply)
{
    struct attached_file *file = CONTAINER_OF(errand, struct attached_file, errand);
    if (reply->status == 200)
        note(file);
    else
        file_over(file, reply->status == 404 ? ERR_NOT_FOUND : ERR_BUSY);
}

static void reader_ask(struct attached_file *file)
{
    const struct send *send = file->all->send;
    file->errand.done = reader_judged;
    file_get_ask(send->call.worker, &file->errand,
                 &(struct file_wanted){
                     .user = send_user(send), .chat = send_chat(send), .id = slice_str(file->id)});
}

static void file_told(struct client_query *query, int err)
{
    struct attached_file *file = CONTAINER_OF(query, struct attached_file, query);
    const struct send *send = file->all->send;
    err = file_decode(slice_str(file->id), &query->query, err, &file->file);
    if (err == 0 && !file->file.done) err = ERR_NOT_FOUND;
    bool own = err == 0 && slice_equal(file->file.chat, send_chat(send)) &&
               file_owned(&file->file, send_user(send));
    if (err != 0) {
        file_over(file, err);
    } else if (own || send->look.forwards) { /* Whoever read the message may send on its files. */
        note(file);
    } else {
        reader_ask(file);
    }
}

/* ---- the beginning ---- */

/* The ids of ours in media, each once. */
static void collect(struct attached *attached, struct slice media)
{
    struct values values = {0};
    const struct value *list = values_read(media, JSON_DEPTH_MAX, &values);
    for (const struct value *item = NULL; (item = value_next(list, item)) != NULL;) {
        struct slice id = value_string(value_member(item, "id"));
        if (!file_id_valid(id) || file_of(attached, id) != NULL) continue;
        if (attached->count == MEDIA_MAX) break; /* Older messages may have more. */
        struct attached_file *file = &attached->files[attached->count++];
        file->all = attached;
        file->query = (struct client_query){.query = file_query(file_stream(file->stream, id)),
                                            .done = file_told};
        memcpy(file->id, id.data, FILE_ID_BYTES);
        (void)file_tag(file->tag, id);
    }
    if (list != NULL) values_free(&values);
}

void attach_begin(struct send *send, struct seat *seat)
{
    struct slice text;
    struct fault fault = {0};
    if (send->kind != EVENT_MSG || !media_find(send, &text)) {
        send_begin(send, seat);
        return;
    }
    struct attached *attached = send->look.files = mem_zero(sizeof(*attached));
    attached->send = send;
    collect(attached, text);
    attached->pending_count = attached->count;
    if (attached->count == 0) {
        send_begin(send, seat);
    } else if (send->mentions.count + attached->count > RECORD_TAGS_MAX) {
        (void)fault_set(&fault, FAULT_FIELD, "ment and media may have %d users and files in all",
                        RECORD_TAGS_MAX);
        send_refuse(send, &fault, false);
    } else {
        for (unsigned i = 0; i < attached->count; i++)
            client_query(send->call.worker->client, &attached->files[i].query);
    }
}
