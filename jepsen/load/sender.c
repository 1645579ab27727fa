/* jepsen/load/sender.c -- see sender.h.
 *
 * Each request is an attempt, and an operation of the history. A message is decided when one of its
 * attempts was told its outcome. After a refusal everything that is under way is waited for, then
 * whatever is undecided is sent again.
 * Attempts without an answer stay open in the history while their message may still be given up:
 * once a `void` took the number, they are known to have failed, or to have been done. */
#include "jepsen/load/sender.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    HELD_MAX = 3,       /* Attempts of one message that may wait for a void. */
    AGAIN_MS = 100,     /* After a refusal. */
    AGAIN_N_MAX = 200,  /* How old a number that is sent again may be. */
    REUSED_N_MAX = 16,  /* Likewise with other content: the last 32 are compared. */
    SENDS_IF_HEAD = 50, /* After one of so many answers comes a message for just this length. */
    SENDS_AGAIN = 100,  /* One of so many messages is followed by an old number again, ... */
    SENDS_REUSED = 500, /* ... by an old one with other content, ... */
    SENDS_MOVE = 1000,  /* ... by a change of front-ends, ... */
    SENDS_LOST = 500,   /* ... by the loss of the connection, before any answer. */
    LOSSES_VOID = 4,    /* After one of so many losses all that is unanswered is given up. */
};
#define OTHER_CONTENT (UINT64_C(1) << 62)

enum attempt_kind { ATTEMPT_SEND, ATTEMPT_VOID, ATTEMPT_AGAIN, ATTEMPT_REUSED };

struct attempt {
    struct ask ask;
    struct sender *sender;
    enum attempt_kind kind;
    unsigned line; /* Of sender, when it was asked. */
    bool first;    /* No other attempt of its message was before it. */
    uint64_t n;
    struct entry entry;
    struct op op;
};

/* One of the window: a number that was given out. */
struct message {
    unsigned attempts_count, held_count;
    bool decided, voided;
    int64_t said_ns;                /* Before its first attempt. */
    uint64_t if_head;               /* Only if the chat is so long; or UNSAID. */
    struct attempt *held[HELD_MAX]; /* Without an answer; theirs is told by a void. */
};

struct sender {
    struct load *load;
    struct device *device;
    unsigned flags;
    char chat[LOAD_CHAT_BYTES];
    name_t log, producer, mention;
    uint32_t writer;
    struct splitmix chance;
    struct env_timer tick;
    uint64_t tick_us;
    unsigned owed;    /* Messages that are due. */
    uint64_t if_head; /* The next one is for this length of the chat only; or UNSAID. */
    bool stopped;
    uint64_t last_n;              /* The last number given out. */
    uint64_t done_n;              /* All up to here are decided. */
    uint64_t stored[AGAIN_N_MAX]; /* By number: itself when it is known to hold its message. */
    struct message window[SENDER_WINDOW]; /* By n. */
    /* Of the present connection. */
    unsigned line, outstanding;
    uint64_t next_n; /* To be sent next. */
    bool refused;
    uint64_t pause_until_ms;
};

static struct message *message_of(struct sender *sender, uint64_t n)
{
    return &sender->window[n % SENDER_WINDOW];
}

/* ---- what became of a message ---- */

/* Attempts without an answer: a void told (ok or fail), or they stay unknown. */
static void held_end(struct sender *sender, struct message *message, enum op_outcome outcome,
                     uint64_t seq)
{
    for (unsigned i = 0; i < message->held_count; i++) {
        struct attempt *attempt = message->held[i];
        if (outcome == OP_OK) {
            attempt->op.send.seq = seq;
            attempt->op.send.dup = true; /* One of them was not; which one cannot be known. */
        }
        load_op_done(sender->load, &attempt->op, outcome,
                     outcome == OP_FAIL ? WHY_REUSED : WHY_NONE);
        free(attempt);
    }
    message->held_count = 0;
}

static void message_decided(struct sender *sender, uint64_t n)
{
    struct message *message = message_of(sender, n);
    message->decided = true;
    held_end(sender, message, OP_INFO, 0);
    while (sender->done_n < sender->last_n && message_of(sender, sender->done_n + 1)->decided)
        sender->done_n++;
}

/* Still to be decided, and in the window. */
static bool is_open(struct sender *sender, uint64_t n)
{
    return n > sender->done_n && !message_of(sender, n)->decided;
}

