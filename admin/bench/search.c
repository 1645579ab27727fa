/* admin/bench/search.c -- parley bench search: how fast messages are found, and by whom soon.
 *
 * Chats of MESSAGES messages are written to the log store at once, a thousand lines a transaction
 * or so. One user is in every second of them, 2,000 at most. Words are as unlike in how common they
 * are as those of a language. The index follows meanwhile; once it has the last message, the user
 * asks for first pages, one after the other. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "admin/bench/load_clients.h"
#include "admin/bench/measure.h"
#include "chatd/db/chat_codec.h"
#include "chatd/proto/out.h"

enum {
    RECORDS_DEFAULT = 1000000,
    INFLIGHT_DEFAULT = 64,
    MESSAGES = 1000, /* Of a chat. */
    BATCH = 100,     /* In one transaction. */
    MINE_MAX = 2000, /* Chats of the user. */
    WORDS = 50000,   /* There are, */
    WORDS_EACH = 10, /* and in a message. */
    MARKED = 25,     /* Chats whose last message is awaited: one page. */
    PAGES = 200,     /* Of each kind. */
    FILL_MS = 3600 * 1000,
    JOIN_MS = 30 * 1000,
    PAUSE_MS = 100, /* A user may search 100 times a second. */
    REQUEST_FIND = 2,
};

/* Kinds of searches. */
enum kind { COMMON, RARE, BOTH, BEGINS, KINDS };
static const char *const KIND_NAMES[KINDS] = {"common", "rare", "two words", "beginning"};

struct bench {
    struct crowd crowd;
    struct crowd_user user;
    struct cli *cli;
    struct cli_link link;
    uint64_t random;
    uint64_t chats_count, next; /* The next transaction: chat * (1 + MESSAGES / BATCH) + part. */
    uint64_t mine_count;
    unsigned open_count;
    bool done;
    unsigned hits;
};

/* A transaction under way. */
struct write {
    struct client_txn txn;
    struct bench *bench;
};

/* ---- words ---- */

static uint64_t draw(struct bench *bench)
{
    bench->random ^= bench->random << 13;
    bench->random ^= bench->random >> 7;
    bench->random ^= bench->random << 17;
    return bench->random;
}

static void word_put(struct buf *out, uint64_t word)
{
    for (unsigned i = 0; i < 2 || word > 0; i++, word /= 70) {
        buf_u8(out, (uint8_t) "bdfgklmnprstvz"[word % 14]);
        buf_u8(out, (uint8_t) "aeiou"[word / 14 % 5]);
    }
}

/* Few words are common, most are rare. */
static uint64_t word_draw(struct bench *bench)
{
    double part = (double)(draw(bench) >> 11) / (double)(1ULL << 53);
    return (uint64_t)(part * part * part * part * WORDS);
}

/* ---- chats ---- */

static struct slice chat_of(const struct bench *bench, uint64_t chat, char out[CHAT_BYTES_MAX])
{
    int len = snprintf(out, CHAT_BYTES_MAX, GROUP_STREAM "search%u-%llu", bench->crowd.run,
                       (unsigned long long)chat);
    return (struct slice){out, (size_t)len};
}

static bool is_mine(const struct bench *bench, uint64_t chat)
{
    return chat % 2 == 0 && chat / 2 < bench->mine_count;
}

static void write_more(struct bench *bench);

static void written(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct write *write = CONTAINER_OF(txn, struct write, txn);
    struct bench *bench = write->bench;
    (void)after_ms;
    if (err != 0 || outcome->status != 0) bench->crowd.errors++;
    free(write);
    bench->open_count--;
    write_more(bench);
}

static void txn_send(struct bench *bench, const struct txn *txn)
{
    struct write *write = mem_zero(sizeof(*write));
    write->bench = bench;
    write->txn = (struct client_txn){.txn = txn, .deadline_ms = 60000, .done = written};
    bench->open_count++;
    client_txn(bench->link.client, &write->txn);
}

