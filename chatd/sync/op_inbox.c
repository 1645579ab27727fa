/* chatd/sync/op_inbox.c -- inbox: the chats that changed since a position, or the whole list in
 * pages.
 *
 * LISTING --the user's list is known--> ASKING --which chats changed, by partition--> ROWS --their
 * rooms are as new as that, or PHASE_MS are over--> answered
 *
 * The partitions tell which of the chats changed after a commit index, and up to which one that is
 * true: that is the client's next position. Only the rooms of this page are waited for. A chat
 * whose partition has no leader is left out, the position stays behind it, and it is pushed later.
 * What changed since a position comes in the order of positions, so that a page ends at one; the
 * whole list comes latest first, and moves the position when its last page was given. */
#include <stdlib.h>

#include "chatd/live/chat_order.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"
#include "log/base/pack.h"

enum {
    LEFT_MAX = 1024,         /* Changes of the list, in one read of them; */
    LEFT_BYTES = 128 * 1024, /* their bytes. */
    GONE_BYTES = 384 * 1024, /* Chats that one left: 11,000 groups, not half of an answer. */
    HEADS_MAX = 2000,        /* Chats in one question to a partition. */
    LONG_LIST = 1000,        /* A list of more chats is sorted once for all its pages. */
    PLACES = 2048,           /* Of chats whose last events are of one millisecond; see `before`. */
    WAITING_MAX = 8,         /* Calls of one connection that are not answered yet. */
    PHASE_MS = ROOM_LOAD_MS / 2,
};

#define TIMES_END ((int64_t)1 << 50) /* Milliseconds until the year 37,000. */
/* In 1987. An earlier time, which an import may have, could not be told apart in `before`. */
#define TIMES_BEGIN (TIMES_END / PLACES)

enum inbox_phase { INBOX_LISTING, INBOX_ASKING, INBOX_ROWS };

/* What is asked of one partition, about some of chats[first ..]. */
struct inbox_part {
    struct client_heads request;
    struct inbox_call *inbox;
    size_t first;
    part_t part;
    index_t index; /* Its answer is of this commit index; 0: there is none. */
};

struct inbox_call {
    struct call call;
    struct env_timer deadline;
    struct inbox_waiter waiter;
    enum inbox_phase phase;
    bool changes; /* Since a position; else the whole list. */
    /* The whole list: only chats whose latest event is older; 0: all. A page that ends among chats
     * of one millisecond tells (time * PLACES + place) as `before`: a number larger than any time.
     * Those of that time and a later place come next. */
    int64_t before;
    unsigned place; /* 0: none of that time. */
    unsigned limit;
    struct position from, to; /* What the client knows; and with this page. */
    struct client_query left; /* What became of the list since from. */
    struct buf gone;          /* Of that, a slice each: the chats that left it. */
    char stream[USER_STREAM_BYTES];
    unsigned open; /* Requests. */
    int err;
    struct inbox_part *parts;
    unsigned parts_count;
    struct inbox_chat *chats; /* By partition; then those of this page first, in its order. */
    char *names;              /* Theirs. */
    size_t chats_count, changed_count, rows_count;
    bool more;
};

static void inbox_free(struct inbox_call *inbox)
{
    env_timer_stop(inbox->call.worker->env, &inbox->deadline);
    call_end(&inbox->call);
    for (unsigned i = 0; i < inbox->parts_count; i++)
        buf_free(&inbox->parts[i].request.hits);
    buf_free(&inbox->left.query.rows);
    buf_free(&inbox->gone);
    position_free(&inbox->from);
    position_free(&inbox->to);
    free(inbox->parts);
    free(inbox->chats);
    free(inbox->names);
    free(inbox);
}

/* ---- which chats ---- */

