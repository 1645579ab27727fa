/* admin/cluster/senders.c -- see senders.h. All partitions are asked at once which chats changed,
 * and each of these for its latest events. */
#include <stdio.h>
#include <stdlib.h>
#include <uthash.h>

#include "admin/cluster/senders_impl.h"

enum {
    WAIT_MS = 3000, /* People look at this when the cluster has trouble. */
    SAMPLE_EVENTS = 64,
    SAMPLE_BYTES = 16 * 1024,
};

struct sender {
    UT_hash_handle hh;
    char id[ID_BYTES_MAX + 1];
    double count, most; /* In all chats, and in `chat`. */
    char chat[CHAT_BYTES_MAX + 1];
};

struct counting {
    struct cli_link link;
    struct senders *out;
    uint64_t ms;
    struct sender *by_id;
    unsigned pending_count;
    bool done;
};

struct part_ask {
    struct client_changed request;
    struct counting *counting;
};

struct chat_ask {
    struct client_query request;
    struct counting *counting;
    char chat[CHAT_BYTES_MAX + 1];
};

/* ---- tallies ---- */

static struct sender *sender_of(struct sender **tally, struct slice user)
{
    struct sender *sender;
    HASH_FIND(hh, *tally, user.data, user.len, sender);
    if (sender != NULL) return sender;
    sender = mem_zero(sizeof(*sender));
    memcpy(sender->id, user.data, user.len);
    HASH_ADD_KEYPTR(hh, *tally, sender->id, user.len, sender);
    return sender;
}

void tally_add(struct sender **tally, const struct record_view *record, double weight)
{
    struct slice user = event_user(record);
    bool said =
        record->kind == EVENT_MSG || record->kind == EVENT_EDIT || record->kind == EVENT_REACT;
    if (said && id_valid(user)) sender_of(tally, user)->count += weight;
}

void tally_merge(struct sender **all, struct sender **of_chat, struct slice chat)
{
    for (const struct sender *here = *of_chat; here != NULL; here = here->hh.next) {
        struct sender *sender = sender_of(all, slice_str(here->id));
        sender->count += here->count;
        if (here->count <= sender->most) continue;
        sender->most = here->count;
        snprintf(sender->chat, sizeof(sender->chat), "%.*s", (int)chat.len,
                 (const char *)chat.data);
    }
    tally_free(of_chat);
}

static int sender_order(const struct sender *a, const struct sender *b)
{
    return (a->count < b->count) - (a->count > b->count);
}

void tally_report(struct sender **all, struct cli_link *link, struct senders *out)
{
    HASH_SORT(*all, sender_order);
    for (struct sender *s = *all; s != NULL && out->count < SENDERS_MAX; s = s->hh.next) {
        memcpy(out->people[out->count].id, s->id, sizeof(s->id));
        memcpy(out->sent[out->count].chat, s->chat, sizeof(s->chat));
        out->sent[out->count++].count = (uint64_t)(s->count + 0.5);
    }
    if (out->err == 0 && out->count > 0) out->err = people_read(link, out->people, out->count);
}

void tally_free(struct sender **tally)
{
    struct sender *sender = *tally, *next;
    HASH_CLEAR(hh, *tally);
    for (; sender != NULL; sender = next) {
        next = sender->hh.next;
        free(sender);
    }
}

/* ---- the last moments ---- */

static void answered(struct counting *counting, int err)
{
    if (counting->out->err == 0) counting->out->err = err;
    counting->done = --counting->pending_count == 0;
}

static void events_count(struct chat_ask *ask)
{
    const struct store_query *query = &ask->request.query;
    struct slice rows = buf_bytes(&query->rows);
    struct sender *tally = NULL;
    double weight = 0; /* For how many events each of these stands. */
    for (struct record_view record; next_record(&rows, &record);) {
        if (weight == 0) weight = (double)(query->to + 1 - record.seq) / query->rows_count;
        tally_add(&tally, &record, weight);
    }
    tally_merge(&ask->counting->by_id, &tally, slice_str(ask->chat));
}

