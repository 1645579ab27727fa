/* jepsen/load/streams.c -- the "streams" workload, which uses an application's streams through the
 * front-ends.
 *
 * Writers append batches with an idempotency key or a producer sequence number, and sometimes with
 * an expected position. They retry each append until its outcome is known. Sometimes they drop the
 * connection before the response, or repeat an append that succeeded. Readers read and follow the
 * streams, and commit the position of one consumer. stream_feeds.h adds readers of a prefix, and
 * consumers with leases. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/load/stream_feeds.h"
#include "jepsen/load/visitor.h"
#include "jepsen/load/workload.h"
#include "log/base/bytes.h"

enum {
    WRITERS = 4,          /* Writers per stream. */
    ACTORS = WRITERS + 2, /* Clients per stream: the writers and two readers. */
    EVERY_MS = 250,
    RECORDS_MAX = 3,
    /* On average, 1 append in CONDITIONAL has an expected position, 1 in REPEATED is sent again,
     * and 1 in LOST loses its response. */
    CONDITIONAL = 3,
    REPEATED = 6,
    LOST = 20,
    PAGE_RECORDS = 20,
    FINAL_PAGE_RECORDS = 1000,
    WAIT_MS = 1000,
};

struct actor {
    struct streams *all;
    struct stream *stream;
    uint64_t next; /* A reader's position for stream.follow. */

    uint32_t writer;
    bool keyed, undecided;
    uint64_t records_count;
    struct op_send send; /* The latest append. */
    struct entry entries[RECORDS_MAX];
};

struct stream {
    char name[LOAD_NAME_BYTES];
    uint64_t last;       /* The highest position that any client has seen. */
    uint64_t final_next; /* Where the final read continues; 0 before it starts. */
    bool final_done;
};

struct streams {
    struct load *load;
    struct crowd *crowd;
    struct stream_feeds *feeds;
    bool stopped;
    struct stream streams[STREAMS];
    struct actor actors[STREAMS * ACTORS];
};

static uint64_t number_of(json_t *tree, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(tree, key));
}

static bool one_in(struct visitor *v, uint64_t count)
{
    return splitmix_below(&v->chance, count) == 0;
}

/* Begin an operation that has no user, so that the checkers skip their rules about membership and
 * read receipts. */
static void op_begin(struct visitor *v, enum op_f f)
{
    v->op = visitor_op(v, f);
    v->op.user = 0;
}

static void op_succeed(struct visitor *v, json_t *ok)
{
    struct stream *stream = ((struct actor *)v->about)->stream;
    if (number_of(ok, "last") > stream->last) stream->last = number_of(ok, "last");
    load_op_done(v->load, &v->op, OP_OK, WHY_NONE);
}

/* ---- writers ---- */

static void append_choose(struct visitor *v)
{
    struct actor *actor = v->about;
    struct op_send *send = &actor->send;
    uint64_t last = actor->stream->last;
    send->n++;
    send->producer = device_user(v->device);
    send->entries = actor->entries;
    send->entries_count = 1 + (uint32_t)splitmix_below(&v->chance, RECORDS_MAX);
    send->if_last = one_in(v, CONDITIONAL) ? last - (last > 0 && one_in(v, 2)) : UNSAID;
    for (unsigned i = 0; i < send->entries_count; i++)
        actor->entries[i] = load_expected(load_key(actor->writer, ++actor->records_count));
    actor->undecided = true;
}

static void append_format(const struct actor *actor, struct buf *out)
{
    const struct op_send *send = &actor->send;
    if (actor->keyed)
        buf_printf(out, "\"key\":\"%u-%" PRIu64 "\",", actor->writer, send->n);
    else
        buf_printf(out, "\"producer\":\"%u\",\"n\":%" PRIu64 ",", actor->writer, send->n);
    if (send->if_last != UNSAID) buf_printf(out, "\"expect\":%" PRIu64 ",", send->if_last);
    buf_printf(out, "\"stream\":\"%s\",\"records\":[", actor->stream->name);
    for (unsigned i = 0; i < send->entries_count; i++) {
        struct buf body = {0};
        load_body(send->entries[i].key, &body);
        json_t *text = json_stringn((const char *)body.data, body.len);
        char *quoted = json_dumps(text, JSON_ENCODE_ANY);
        buf_printf(out, "%s%s", i == 0 ? "" : ",", quoted);
        free(quoted);
        json_decref(text);
        buf_free(&body);
    }
    buf_str(out, "]");
}