static void void_answered(struct sender *sender, struct attempt *attempt, uint64_t seq)
{
    if (!is_open(sender, attempt->n)) return;
    sender->load->counts.voids++;
    held_end(sender, message_of(sender, attempt->n), seq == 0 ? OP_FAIL : OP_OK, seq);
    message_decided(sender, attempt->n);
}

/* At once, before others write; at times somebody is faster. */
static void compare_next(struct sender *sender, uint64_t head)
{
    if (!(sender->flags & SENDER_TRICKS) || sender->stopped) return;
    if (splitmix_below(&sender->chance, SENDS_IF_HEAD) != 0) return;
    sender->if_head = head;
    sender->owed++;
}

/* ok NULL: the number was used, so long ago that no more is known. */
static void attempt_ok(struct attempt *attempt, json_t *ok)
{
    struct sender *sender = attempt->sender;
    struct load_counts *counts = &sender->load->counts;
    attempt->op.send.seq = (uint64_t)json_integer_value(json_object_get(ok, "s"));
    attempt->op.send.ordinal = (uint32_t)json_integer_value(json_object_get(ok, "o"));
    attempt->op.send.dup = ok == NULL || json_is_true(json_object_get(ok, "dup"));
    counts->duplicates += attempt->op.send.dup;
    if (attempt->kind == ATTEMPT_VOID) {
        void_answered(sender, attempt, attempt->op.send.seq);
        return;
    }
    if (attempt->kind == ATTEMPT_REUSED && attempt->op.send.dup && attempt->op.send.seq == 0) {
        /* By now the number is older than those whose content is remembered: used, and no more. */
        load_op_done(sender->load, &attempt->op, OP_FAIL, WHY_REUSED);
        return;
    }
    load_op_done(sender->load, &attempt->op, OP_OK, WHY_NONE);
    if (attempt->kind != ATTEMPT_SEND || !is_open(sender, attempt->n)) return;
    counts->sends_ok++;
    if (sender->load->acknowledged != NULL)
        sender->load->acknowledged(sender->load->acknowledged_arg, sender->log,
                                   message_of(sender, attempt->n)->said_ns);
    sender->stored[attempt->n % AGAIN_N_MAX] = attempt->n;
    message_decided(sender, attempt->n);
    if (attempt->op.send.seq != 0) compare_next(sender, attempt->op.send.seq);
}

static bool say_attempt(struct sender *sender, enum attempt_kind kind, uint64_t n);

static void attempt_err(struct attempt *attempt, json_t *err)
{
    struct sender *sender = attempt->sender;
    enum op_why why;
    enum op_outcome outcome = load_refusal(sender->load, err, &why);
    bool used = json_is_true(json_object_get(err, "used"));
    sender->load->counts.sends_refused++;
    /* The number's first outcome: it may be of a time before this attempt. */
    if (why == WHY_DENIED && !attempt->first) why = WHY_OTHER;
    /* A history takes these for the number's outcome. */
    if (!used && (why == WHY_DENIED || why == WHY_MISMATCH || why == WHY_OTHER)) outcome = OP_INFO;
    if (attempt->kind != ATTEMPT_VOID) load_op_done(sender->load, &attempt->op, outcome, why);
    if (attempt->kind == ATTEMPT_AGAIN || attempt->kind == ATTEMPT_REUSED) return;
    if (used && is_open(sender, attempt->n)) {
        if (why == WHY_REUSED && !message_of(sender, attempt->n)->voided)
            load_trouble(
                sender->load,
                "%s: send number %llu was wrongly rejected as reused with different content",
                history_text(sender->load->history, sender->producer),
                (unsigned long long)attempt->n);
        message_decided(sender, attempt->n);
        /* Refused once, refused for ever: also when it is for no length in particular. */
        if (why == WHY_MISMATCH) (void)say_attempt(sender, ATTEMPT_AGAIN, attempt->n);
        return;
    }
    if (attempt->line != sender->line) return;
    sender->refused = true;
    sender->pause_until_ms = env_now_ms(sender->load->env) + AGAIN_MS;
}

/* The connection was lost: whether it was done is told by a void, or never. */
static bool attempt_held(struct attempt *attempt)
{
    struct sender *sender = attempt->sender;
    struct message *message = message_of(sender, attempt->n);
    sender->load->counts.sends_unknown++;
    if (attempt->kind == ATTEMPT_SEND && is_open(sender, attempt->n) &&
        message->held_count < HELD_MAX) {
        message->held[message->held_count++] = attempt;
        return true;
    }
    if (attempt->kind != ATTEMPT_VOID)
        load_op_done(sender->load, &attempt->op, OP_INFO, WHY_LEADER);
    return false;
}