/* News of the list first, by their version; then by partition and commit index. */
static int changes_order(const void *a, const void *b)
{
    const struct inbox_chat *x = a, *y = b;
    if (x->changed != y->changed) return x->changed ? -1 : 1;
    if ((x->listed != 0) != (y->listed != 0)) return x->listed != 0 ? -1 : 1;
    if (x->listed != y->listed) return x->listed < y->listed ? -1 : 1;
    if (x->part != y->part) return x->part < y->part ? -1 : 1;
    if (x->index != y->index) return x->index < y->index ? -1 : 1;
    return 0;
}

/* Pinned ones, then latest first; ties by place and id, so that pages are the same each time. */
static int latest_order(const void *a, const void *b)
{
    const struct inbox_chat *x = a, *y = b;
    if (x->changed != y->changed) return x->changed ? -1 : 1;
    if (x->pinned != y->pinned) return x->pinned ? -1 : 1;
    if (x->time_ms != y->time_ms) return x->time_ms < y->time_ms ? 1 : -1;
    if (x->place != y->place) return x->place < y->place ? -1 : 1;
    return slice_compare(x->name, y->name);
}

/* An earlier page told it, or a later one began with it. */
static bool paged_before(const struct inbox_call *inbox, const struct inbox_chat *chat)
{
    if (chat->pinned) return inbox->before != 0; /* All of them came with the first page. */
    if (inbox->before == 0 || chat->time_ms < inbox->before) return false;
    return chat->time_ms > inbox->before || chat->place <= inbox->place || inbox->place == 0;
}

/* Whether a page may not end between the two: its end could not be told. */
static bool inseparable(const struct inbox_call *inbox, const struct inbox_chat *x,
                        const struct inbox_chat *y)
{
    if (!inbox->changes) return x->time_ms == y->time_ms && x->place == y->place;
    return x->listed == 0 && y->listed == 0 && x->part == y->part && x->index == y->index;
}

/* The page ends before all that changed was told: so does the position. */
static void position_cut(struct inbox_call *inbox)
{
    const struct inbox_chat *last = &inbox->chats[inbox->rows_count - 1];
    const struct inbox_chat *next = &inbox->chats[inbox->rows_count];
    if (next->listed != 0) {
        /* It stayed behind when a partition gave no answer: what is new there is not in the page.
         */
        uint64_t listed = inbox->to.listed < last->listed ? inbox->to.listed : last->listed;
        position_copy(&inbox->to, &inbox->from);
        inbox->to.listed = listed;
        return;
    }
    for (unsigned i = 0; i < inbox->to.parts_count; i++) {
        struct position_part *one = &inbox->to.parts[i];
        if (one->part >= next->part) one->index = position_of(&inbox->from, one->part);
    }
    if (last->listed == 0 && last->part == next->part)
        position_set(&inbox->to, next->part, last->index);
}

/* The limit is on the chats that are not pinned: the page ends at one of those. */
static void page_choose(struct inbox_call *inbox)
{
    size_t changed = 0, pinned = 0;
    for (size_t i = 0; i < inbox->chats_count; i++) {
        struct inbox_chat *chat = &inbox->chats[i];
        bool known = chat->listed == 0 && chat->index <= position_of(&inbox->from, chat->part);
        chat->changed = chat->version != 0 && !paged_before(inbox, chat) && !known;
        changed += chat->changed;
        pinned += chat->changed && chat->pinned;
    }
    if (inbox->chats_count > 0)
        qsort(inbox->chats, inbox->chats_count, sizeof(inbox->chats[0]),
              inbox->changes ? changes_order : latest_order);
    size_t limit = inbox->limit + pinned;
    if (limit > changed) limit = changed;
    size_t rows = limit;
    while (rows > pinned && rows < changed &&
           inseparable(inbox, &inbox->chats[rows - 1], &inbox->chats[rows]))
        rows--;
    if (rows == pinned) rows = limit; /* Not even the first ones can be parted: all of them. */
    while (rows > pinned && rows < changed &&
           inseparable(inbox, &inbox->chats[rows - 1], &inbox->chats[rows]))
        rows++;
    inbox->rows_count = rows;
    inbox->changed_count = changed;
    inbox->more = rows < changed;
    if (inbox->changes && inbox->more) position_cut(inbox);
}