/* It begins with its members; the user's list has it. */
static void chat_begin(struct bench *bench, uint64_t chat)
{
    char name[CHAT_BYTES_MAX], key[CHAT_KEY_BYTES], listed[CHAT_KEY_BYTES], list[USER_STREAM_BYTES];
    uint8_t value[LISTING_BYTES];
    struct slice user = slice_str(bench->user.name), stream = chat_of(bench, chat, name);
    struct txn_record record = {.kind = EVENT_JOIN, .payload = slice_str("{\"users\":[]}")};
    struct txn_set sets[] = {{.key = slice_str(CHAT_KIND), .value = slice_str(KIND_GROUP)},
                             {.key = KEY_IN(key, CHAT_MEMBER, user),
                              .value = slice_str(role_name(ROLE_MEMBER)),
                              .flags = TXN_SET_STAMP}};
    struct txn txn = {.stream = stream,
                      .producer = slice_str("writer/bench"),
                      .n = 1,
                      .sets = sets,
                      .sets_count = is_mine(bench, chat) ? 2 : 1,
                      .records = &record,
                      .records_count = 1};
    txn_send(bench, &txn);
    if (!is_mine(bench, chat)) return;
    struct txn_set entry = {.key = KEY_IN(listed, USER_CHAT, stream),
                            .value = listing_encode((struct listing){true, 1}, value)};
    struct txn other = {.stream = user_stream(list, user), .sets = &entry, .sets_count = 1};
    txn_send(bench, &other);
}

static void chat_go_on(struct bench *bench, uint64_t chat, uint64_t part)
{
    char name[CHAT_BYTES_MAX];
    struct txn_record records[BATCH];
    struct buf texts[BATCH] = {{0}};
    bool marked =
        part == MESSAGES / BATCH && is_mine(bench, chat) && chat / 2 + MARKED >= bench->mine_count;
    for (unsigned i = 0; i < BATCH; i++) {
        buf_put(&texts[i], "{\"text\":\"", 9);
        for (unsigned k = 0; k < WORDS_EACH; k++) {
            word_put(&texts[i], word_draw(bench));
            buf_u8(&texts[i], ' ');
        }
        if (marked && i + 1 == BATCH) buf_put(&texts[i], "qqlast", 6);
        buf_put(&texts[i], "\"}", 2);
        records[i] = (struct txn_record){
            .kind = EVENT_MSG, .flags = RECORD_COUNTED, .payload = buf_bytes(&texts[i])};
    }
    struct txn txn = {.stream = chat_of(bench, chat, name),
                      .producer = slice_str("writer/bench"),
                      .n = 1 + part,
                      .records = records,
                      .records_count = BATCH};
    txn_send(bench, &txn);
    for (unsigned i = 0; i < BATCH; i++)
        buf_free(&texts[i]);
}

static void write_more(struct bench *bench)
{
    const uint64_t parts = 1 + MESSAGES / BATCH;
    while (bench->open_count < bench->cli->inflight && bench->next < bench->chats_count * parts) {
        uint64_t chat = bench->next / parts, part = bench->next % parts;
        bench->next++;
        if (part == 0)
            chat_begin(bench, chat);
        else
            chat_go_on(bench, chat, part);
    }
    bench->done = bench->open_count == 0;
}

/* ---- searches ---- */

static void told(struct crowd_user *user, struct slice line)
{
    struct bench *bench = CONTAINER_OF(user->crowd, struct bench, crowd);
    json_t *tree = json_loadb(line.data, line.len, 0, NULL), *ok = json_object_get(tree, "ok");
    if (json_object_get(tree, "i") != NULL) {
        if (ok == NULL) bench->crowd.errors++;
        bench->hits = (unsigned)json_array_size(json_object_get(ok, "hits"));
        bench->done = true;
    }
    json_decref(tree);
}

static void lost(struct crowd_user *user, int err, int code)
{
    CONTAINER_OF(user->crowd, struct bench, crowd)->done = true; /* No answer comes any more. */
    user->crowd->errors++;
    (void)cli_fail(EXIT_FAILED, "%s was closed: %s %d", user->name, err_text(err), code);
}