static void pump(struct sender *sender);

static bool used_long_ago(json_t *err)
{
    const char *t = json_string_value(json_object_get(err, "t"));
    return t != NULL && strcmp(t, "USED") == 0;
}

static void attempt_done(struct ask *ask, json_t *ok, json_t *err)
{
    struct attempt *attempt = CONTAINER_OF(ask, struct attempt, ask);
    struct sender *sender = attempt->sender;
    bool held = false;
    if (attempt->line == sender->line) sender->outstanding--;
    if (ok != NULL || used_long_ago(err))
        attempt_ok(attempt, ok);
    else if (err != NULL)
        attempt_err(attempt, err);
    else
        held = attempt_held(attempt);
    if (!held) free(attempt);
    if (ok != NULL) pump(sender);
}

/* ---- sending ---- */

/* A body names a user, too. */
static void say_mention(struct buf *body, const char *user)
{
    char text[LOAD_NAME_BYTES + 24];
    int bytes = snprintf(text, sizeof(text), ",\"mentions\":[\"%s\"]}", user);
    body->len--;
    buf_put(body, text, (size_t)bytes);
}

static bool say_attempt(struct sender *sender, enum attempt_kind kind, uint64_t n)
{
    struct load *load = sender->load;
    struct attempt *attempt = mem_zero(sizeof(*attempt));
    uint64_t key = load_key(sender->writer, n) | (kind == ATTEMPT_REUSED ? OTHER_CONTENT : 0);
    uint64_t if_head = kind == ATTEMPT_SEND ? message_of(sender, n)->if_head : UNSAID;
    struct buf body = {0};
    *attempt =
        (struct attempt){.ask.done = attempt_done,
                         .sender = sender,
                         .kind = kind,
                         .line = sender->line,
                         .first = message_of(sender, n)->attempts_count == 0,
                         .n = n,
                         .entry = load_expected(key),
                         .op = load_op(load, OP_SEND, sender->log, device_user(sender->device),
                                       device_front(sender->device))};
    attempt->op.send = (struct op_send){.entries = &attempt->entry,
                                        .entries_count = 1,
                                        .producer = sender->producer,
                                        .n = n,
                                        .if_last = if_head};
    load_body(key, &body);
    if (sender->mention != 0 && n % SENDER_MENTIONS == 0) {
        attempt->op.send.mention = sender->mention;
        say_mention(&body, history_text(load->history, sender->mention));
    }
    if (if_head != UNSAID) {
        char text[40];
        int bytes = snprintf(text, sizeof(text), ",\"if_head\":%llu", (unsigned long long)if_head);
        buf_put(&body, text, (size_t)bytes); /* Behind it. */
    }
    buf_u8(&body, 0);
    bool asked =
        kind == ATTEMPT_VOID
            ? device_ask(sender->device, &attempt->ask, "send",
                         "\"c\":\"%s\",\"n\":%llu,\"k\":\"void\"", sender->chat,
                         (unsigned long long)n)
            : device_ask(sender->device, &attempt->ask, "send",
                         "\"c\":\"%s\",\"n\":%llu,\"k\":\"msg\",\"keep_unread\":false,\"b\":%s",
                         sender->chat, (unsigned long long)n, (const char *)body.data);
    buf_free(&body);
    if (!asked) {
        free(attempt);
        return false;
    }
    if (kind != ATTEMPT_VOID) history_invoke(load->history, &attempt->op);
    sender->outstanding++;
    return true;
}

/* The next undecided message of the window again, in order. */
static bool say_next(struct sender *sender)
{
    uint64_t n = sender->next_n;
    struct message *message = message_of(sender, n);
    if (is_open(sender, n)) {
        if (!say_attempt(sender, message->voided ? ATTEMPT_VOID : ATTEMPT_SEND, n)) return false;
        message->attempts_count++;
    }
    sender->next_n++;
    return true;
}

/* One of the last numbers, if it holds its message, with the same content or another. */
static void say_old(struct sender *sender, enum attempt_kind kind, uint64_t age_max)
{
    uint64_t n = sender->last_n - splitmix_below(&sender->chance, age_max);
    if (sender->stored[n % AGAIN_N_MAX] == n) (void)say_attempt(sender, kind, n);
}