static void rows_load(struct inbox_call *inbox)
{
    for (size_t i = 0; i < inbox->rows_count; i++)
        subscriptions_want(inbox->call.session, inbox->chats[i].name);
    inbox->phase = INBOX_ROWS;
    env_timer_start(inbox->call.worker->env, &inbox->deadline, PHASE_MS);
    inbox_soon(inbox->call.session);
}

/* ---- further pages of a long list ---- */

/* The previous order always goes, because it may lack chats that this page's position covers. */
static void order_keep(const struct inbox_call *inbox)
{
    struct person *person = inbox->call.session->person;
    chat_order_drop(person);
    if (!inbox->more || inbox->chats_count <= LONG_LIST) return;
    for (unsigned i = 0; i < inbox->parts_count; i++)
        if (inbox->parts[i].index == 0) return;
    chat_order_keep(person, inbox->chats, inbox->changed_count);
}

/* Choose the page from the kept order. Returns false if the page may begin before that order. */
static bool page_from_order(struct inbox_call *inbox, const struct chat_order *order)
{
    if (order == NULL || !paged_before(inbox, &order->chats[0])) return false;
    size_t first = 0;
    for (size_t high = order->count; first < high;) {
        size_t middle = first + (high - first) / 2;
        if (paged_before(inbox, &order->chats[middle]))
            first = middle + 1;
        else
            high = middle;
    }
    size_t last = first + inbox->limit; /* One more than the page, to show that the list goes on. */
    while (last < order->count && inseparable(inbox, &order->chats[last - 1], &order->chats[last]))
        last++;
    inbox->chats_count = (last < order->count ? last + 1 : order->count) - first;
    inbox->chats = inbox_chats_copy(&order->chats[first], inbox->chats_count);
    page_choose(inbox);
    return true;
}

/* ---- asking ---- */

/* Each partition's position is that of its earliest answer; without one of them it stays.
 * Partitions that no longer have a chat of the user drop out. */
static void positions_set(struct inbox_call *inbox)
{
    for (unsigned i = 0, next; i < inbox->parts_count; i = next) {
        part_t part = inbox->parts[i].part;
        index_t index = inbox->parts[i].index;
        for (next = i + 1; next < inbox->parts_count; next++) {
            const struct inbox_part *other = &inbox->parts[next];
            if (other->part != part) break;
            if (other->index < index) index = other->index;
        }
        if (index == 0) {
            index = position_of(&inbox->from, part);
            inbox->to.listed = inbox->from.listed;
        }
        if (index != 0) position_set(&inbox->to, part, index);
    }
}

static void request_done(struct inbox_call *inbox, int err)
{
    if (err != 0 && inbox->err == 0) inbox->err = err;
    if (--inbox->open > 0) return;
    if (inbox->call.session == NULL) {
        inbox_free(inbox);
        return;
    }
    if (inbox->err != 0) {
        inbox_wait_end(inbox->call.session, &inbox->waiter);
        call_err(&inbox->call, inbox->err);
        inbox_free(inbox);
        return;
    }
    positions_set(inbox);
    subscriptions_set_position(inbox->call.session, &inbox->to);
    page_choose(inbox);
    if (!inbox->changes) order_keep(inbox);
    rows_load(inbox);
}

/* A partition that has no leader is left out: its chats are told later. */
static void heads_done(struct client_heads *request, int err)
{
    struct inbox_part *part = CONTAINER_OF(request, struct inbox_part, request);
    struct inbox_call *inbox = part->inbox;
    struct reader r = reader_of(buf_bytes(&request->hits));
    part->index = err == 0 ? request->index : 0;
    while (err == 0 && reader_left(&r) > 0) {
        uint64_t place = read_varint(&r);
        struct stream_head head;
        stream_head_decode(&r, &head);
        if (r.failed || place >= request->streams_count) break;
        struct inbox_chat *chat = &inbox->chats[part->first + place];
        chat->version = head.version;
        chat->index = head.index;
        chat->time_ms = head.time_ms < TIMES_BEGIN ? TIMES_BEGIN : head.time_ms;
    }
    request_done(inbox, 0);
}