static void writer_turn(struct visitor *v)
{
    struct actor *actor = v->about;
    struct buf fields = {0};
    bool is_new = !actor->undecided;
    if (is_new && actor->all->stopped) return;
    if (is_new) append_choose(v);
    op_begin(v, OP_SEND);
    v->op.send = actor->send;
    append_format(actor, &fields);
    visitor_ask(v, "stream.append", "%.*s", (int)fields.len, (const char *)fields.data);
    buf_free(&fields);
    if (is_new && one_in(v, LOST)) device_lose(v->device);
}

static void append_succeeded(struct visitor *v, json_t *ok)
{
    struct actor *actor = v->about;
    v->op.send.seq = number_of(ok, "first");
    v->op.send.dup = json_is_true(json_object_get(ok, "duplicate"));
    if (v->op.send.seq == 0 ||
        number_of(ok, "last") + 1 != v->op.send.seq + actor->send.entries_count)
        load_trouble(v->load, "%s: an append was acknowledged with the wrong range", v->chat);
    actor->undecided = one_in(v, REPEATED);
    v->load->counts.txns_ok++;
    op_succeed(v, ok);
}

static void append_refused(struct visitor *v, json_t *err)
{
    struct actor *actor = v->about;
    enum op_why why;
    (void)load_refusal(v->load, err, &why);
    if (why == WHY_BUSY || why == WHY_LEADER || why == WHY_TIMEOUT) return;
    actor->undecided = false;
    if (why != WHY_MISMATCH || actor->send.if_last == UNSAID)
        load_trouble(v->load, "%s: a valid append was refused: %s", v->chat, history_why((int)why));
}

/* ---- readers ---- */

static void page_ask(struct visitor *v, uint64_t from, unsigned limit, bool follow)
{
    const char *name = ((struct actor *)v->about)->stream->name;
    op_begin(v, OP_HIST);
    v->op.hist = (struct op_hist){.from = from, .head = UNSAID};
    if (follow)
        visitor_ask(v, "stream.follow",
                    "\"stream\":\"%s\",\"from\":%" PRIu64 ",\"limit\":%u,\"wait_ms\":%d", name,
                    from, limit, WAIT_MS);
    else
        visitor_ask(v, "stream.read", "\"stream\":\"%s\",\"from\":%" PRIu64 ",\"limit\":%u", name,
                    from, limit);
}

static void consumer_ask(struct visitor *v)
{
    const struct actor *actor = v->about;
    bool commits = actor->next > 1 && one_in(v, 2);
    op_begin(v, commits ? OP_MARK : OP_MARKS);
    v->op.mark = (struct op_mark){.cursor = history_word(v->load->history, "consumer"),
                                  .value = commits ? actor->next - 1 : 0,
                                  .result = UNSAID};
    if (commits)
        visitor_ask(v, "stream.commit", "\"stream\":\"%s\",\"consumer\":\"c\",\"seq\":%" PRIu64,
                    actor->stream->name, v->op.mark.value);
    else
        visitor_ask(v, "stream.info", "\"stream\":\"%s\"", actor->stream->name);
}

static void reader_turn(struct visitor *v)
{
    const struct actor *actor = v->about;
    if (actor->all->stopped) return;
    if (one_in(v, 3))
        consumer_ask(v);
    else if (one_in(v, 3))
        page_ask(v, 1 + splitmix_below(&v->chance, actor->stream->last + 1), PAGE_RECORDS, false);
    else
        page_ask(v, actor->next, PAGE_RECORDS, true);
}

/* Record the page of records in `ok` as the result of the read. The caller frees the returned
 * entries. */
static struct entry *page_take(struct visitor *v, json_t *ok)
{
    json_t *records = json_object_get(ok, "records");
    struct op_hist *hist = &v->op.hist;
    struct entry *entries = mem_alloc((json_array_size(records) + 1) * sizeof(*entries));
    hist->entries = entries;
    hist->entries_count = (uint32_t)json_array_size(records);
    hist->first = number_of(json_array_get(records, 0), "seq");
    hist->head = number_of(ok, "last");
    bool dense = number_of(ok, "next") == hist->from + hist->entries_count;
    for (uint32_t i = 0; i < hist->entries_count; i++) {
        json_t *record = json_array_get(records, i);
        json_t *body = json_loads(json_string_value(json_object_get(record, "data")), 0, NULL);
        entries[i] = load_entry(body);
        entries[i].time_ms = number_of(record, "ts");
        dense &= number_of(record, "seq") == hist->from + i;
        json_decref(body);
    }
    if (!dense)
        load_trouble(v->load, "%s: the page from %" PRIu64 " has a gap", v->chat, hist->from);
    op_succeed(v, ok);
    return entries;
}