static void say_tricks(struct sender *sender)
{
    if (!(sender->flags & SENDER_TRICKS)) return;
    if (sender->last_n > AGAIN_N_MAX && splitmix_below(&sender->chance, SENDS_AGAIN) == 0)
        say_old(sender, ATTEMPT_AGAIN, AGAIN_N_MAX);
    if (sender->last_n > AGAIN_N_MAX && splitmix_below(&sender->chance, SENDS_REUSED) == 0)
        say_old(sender, ATTEMPT_REUSED, REUSED_N_MAX);
    if (splitmix_below(&sender->chance, SENDS_MOVE) == 0) device_move(sender->device);
    if (splitmix_below(&sender->chance, SENDS_LOST) == 0) device_lose(sender->device);
}

static void pump(struct sender *sender)
{
    if (!device_ready(sender->device)) return;
    if (sender->refused) {
        if (sender->outstanding > 0) return; /* First all that was sent is answered. */
        if (env_now_ms(sender->load->env) < sender->pause_until_ms) return;
        sender->refused = false;
        sender->next_n = sender->done_n + 1;
    }
    while (sender->outstanding < SENDER_WINDOW && sender->next_n <= sender->last_n)
        if (!say_next(sender)) return;
    while (sender->owed > 0 && !sender->stopped && sender->outstanding + 2 < SENDER_WINDOW &&
           sender->last_n - sender->done_n < SENDER_WINDOW) {
        sender->owed--;
        *message_of(sender, ++sender->last_n) =
            (struct message){.said_ns = load_now_ns(sender->load), .if_head = sender->if_head};
        sender->if_head = UNSAID;
        if (!say_next(sender)) return;
        say_tricks(sender);
    }
}

static void sender_tick(struct env_timer *timer)
{
    struct sender *sender = CONTAINER_OF(timer, struct sender, tick);
    env_timer_start_us(sender->load->env, &sender->tick, sender->tick_us);
    if (sender->owed < SENDER_WINDOW) sender->owed++;
    pump(sender);
}

static void sender_ready(void *arg)
{
    struct sender *sender = arg;
    bool gives_up = sender->line > 0 && (sender->flags & SENDER_TRICKS) &&
                    splitmix_below(&sender->chance, LOSSES_VOID) == 0;
    sender->line++;
    sender->outstanding = 0;
    sender->refused = false;
    sender->next_n = sender->done_n + 1;
    for (uint64_t n = sender->next_n; n <= sender->last_n && gives_up; n++)
        message_of(sender, n)->voided = true;
    pump(sender);
}

static const struct device_handlers HANDLERS = {.ready = sender_ready};

struct sender *sender_open(struct load *load, const struct sender_config *config)
{
    struct sender *sender = mem_zero(sizeof(*sender));
    char producer[2 * LOAD_NAME_BYTES];
    snprintf(producer, sizeof(producer), "%s/%s", config->user, config->device);
    snprintf(sender->chat, sizeof(sender->chat), "%s", config->chat);
    sender->load = load;
    sender->flags = config->flags;
    sender->log = history_word(load->history, config->chat);
    sender->producer = history_word(load->history, producer);
    if (config->mention != NULL) sender->mention = history_word(load->history, config->mention);
    sender->if_head = UNSAID;
    sender->writer = load_writer(load);
    sender->chance = load_chance(load, "sender", sender->writer);
    sender->tick_us = (uint64_t)(1e6 / config->rate);
    env_timer_init(&sender->tick, sender_tick);
    env_timer_start_us(load->env, &sender->tick,
                       splitmix_below(&sender->chance, sender->tick_us + 1));
    sender->device = device_open(load, config->user, config->device, &HANDLERS, sender);
    return sender;
}

uint64_t sender_said(const struct sender *sender)
{
    return sender->last_n;
}

void sender_stop(struct sender *sender)
{
    sender->stopped = true;
}

bool sender_decided(const struct sender *sender)
{
    return sender->stopped && sender->done_n == sender->last_n;
}

void sender_close(struct sender *sender)
{
    env_timer_stop(sender->load->env, &sender->tick);
    device_close(sender->device);
    for (uint64_t n = sender->done_n + 1; n <= sender->last_n; n++)
        held_end(sender, message_of(sender, n), OP_INFO, 0);
    free(sender);
}