/* Take in a page; where the next one begins: the last key, with what it is in front. */
static void left_take(struct inbox_call *inbox, struct buf *after)
{
    struct reader r = reader_of(buf_bytes(&inbox->left.query.rows));
    while (reader_left(&r) > 0) {
        struct item_view item;
        struct slice chat;
        struct listing listing;
        item_decode(&r, &item);
        if (r.failed) break;
        after->len = 0;
        buf_u8(after, item.cursor);
        buf_put(after, item.key.data, item.key.len);
        if (!item.cursor && key_strip(item.key, USER_CHAT, &chat) &&
            listing_decode(item.value, &listing) == 0 && !listing.member)
            buf_slice(&inbox->gone, chat);
    }
}

static void left_done(struct client_query *request, int err)
{
    struct inbox_call *inbox = CONTAINER_OF(request, struct inbox_call, left);
    struct buf after = {0};
    if (err == 0) left_take(inbox, &after);
    if (err == 0 && inbox->gone.len > GONE_BYTES) err = ERR_RESET; /* Ask for the whole list. */
    if (err == 0 && request->query.more && after.len > 0 && inbox->call.session != NULL) {
        request->query.after = buf_bytes(&after);
        client_query(inbox->call.worker->client, request);
    } else {
        request_done(inbox, err == ERR_NO_STREAM ? 0 : err);
    }
    buf_free(&after);
}

/* Mostly no chat left the list since the client's position, and the person knows that. Not if the
 * person is behind the client: a chat may have come and gone without a word to this session. */
static bool may_have_left(const struct inbox_call *inbox)
{
    const struct session *session = inbox->call.session;
    const struct person *person = session->person;
    return person->list.left > inbox->from.listed || person->version < inbox->from.listed ||
           person->version < session->access.version;
}

static void left_ask(struct inbox_call *inbox)
{
    inbox->left = (struct client_query){
        .query = {.kind = STORE_CHANGES,
                  .stream = user_stream(inbox->stream, session_user(inbox->call.session)),
                  .from = inbox->from.listed,
                  .limit_count = LEFT_MAX,
                  .limit_bytes = LEFT_BYTES},
        .deadline_ms = PHASE_MS,
        .done = left_done,
    };
    inbox->open++;
    client_query(inbox->call.worker->client, &inbox->left);
}

static void heads_ask(struct inbox_call *inbox, size_t first, size_t end)
{
    struct slice names[HEADS_MAX];
    struct inbox_part *part = &inbox->parts[inbox->parts_count++];
    index_t since = position_of(&inbox->from, inbox->chats[first].part);
    for (size_t i = first; i < end; i++) {
        names[i - first] = inbox->chats[i].name;
        if (inbox->chats[i].listed != 0) since = 0; /* Whatever they are, they are news. */
    }
    *part = (struct inbox_part){.inbox = inbox, .first = first, .part = inbox->chats[first].part};
    part->request = (struct client_heads){.streams = names,
                                          .streams_count = (unsigned)(end - first),
                                          .since = since,
                                          .deadline_ms = PHASE_MS,
                                          .done = heads_done};
    inbox->open++;
    client_heads(inbox->call.worker->client, &part->request);
}

/* Copy the list, which may change meanwhile. Chats of one partition follow each other: where those
 * of each begin is counted first. */