/* How long it took, in us. */
static uint64_t find(struct bench *bench, struct slice query)
{
    struct buf out = {0};
    uint64_t begin_us = env_now_us(bench->link.env);
    crowd_ask(&out, REQUEST_FIND, "find");
    out_key_string(&out, "q", query);
    out_key_uint(&out, "limit", MARKED);
    bench->done = false;
    crowd_send(&bench->user, &out);
    if (!cli_run(&bench->link, &bench->done, JOIN_MS)) bench->crowd.errors++;
    return env_now_us(bench->link.env) - begin_us;
}

static void page(struct bench *bench, enum kind kind, struct latency *latency)
{
    struct buf query = {0};
    word_put(&query, kind == RARE ? WORDS - 1 - draw(bench) % 1000 : draw(bench) % 20);
    if (kind == BOTH) {
        buf_u8(&query, ' ');
        word_put(&query, draw(bench) % 20);
    }
    if (kind == BEGINS) buf_u8(&query, '*');
    latency_add(latency, find(bench, buf_bytes(&query)));
    buf_free(&query);
}

/* ---- the command ---- */

static int run(struct bench *bench)
{
    struct latency *times = mem_zero(KINDS * sizeof(times[0]));
    struct latency_named others[KINDS - 1];
    struct cpu cpu;
    char what[128];
    crowd_join(&bench->crowd, &bench->user, 0);
    if (!cli_run(&bench->link, &bench->done, JOIN_MS) || bench->crowd.errors > 0) {
        free(times);
        return cli_fail(EXIT_FAILED, "the user who searches could not log in");
    }
    cpu_begin(bench->cli, &cpu);
    uint64_t begin_us = env_now_us(bench->link.env);
    bench->done = false;
    write_more(bench);
    if (!cli_run(&bench->link, &bench->done, FILL_MS)) bench->crowd.errors++;
    double fill_s = (double)(env_now_us(bench->link.env) - begin_us) / 1e6;
    while (bench->crowd.errors == 0 && bench->hits < (unsigned)bench->mine_count &&
           bench->hits < MARKED) {
        const bool never = false;
        (void)find(bench, slice_str("qqlast"));
        (void)cli_run(&bench->link, &never, PAUSE_MS);
    }
    double found_s = (double)(env_now_us(bench->link.env) - begin_us) / 1e6;
    cpu_end(&cpu);
    for (unsigned i = 0; i < KINDS * PAGES && bench->crowd.errors == 0; i++)
        page(bench, (enum kind)(i % KINDS), &times[i % KINDS]);
    for (unsigned i = 1; i < KINDS; i++)
        others[i - 1] = (struct latency_named){KIND_NAMES[i], &times[i]};
    uint64_t messages = bench->chats_count * MESSAGES;
    snprintf(what, sizeof(what), "search: %llu messages, written in %.1f s, found after %.1f s",
             (unsigned long long)messages, fill_s, found_s);
    struct result result = {.what = what,
                            .rate_per_s = (double)messages / found_s,
                            .latency = {KIND_NAMES[COMMON], &times[COMMON]},
                            .others = others,
                            .others_count = KINDS - 1,
                            .done = messages,
                            .errors = bench->crowd.errors,
                            .verified = messages};
    result_print(bench->cli, &result, &cpu);
    free(times);
    return bench->crowd.errors == 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "something went wrong");
}

int command_bench_search(struct cli *cli)
{
    if (cli->records == 0) cli->records = RECORDS_DEFAULT;
    if (cli->inflight == 0) cli->inflight = INFLIGHT_DEFAULT;
    struct bench *bench = mem_zero(sizeof(*bench));
    bench->cli = cli;
    bench->chats_count = (cli->records + MESSAGES - 1) / MESSAGES;
    bench->mine_count =
        (bench->chats_count + 1) / 2 < MINE_MAX ? (bench->chats_count + 1) / 2 : MINE_MAX;
    bench->crowd.told = told;
    bench->crowd.lost = lost;
    int rv = crowd_open(&bench->crowd, cli);
    if (rv == 0) rv = cli_open(cli, &bench->link, true);
    if (rv == 0) {
        crowd_begin(&bench->crowd, &bench->link);
        bench->random = env_random(bench->link.env) | 1;
        rv = run(bench);
        bench->crowd.closing = true;
        cli_close(&bench->link);
    }
    crowd_close(&bench->crowd);
    free(bench);
    return rv;
}
