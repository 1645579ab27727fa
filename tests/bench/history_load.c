/* tests/bench/history_load.c -- the load generator of tests/bench/storage. It talks directly to the
 * log store.
 *
 *     history-load PORT MESSAGES CHATS
 *
 * It writes the channels c/history1, c/history2 and so on. The size of channel k is proportional
 * to 1/k. The first 90% of each channel's messages are dated a year back, as if they had been
 * imported. The same arguments always give the same records. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/chat_codec.h"
#include "chatd/db/db.h"
#include "log/env/env_uv.h"
#include "log/stream/times.h"
#include "raft/client/restored.h"

enum {
    TASKS = 64,
    MEMBERS = 8,      /* Members per channel, named user0, user1 and so on. */
    BATCH = 50,       /* Messages in one transaction. They have the same sender and time. */
    WORDS = 50000,    /* The size of the vocabulary. */
    REACTION_IN = 20, /* One in this many messages gets a reaction. */
    EDIT_IN = 50,     /* One in this many messages is edited. */
    DEADLINE_MS = 120000,
};
static const uint64_t YEAR_MS = 365ULL * 24 * 3600 * 1000;

static struct load {
    struct scheduler scheduler;
    uint64_t messages, chats;
    uint64_t next;   /* Chats started so far. */
    double harmonic; /* The sum of 1/k over all chats. */
    unsigned running;
} load;

/* Return the next random number (SplitMix64). */
static uint64_t draw(uint64_t *state)
{
    uint64_t z = *state += 0x9e3779b97f4a7c15;
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
    z = (z ^ z >> 27) * 0x94d049bb133111eb;
    return z ^ z >> 31;
}

static double draw_fraction(uint64_t *state)
{
    return (double)(draw(state) >> 11) / (double)(1ULL << 53);
}

/* Return a random k from 1 to `max`, with probability roughly proportional to 1/k (Zipf's law). */
static uint64_t draw_zipf(uint64_t *state, uint64_t max)
{
    return (uint64_t)exp(draw_fraction(state) * log((double)max + 1));
}

static void require(int err, const char *what)
{
    if (err == 0) return;
    fprintf(stderr, "history-load: cannot %s: %s\n", what, err_text(err));
    exit(1);
}

static struct slice chat_name(struct task *task, uint64_t chat)
{
    return task_format(task, GROUP_STREAM "history%llu", (unsigned long long)chat);
}

static uint64_t chat_messages(uint64_t chat)
{
    return (uint64_t)ceil((double)load.messages / load.harmonic / (double)chat);
}

/* Generate a message body. Most have a few words, and some have about 40. Common words are short,
 * as in a natural language. */
static struct slice draw_body(struct task *task, uint64_t *random)
{
    char text[512] = "{\"text\":\"";
    size_t len = strlen(text);
    for (uint64_t words = 2 + draw_zipf(random, 40); words > 0; words--) {
        for (uint64_t word = draw_zipf(random, WORDS); word > 0; word /= 70) {
            text[len++] = "bdfgklmnprstvz"[word % 14];
            text[len++] = "aeiou"[word / 14 % 5];
        }
        text[len++] = words > 1 ? ' ' : '"';
    }
    text[len++] = '}';
    return task_copy(task, (struct slice){text, len});
}

static void create_chat(struct task *task, struct slice chat)
{
    struct db_txn *txn = db_txn(task, chat);
    db_set(txn, slice_str(CHAT_KIND), slice_str(KIND_GROUP));
    db_set(txn, slice_str(CHAT_TITLE), chat);
    for (unsigned i = 0; i < MEMBERS; i++)
        db_put(txn, (struct txn_set){.key = task_format(task, CHAT_MEMBER "user%u", i),
                                     .value = slice_str(role_name(ROLE_MEMBER)),
                                     .flags = TXN_SET_STAMP});
    require(db_commit(txn), "create a chat");
}

struct writer {
    struct slice chat;
    uint64_t random, numbers[MEMBERS];
    seq_t last;
    seq_t previous[BATCH]; /* The sequence numbers of the previous transaction's messages, or 0. */
};

/* Add `count` messages, and some reactions and edits. These refer to the previous transaction's
 * messages, because a record cannot depend on a record in the same transaction. */
static void add_messages(struct db_txn *txn, struct writer *writer, uint64_t count)
{
    uint64_t *random = &writer->random;
    for (uint64_t i = 0; i < count; i++) {
        struct txn_record change = {.flags = RECORD_DEPENDENT, .ref = writer->previous[i]};
        db_append(txn, (struct txn_record){.kind = EVENT_MSG,
                                           .flags = RECORD_COUNTED,
                                           .payload = draw_body(txn->task, random)});
        writer->previous[i] = writer->last + txn->txn.records_count;
        if (change.ref != 0 && draw(random) % REACTION_IN == 0) {
            change.kind = EVENT_REACT;
            change.payload = slice_str("{\"e\":\"\u2764\",\"on\":true}");
            db_append(txn, change);
        }
        if (change.ref != 0 && draw(random) % EDIT_IN == 0) {
            change.kind = EVENT_EDIT;
            change.payload = draw_body(txn->task, random);
            db_append(txn, change);
        }
    }
}