static void chats_copy(struct inbox_call *inbox, const struct person *person)
{
    const struct client *client = inbox->call.worker->client;
    size_t begins[PARTITIONS_MAX + 1], bytes = 0, partitions = client_partitions(client);
    const struct person_chat *known = NULL;
    memset(begins, 0, (partitions + 1) * sizeof(begins[0]));
    while ((known = person_chat_next(person, known)) != NULL) {
        struct slice name = person_chat_name(known);
        begins[client_partition_of(client, name) + 1]++;
        bytes += name.len;
    }
    for (size_t part = 1; part < partitions; part++)
        begins[part] += begins[part - 1];
    inbox->chats_count = person->list.chats.count;
    inbox->chats = mem_alloc((inbox->chats_count + 1) * sizeof(inbox->chats[0]));
    inbox->names = mem_alloc(bytes + 1);
    char *at = inbox->names;
    while ((known = person_chat_next(person, known)) != NULL) {
        struct slice name = {at, known->watcher->chat_len};
        memcpy(at, known->watcher->chat, name.len);
        at += name.len;
        part_t part = client_partition_of(client, name);
        struct inbox_chat *chat = &inbox->chats[begins[part]++];
        *chat = (struct inbox_chat){
            .name = name, .part = part, .place = (uint16_t)(1 + hash64(name) % (PLACES - 1))};
        if (known->version > inbox->from.listed) chat->listed = known->version;
        if (!inbox->changes) chat->pinned = chat_prefs_find(&person->prefs_cache, name).pinned;
    }
}

/* The list is known: ask each partition for its chats. */
static void inbox_ask(struct inbox_call *inbox)
{
    const struct person *person = inbox->call.session->person;
    struct client *client = inbox->call.worker->client;
    size_t first = 0;
    chats_copy(inbox, person);
    size_t count = inbox->chats_count;
    call_holds(&inbox->call, count * (sizeof(inbox->chats[0]) + GROUP_BYTES));
    size_t partitions = count < client_partitions(client) ? count : client_partitions(client);
    inbox->parts = mem_zero((partitions + count / HEADS_MAX + 1) * sizeof(inbox->parts[0]));
    inbox->to.listed = person->version;
    inbox->phase = INBOX_ASKING;
    env_timer_stop(inbox->call.worker->env, &inbox->deadline);
    inbox->open = 1; /* Held here until all are asked. */
    if (inbox->changes && may_have_left(inbox)) left_ask(inbox);
    for (size_t i = 1; i <= count; i++) {
        bool same = i < count && inbox->chats[i].part == inbox->chats[first].part;
        if (same && i - first < HEADS_MAX) continue;
        heads_ask(inbox, first, i);
        first = i;
    }
    request_done(inbox, 0);
}

/* ---- answering ---- */

/* Removed, though the list does not say so yet: there is no row. */
static bool room_gone(struct seat *seat)
{
    return seat_is_known(seat) && seat_member(seat) == NULL;
}

/* The room is as new as what was said of the chat. */
static bool room_told(struct seat *seat, const struct inbox_chat *chat)
{
    return seat_is_known(seat) && seat->room->head.version >= chat->version;
}

/* The rows of the page. One that is not known in time, or does not fit, is left out: the client
 * does not know it, and is told by a push. */
static void out_rows(struct inbox_call *inbox, struct position *to, struct buf *out)
{
    out_key(out, "chats");
    out_array(out);
    for (size_t i = 0; i < inbox->rows_count; i++) {
        const struct inbox_chat *chat = &inbox->chats[i];
        struct seat *seat = seat_find(inbox->call.session, chat->name);
        if (seat == NULL || !seat->inbox.listed) continue;
        if (room_told(seat, chat) && (inbox_row_write(seat, out) || room_gone(seat))) continue;
        inbox_dirty(seat);
        position_set(to, chat->part, position_of(&inbox->from, chat->part));
        if (chat->listed != 0) to->listed = inbox->from.listed;
    }
    out_array_end(out);
}

/* Where the next page of the whole list begins. */
static uint64_t page_end(const struct inbox_call *inbox)
{
    const struct inbox_chat *last = &inbox->chats[inbox->rows_count - 1];
    uint64_t time_ms = (uint64_t)last->time_ms;
    bool tie = last[1].time_ms == last->time_ms;
    return tie ? time_ms * PLACES + last->place : time_ms;
}