static void chat_read(struct client_query *request, int err)
{
    struct chat_ask *ask = CONTAINER_OF(request, struct chat_ask, request);
    if (err == 0) events_count(ask);
    answered(ask->counting, err);
    buf_free(&request->query.rows);
    free(ask);
}

static void chat_ask(struct counting *counting, struct slice chat, int64_t since_ms, seq_t last)
{
    struct chat_ask *ask = mem_zero(sizeof(*ask));
    memcpy(ask->chat, chat.data, chat.len);
    ask->counting = counting;
    ask->request = (struct client_query){.query = {.kind = STORE_RECORDS_AT,
                                                   .stream = slice_str(ask->chat),
                                                   .from = (uint64_t)since_ms,
                                                   .to = last,
                                                   .limit_count = SAMPLE_EVENTS,
                                                   .limit_bytes = SAMPLE_BYTES},
                                         .done = chat_read};
    counting->pending_count++;
    client_query(counting->link.client, &ask->request);
}

/* Times are the partition's: the clock of this machine does not matter. */
static void part_listed(struct client_changed *request, int err)
{
    struct part_ask *ask = CONTAINER_OF(request, struct part_ask, request);
    struct counting *counting = ask->counting;
    struct reader r = reader_of(buf_bytes(&request->streams));
    int64_t since_ms = request->time_ms - (int64_t)counting->ms;
    while (err == 0 && reader_left(&r) > 0) {
        struct stream_head head;
        struct slice stream = read_slice(&r, STREAM_NAME_BYTES_MAX);
        stream_head_decode(&r, &head);
        if (r.failed) err = ERR_CORRUPT;
        if (err == 0 && head.last > 0 && head.time_ms >= since_ms &&
            chat_parse(stream, NULL, NULL) != CHAT_INVALID)
            chat_ask(counting, stream, since_ms, head.last);
    }
    counting->out->more |= err == 0 && request->more;
    answered(counting, err);
    buf_free(&request->streams);
    free(ask);
}

/* The last entry that any node had applied. */
static index_t part_applied(const struct survey *survey, unsigned part)
{
    index_t last = 0;
    for (unsigned i = 0; i < NODES_MAX; i++) {
        const json_t *parts = json_object_get(survey->nodes[i].tree, "partitions");
        index_t applied = survey_number(json_array_get(parts, part), "applied");
        if (applied > last) last = applied;
    }
    return last;
}

static void parts_ask(struct counting *counting, const struct survey *before)
{
    unsigned count = client_partitions(counting->link.client);
    for (unsigned part = 0; part < count; part++) {
        struct part_ask *ask = mem_alloc(sizeof(*ask));
        *ask = (struct part_ask){.counting = counting,
                                 .request = {.part = (part_t)part,
                                             .since = part_applied(before, part),
                                             .limit_count = SENDERS_CHATS_MAX / count,
                                             .done = part_listed}};
        counting->pending_count++;
        client_changed(counting->link.client, &ask->request);
    }
}

static void map_known(void *arg, int err)
{
    answered(arg, err);
}

/* Whether all that was asked is answered in time, and well. */
static bool answers_wait(struct counting *counting)
{
    if (!cli_run(&counting->link, &counting->done, WAIT_MS) && counting->out->err == 0)
        counting->out->err = ERR_TIMEOUT;
    counting->done = false;
    return counting->out->err == 0;
}

void senders_find(const struct survey *before, uint64_t ms, struct senders *out)
{
    struct counting counting = {.out = out, .ms = ms, .pending_count = 1};
    *out = (struct senders){.err = cli_open(before->cli, &counting.link, false) == 0 ? 0 : ERR_IO};
    if (out->err != 0) return;
    client_when_ready(counting.link.client, WAIT_MS, map_known, &counting);
    if (answers_wait(&counting)) {
        parts_ask(&counting, before);
        (void)answers_wait(&counting);
    }
    tally_report(&counting.by_id, &counting.link, out);
    cli_close(&counting.link); /* What is still under way ends in here. */
    tally_free(&counting.by_id);
}