static void reader_answered(struct visitor *v, json_t *ok)
{
    struct actor *actor = v->about;
    if (v->op.f == OP_HIST) {
        if (v->op.hist.from == actor->next) actor->next = number_of(ok, "next");
        free(page_take(v, ok));
        return;
    }
    json_t *consumer =
        v->op.f == OP_MARK ? ok : json_array_get(json_object_get(ok, "consumers"), 0);
    /* The list is sorted, so "c" comes first once it exists. */
    const char *name = json_string_value(json_object_get(consumer, "name"));
    v->op.mark.result = name == NULL || strcmp(name, "c") == 0 ? number_of(consumer, "seq") : 0;
    op_succeed(v, ok);
}

/* ---- the final read ---- */

static void final_turn(struct visitor *v)
{
    const struct stream *stream = ((struct actor *)v->about)->stream;
    if (!stream->final_done) page_ask(v, stream->final_next, FINAL_PAGE_RECORDS, false);
}

static void final_answered(struct visitor *v, json_t *ok)
{
    struct stream *stream = ((struct actor *)v->about)->stream;
    struct entry *entries = page_take(v, ok);
    const struct op_hist *hist = &v->op.hist;
    history_final(v->load->history, &(struct final){.time_ns = v->op.invoked_ns,
                                                    .log = v->op.log,
                                                    .first = hist->first,
                                                    .head = hist->head,
                                                    .entries = entries,
                                                    .entries_count = hist->entries_count});
    free(entries);
    stream->final_next += hist->entries_count;
    stream->final_done = stream->final_next > hist->head || hist->entries_count == 0;
    final_turn(v);
}

/* ---- the workload ---- */

static void *streams_begin(struct load *load, struct rooms *rooms)
{
    char user[LOAD_NAME_BYTES];
    (void)rooms;
    if (load->namespace_token == NULL) return NULL;
    struct streams *all = mem_zero(sizeof(*all));
    all->load = load;
    all->crowd = crowd_make(STREAMS * ACTORS);
    for (unsigned i = 0; i < STREAMS * ACTORS; i++) {
        struct visitor *v = &all->crowd->all[i];
        struct stream *stream = &all->streams[i / ACTORS];
        bool writes = i % ACTORS < WRITERS;
        snprintf(stream->name, sizeof(stream->name), STREAMS_PREFIX "%u", i / ACTORS);
        snprintf(user, sizeof(user), "%s-app%u", load->tag, i);
        all->actors[i] = (struct actor){.all = all,
                                        .stream = stream,
                                        .next = 1,
                                        .writer = load_writer(load),
                                        .keyed = i % 2 == 0};
        *v = (struct visitor){.chat = stream->name,
                              .about = &all->actors[i],
                              .turn = writes ? writer_turn : reader_turn,
                              .told = writes ? append_succeeded : reader_answered,
                              .refused = writes ? append_refused : NULL};
        visitor_come(v, load, user, "app", EVERY_MS);
        device_use_token(v->device, load->namespace_token);
    }
    all->feeds = stream_feeds_begin(load);
    return all;
}

static void streams_stop(void *work)
{
    struct streams *all = work;
    all->stopped = true;
    stream_feeds_stop(all->feeds);
}

/* Once the outcome of every append is known, have one reader per stream read the whole stream.
 * Returns true when these final reads are done, and the feeds have caught up. */
static bool streams_settled(void *work)
{
    struct streams *all = work;
    bool settled = true;
    if (!crowd_settled(all->crowd)) return false;
    for (unsigned i = 0; i < STREAMS * ACTORS; i++)
        if (all->actors[i].undecided) return false;
    for (unsigned i = 0; i < STREAMS; i++) {
        struct visitor *v = &all->crowd->all[(i + 1) * ACTORS - 1];
        if (all->streams[i].final_next == 0) all->streams[i].final_next = 1;
        v->turn = final_turn;
        v->told = final_answered;
        settled &= all->streams[i].final_done;
    }
    return settled && stream_feeds_settled(all->feeds);
}

static void streams_end(void *work)
{
    struct streams *all = work;
    struct history *history = all->load->history;
    for (const struct stream *stream = all->streams; stream < all->streams + STREAMS; stream++)
        if (stream->final_next != 0 && !stream->final_done)
            history_final(history, &(struct final){.time_ns = load_now_ns(all->load),
                                                   .log = history_word(history, stream->name),
                                                   .why = WHY_TIMEOUT});
    stream_feeds_end(all->feeds);
    crowd_end(all->crowd);
    free(all);
}

const struct workload WORKLOAD_STREAMS = {
    .name = "streams",
    .help = "a namespace's appends, reads of streams and prefixes, and shared consumers",
    .begin = streams_begin,
    .stop = streams_stop,
    .settled = streams_settled,
    .end = streams_end,
};