/* The page lacks the chats of partitions that did not answer, so a position from an earlier request
 * must no longer cover them. */
static void forget_unanswered(const struct inbox_call *inbox, struct position *position)
{
    for (unsigned i = 0; i < inbox->parts_count; i++) {
        const struct inbox_part *one = &inbox->parts[i];
        if (one->index == 0 && position_of(position, one->part) != 0)
            position_set(position, one->part, 0);
    }
}

/* What the client knows moves with each page of changes, but with the last one of the whole list.
 */
static void inbox_answer(struct inbox_call *inbox)
{
    struct session *session = inbox->call.session;
    struct position known = {0};
    struct buf ok = {0};
    position_copy(&known, inbox->before == 0 ? &inbox->to : &session->inbox.paged);
    if (!inbox->changes) {
        forget_unanswered(inbox, &known);
        forget_unanswered(inbox, &session->inbox.told);
        forget_unanswered(inbox, &session->inbox.subscriptions.asked);
    }
    out_object(&ok);
    out_rows(inbox, &known, &ok);
    inbox_gone_write(session, buf_bytes(&inbox->gone), &ok);
    bool last = inbox->changes || (!inbox->more && known.parts_count > 0);
    inbox_paged(session, &known, last);
    inbox_cursor_write(session, &ok);
    if (inbox->more && !inbox->changes) out_key_uint(&ok, "before", page_end(inbox));
    out_key_bool(&ok, "more", inbox->more);
    out_object_end(&ok);
    inbox->call.compression = COMPRESS_EXCEPT_BODIES;
    call_ok(&inbox->call, &ok);
}

/* Every room of the page is as new as what was said of it; asks for what is missing. */
static bool rows_ready(const struct inbox_call *inbox)
{
    bool ready = true;
    for (size_t i = 0; i < inbox->rows_count; i++) {
        const struct inbox_chat *chat = &inbox->chats[i];
        struct seat *seat = seat_find(inbox->call.session, chat->name);
        if (seat == NULL || !seat->inbox.listed) continue; /* It left the list meanwhile. */
        if (!inbox_row_ready(seat) || !room_told(seat, chat)) ready = false;
    }
    return ready;
}

static void inbox_look(struct inbox_waiter *waiter)
{
    struct inbox_call *inbox = CONTAINER_OF(waiter, struct inbox_call, waiter);
    struct session *session = inbox->call.session;
    struct budget *before = budgets_switch(&session->worker->budgets, session->budget);
    if (inbox->phase == INBOX_LISTING && session->person->loaded) {
        if (page_from_order(inbox, session->person->list.order))
            rows_load(inbox);
        else
            inbox_ask(inbox);
    } else if (inbox->phase == INBOX_ROWS && rows_ready(inbox) && !conn_blocked(session->conn)) {
        /* A connection that is blocked is looked at again when it is not. */
        inbox_wait_end(session, waiter);
        inbox_answer(inbox);
        inbox_free(inbox);
    }
    (void)budgets_switch(&session->worker->budgets, before);
}

static void inbox_drop(struct inbox_waiter *waiter)
{
    struct inbox_call *inbox = CONTAINER_OF(waiter, struct inbox_call, waiter);
    call_end(&inbox->call);
    if (inbox->phase != INBOX_ASKING) inbox_free(inbox); /* Else its last request does. */
}

static void inbox_late(struct env_timer *timer)
{
    struct inbox_call *inbox = CONTAINER_OF(timer, struct inbox_call, deadline);
    struct session *session = inbox->call.session;
    char name[USER_STREAM_BYTES];
    if (conn_blocked(session->conn)) { /* It could not take the answer. */
        env_timer_start(inbox->call.worker->env, timer, PHASE_MS);
        return;
    }
    inbox_wait_end(session, &inbox->waiter);
    if (inbox->phase == INBOX_ROWS)
        inbox_answer(inbox);
    else
        call_err(&inbox->call,
                 client_late(session->worker->client, user_stream(name, session_user(session))));
    inbox_free(inbox);
}

