/* jepsen/sim/load_tail.c -- subscribers: follow a stream, leave now and then, go on elsewhere.
 *
 * What the client library does by itself when a connection breaks counts as one connection: the
 * next record must be the next seq. A subscriber that leaves opens the stream again through any
 * library, from where it was.
 *
 * What a library hands out is told to its subscriber a moment later, as a front-end does. When the
 * machine dies in between, the subscriber goes on elsewhere from what it was told. */
#include "jepsen/sim/load_impl.h"

enum { STAY_MIN_US = 300000, STAY_US = 3000000, TELL_US = 20000, AGAIN_US = 100000 };

static void tail_open(struct follower *f);

/* ---- what it is told ---- */

static void push_note(struct follower *f, struct push push)
{
    push.time_ns = load_now_ns(f->load);
    push.subscriber = f->subscriber;
    push.connection = f->connection;
    push.log = f->stream->log;
    history_push(f->load->history, &push);
}

static void tell_all(struct follower *f)
{
    for (size_t at = 0; at < f->untold.len; at += sizeof(struct push)) {
        struct push push;
        memcpy(&push, f->untold.data + at, sizeof(push));
        push_note(f, push);
        f->load->counts.pushes++;
    }
    f->untold.len = 0;
    f->position = f->got;
}

static void tell_fired(struct env_timer *timer)
{
    tell_all(CONTAINER_OF(timer, struct follower, tell));
}

static void tell_soon(struct follower *f)
{
    if (!env_timer_started(&f->tell))
        env_timer_start_us(f->load->env, &f->tell, splitmix_below(&f->chance, TELL_US));
}

/* ---- what the library hands out ---- */

static void on_started(void *arg, const struct stream_head *head)
{
    struct follower *f = arg;
    f->load->counts.resumes++;
    load_saw(f->stream, head->last);
    if (f->answered) return;
    f->answered = true;
    f->op.done_ns = load_now_ns(f->load);
    f->op.outcome = OP_OK;
    f->op.follow.head = head->last;
    history_done(f->load->history, &f->op);
}

static void on_head(void *arg, const struct stream_head *head)
{
    struct follower *f = arg;
    if (head->version < f->got.version)
        load_say_wrong(f->load, "a subscriber of %s got version %llu after %llu", f->stream->name,
                       (unsigned long long)head->version, (unsigned long long)f->got.version);
    f->got.version = head->version;
    tell_soon(f);
}

static void on_record(void *arg, const struct record_view *record)
{
    struct follower *f = arg;
    struct push push = {.what = PUSH_RECORD, .seq = record->seq, .entry = load_entry(record)};
    if (record->seq != f->got.seq + 1)
        load_say_wrong(f->load, "a subscriber of %s got seq %llu after %llu", f->stream->name,
                       (unsigned long long)record->seq, (unsigned long long)f->got.seq);
    f->got.seq = record->seq;
    load_saw(f->stream, record->seq);
    buf_put(&f->untold, &push, sizeof(push));
    tell_soon(f);
}

/* What it wanted next was trimmed: it goes on with what is there. */
static void on_ended(void *arg, int err)
{
    struct follower *f = arg;
    if (err == ERR_RESET && f->got.seq + 1 < f->stream->trimmed) {
        f->behind = true;
        env_timer_start_us(f->load->env, &f->again, 1);
        return;
    }
    if (err == ERR_COLD_LOST && load_cold_failed(f->load, err)) { /* An answer was altered. */
        f->ended = true;
        env_timer_start_us(f->load->env, &f->again, AGAIN_US);
        return;
    }
    load_say_wrong(f->load, "a subscription to %s at seq %llu, version %llu was rejected: %s",
                   f->stream->name, (unsigned long long)f->got.seq,
                   (unsigned long long)f->got.version, err_text(err));
}

static const struct tail_handlers handlers = {.started = on_started,
                                              .head = on_head,
                                              .record = on_record,
                                              .signal = signal_heard,
                                              .session = session_heard,
                                              .session_reset = sessions_reset,
                                              .ended = on_ended};

/* ---- coming and going ---- */

static void tail_open(struct follower *f)
{
    struct load *load = f->load;
    f->client = load_any_client(load, &f->chance);
    f->connection++;
    f->answered = false;
    f->got = f->position;
    f->opened_us = world_now_us(load->grid->world);
    memset(f->sights, 0, sizeof(f->sights));
    f->op = (struct op){.f = OP_FOLLOW,
                        .invoked_ns = load_now_ns(load),
                        .log = f->stream->log,
                        .follow = {.subscriber = f->subscriber,
                                   .connection = f->connection,
                                   .from = f->position.seq,
                                   .head = UNSAID}};
    history_invoke(load->history, &f->op);
    f->tail = client_tail_open(f->client->client, slice_str(f->stream->name), TAIL_ALL, f->position,
                               true, &handlers, f);
    env_timer_start_us(load->env, &f->again, STAY_MIN_US + splitmix_below(&f->chance, STAY_US));
}

/* No tail is open any more. */
static void tail_over(struct follower *f, enum op_why why)
{
    f->tail = NULL;
    env_timer_stop(f->load->env, &f->tell);
    if (!f->answered) {
        f->op.done_ns = load_now_ns(f->load);
        load_judge_err(ERR_CANCELED, &f->op);
        history_done(f->load->history, &f->op);
    }
    push_note(f, (struct push){.what = PUSH_END, .why = (uint8_t)why});
}

static void tail_close(struct follower *f)
{
    if (f->tail == NULL) return;
    tell_all(f);
    client_tail_close(f->tail);
    tail_over(f, WHY_NONE);
}

static void again_fired(struct env_timer *timer)
{
    struct follower *f = CONTAINER_OF(timer, struct follower, again);
    if (f->load->stopping && f->tail != NULL && !f->behind && !f->ended)
        return; /* Stays until all is told. */
    tail_close(f);
    if (f->behind) f->position.seq = f->stream->trimmed - 1;
    f->behind = f->ended = false;
    tail_open(f);
}

void follower_begin(struct follower *f)
{
    env_timer_init(&f->again, again_fired);
    env_timer_init(&f->tell, tell_fired);
    tail_open(f);
}

bool follower_done(const struct follower *f)
{
    return f->tail != NULL && f->position.seq >= f->stream->acked;
}

void follower_lose(struct follower *f)
{
    if (f->tail == NULL) return;
    f->untold.len = 0;
    tail_over(f, WHY_OTHER);
    env_timer_start_us(f->load->env, &f->again, splitmix_below(&f->chance, AGAIN_US));
}

void follower_leave(struct follower *f)
{
    env_timer_stop(f->load->env, &f->again);
    tail_close(f);
    buf_free(&f->untold);
}