static void write_messages(struct task *task, struct writer *writer, uint64_t count)
{
    for (const struct task_block *mark = task_mark(task); count > 0; task_free_since(task, mark)) {
        uint64_t batch = count < BATCH ? count : BATCH;
        unsigned user = (unsigned)(draw(&writer->random) % MEMBERS);
        struct db_txn *txn = db_txn(task, writer->chat);
        txn->txn.producer = task_format(task, "user%u/a1b2c3d4e5f6", user);
        txn->txn.n = ++writer->numbers[user];
        add_messages(txn, writer, batch);
        db_advance(txn, (struct txn_advance){.key = task_format(task, CHAT_READ "user%u", user),
                                             .flags = TXN_ADVANCE_WRITTEN});
        require(db_commit(txn), "write messages");
        writer->last = txn->outcome.last;
        count -= batch;
    }
}

static void fill_chat(struct task *task, uint64_t chat)
{
    struct writer writer = {.chat = chat_name(task, chat), .random = chat};
    uint64_t count = chat_messages(chat);
    create_chat(task, writer.chat);
    write_messages(task, &writer, count - count / 10);

    struct buf *times = task_buf(task);
    struct db_txn *txn = db_txn(task, writer.chat);
    keep_time_put(times, &(struct keep_time){0},
                  (struct keep_time){writer.last, (uint64_t)env_wall_ms(task->env) - YEAR_MS});
    db_set(txn, slice_str(KEEP_TIMES), buf_bytes(times));
    require(db_commit(txn), "date the old messages");
    write_messages(task, &writer, count / 10);
}

struct skip {
    struct client_changed changed;
    struct client_txn txn;
    struct task *task;
};

static void partition_read(struct client_changed *changed, int err)
{
    task_wake(CONTAINER_OF(changed, struct skip, changed)->task, err);
}

static void feed_skipped(struct client_txn *txn, int err, const struct outcome *outcome,
                         uint32_t after_ms)
{
    (void)after_ms;
    task_wake(CONTAINER_OF(txn, struct skip, txn)->task, err != 0 ? err : outcome->status);
}

/* Advance the front-ends' feeds past the generated history, which a real cluster would have
 * processed long ago. */
static void skip_feeds(struct task *task)
{
    static const char *const FEEDS[] = {LISTS_FEED, PUSH_FEED};
    for (part_t part = 0; part < client_partitions(task->client); part++) {
        struct skip skip = {.changed = {.part = part, .limit_count = 1, .done = partition_read},
                            .txn.done = feed_skipped,
                            .task = task};
        client_changed(task->client, &skip.changed);
        require(task_wait(task), "read a partition's position");
        for (size_t i = 0; i < ARRAY_COUNT(FEEDS); i++) {
            client_feed_skip(task->client, slice_str(FEEDS[i]), &skip.changed, &skip.txn);
            require(task_wait(task), "advance a feed");
        }
        buf_free(&skip.changed.streams);
    }
}

static void run(struct task *task, void *arg)
{
    (void)arg;
    task->deadline_ms = DEADLINE_MS;
    for (const struct task_block *mark = task_mark(task); load.next < load.chats;) {
        fill_chat(task, ++load.next);
        task_free_since(task, mark);
    }
    if (--load.running > 0) return;
    skip_feeds(task);
    exit(0);
}

int main(int argc, char **argv)
{
    struct env_address node = {.host = "127.0.0.1"};
    struct env_uv *uv;
    CHECK(argc == 4);
    node.port = (uint16_t)strtoul(argv[1], NULL, 10);
    load.messages = strtoull(argv[2], NULL, 10);
    load.chats = strtoull(argv[3], NULL, 10);
    for (uint64_t chat = 1; chat <= load.chats; chat++)
        load.harmonic += 1.0 / (double)chat;

    CHECK(env_uv_create(NULL, &uv) == 0);
    load.scheduler = (struct scheduler){.env = env_uv_env(uv), .stacks_max = TASKS};
    struct client_config config = {&node, 1};
    CHECK(client_create(load.scheduler.env, &config, &load.scheduler.client) == 0);
    load.running = TASKS;
    for (unsigned i = 0; i < TASKS; i++)
        task_start(task_create(&load.scheduler), run, NULL);
    env_uv_run(uv);
    return 1;
}