static bool waiting_full(const struct session *session)
{
    unsigned count = 0;
    for (const struct inbox_waiter *at = session->inbox.waiting; at != NULL; at = at->next)
        count++;
    return count >= WAITING_MAX;
}

static void op_inbox(struct session *session, struct op *op, struct args *args)
{
    struct slice iv = arg_text(args, "iv");
    int64_t before = arg_number(args, "before");
    int64_t limit = arg_number(args, "limit");
    struct inbox_call *inbox = mem_zero(sizeof(*inbox));
    call_begin(&inbox->call, session, op->id);
    env_timer_init(&inbox->deadline, inbox_late);
    if (iv.len > 0 && position_read(iv, &inbox->from) != 0)
        args_refuse(args, "iv", "must be a value that an earlier inbox request returned");
    if (!args_failed(args) && waiting_full(session)) {
        (void)fault_set(&args->fault, FAULT_RATE,
                        "%d inbox requests are already pending on this connection", WAITING_MAX);
        args->failed = true;
    }
    if (args_failed(args)) {
        call_fault(&inbox->call, &args->fault);
        inbox_free(inbox);
        return;
    }
    inbox->changes = iv.len > 0;
    if (!inbox->changes && before >= TIMES_END) {
        inbox->before = before / PLACES;
        inbox->place = (unsigned)(before % PLACES);
    } else if (!inbox->changes) {
        inbox->before = before;
    }
    inbox->limit = (unsigned)limit;
    inbox->waiter = (struct inbox_waiter){.look = inbox_look, .close = inbox_drop};
    env_timer_start(session->worker->env, &inbox->deadline, PHASE_MS);
    inbox_wait(session, &inbox->waiter);
}

const struct op_row INBOX_OPS[] = {
    {.name = "inbox",
     .guards = GUARD_READ_ONLY,
     .start = op_inbox,
     .does = "Lists the user's chats with their unread counts. Given a sync cursor (`iv`), it "
             "returns only the chats that have changed since that cursor. Without a cursor, it "
             "returns all chats, the most recently active first.",
     .fields = FIELDS(
         OPTIONAL("iv", STRING, "the last `iv` that `inbox` returned", .max = POSITION_BYTES_MAX),
         OPTIONAL("limit", INT,
                  "chats per page; default 50. The first page of the full list also includes the "
                  "pinned chats",
                  .min = 1, .max = INBOX_PAGE_MAX, .absent = INBOX_PAGE_DEFAULT),
         OPTIONAL("before", INT,
                  "the `before` value that the previous page returned; used only when listing "
                  "without `iv`")),
     .answers = FIELDS(
         ALWAYS("chats", "entry[]", "a page of chats"),
         ALWAYS("gone", "chat[]",
                "the chats that the user is no longer a member of; reported only if the request "
                "had `iv`"),
         ALWAYS("iv", "string",
                "a sync cursor for the chat list; pass it to the next `inbox` or `hello`"),
         MAYBE("before", "int",
               "the cursor for the next page; pass it as `before`. Returned only when listing "
               "without `iv`"),
         ALWAYS("more", "bool",
                "whether there are more chats; fetch them with the returned `iv` or `before`")),
     .example = "{\"limit\":50}",
     .answer = "{\"chats\":[{\"c\":\"d/alice/bob\",\"head\":1,\"last\":{\"c\":\"d/alice/"
               "bob\",\"s\":1,\"ts\":1790000000123,"
               "\n           "
               "\"u\":\"alice\",\"n\":1,\"k\":\"msg\",\"o\":1,\"b\":{\"text\":\"hello\"}},"
               "\"unread\":0,\"ment\":0,\"mentions\":0,\"threads\":0,\"recv\":1,"
               "\n           "
               "\"read\":1,\"mute\":true,\"pin\":false,\"hide\":false,\"unseen\":false}],\"gone\":["
               "],\"iv\":\"3.7\",\"more\":false}"},
    {0},
};
