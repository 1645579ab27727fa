/* admin/bench/search.c -- parley bench search: measure how fast messages are indexed and found.
 *
 * Chats are written directly to the log store, BATCH messages per transaction, while the indexer
 * runs. Word frequencies are skewed, as in a natural language. The searching user is a member of
 * half of the chats (at most 2,000), spread evenly among the others. Once that user's newest chats
 * are indexed, the user runs searches one at a time, and fetches the first page of results for
 * each. */
#include <stdlib.h>

#include "admin/bench/bench.h"
#include "chatd/db/chat_codec.h"
#include "chatd/proto/out.h"

enum {
    BATCH = 100,       /* Messages per transaction. */
    JOINED_MAX = 2000, /* The most chats that the searching user belongs to. */
    WORDS = 50000,     /* The vocabulary size. */
    WORDS_EACH = 10,   /* Words per message. */
    /* This many chats end with a marker word, which shows when indexing has finished. It is also
     * the size of a page of results. */
    MARKED = 25,
    PAGES = 200, /* Searches of each kind. */
    FILL_MS = 3600 * 1000,
    JOIN_MS = 30 * 1000,
    STALL_MS = 30 * 1000,
    /* The lowest expected indexing rate, in messages. SQLite is more than ten times as fast. */
    INDEXED_PER_MS_MIN = 2,
    /* The pause between searches that check whether indexing has finished. */
    PAUSE_MS = 100,
    /* After each search, sleep for REST_FACTOR * its duration, to stay within the server's limit on
     * CPU time per user. */
    REST_FACTOR = 5,
    REQUEST_FIND = 2,
};

/* Kinds of searches. */
enum kind { COMMON, RARE, BOTH, BEGINS, KINDS };
static const char *const KIND_NAMES[KINDS] = {"common", "rare", "two words", "beginning"};

struct search {
    struct bench bench;
    struct crowd_user user;
    const char *member; /* The id of the searching user. */
    uint64_t random;
    uint64_t batches; /* Batches per chat. */
    /* `next` numbers the next transaction, as chat * (1 + batches) + part. Part 0 creates the chat,
     * and each other part appends a batch. */
    uint64_t chats_count, next;
    /* The searching user is in `joined_count` chats: the last chat, and every `stride`-th chat
     * before it. */
    uint64_t joined_count, stride;
    unsigned open_count;

    unsigned hits;
    struct latency times[KINDS];
};

/* A transaction in flight. */
struct write {
    struct client_txn txn;
    struct search *search;
};

/* ---- words ---- */

static uint64_t draw(struct search *search)
{
    search->random ^= search->random << 13;
    search->random ^= search->random >> 7;
    search->random ^= search->random << 17;
    return search->random;
}

static void word_put(struct buf *out, uint64_t word)
{
    for (unsigned i = 0; i < 2 || word > 0; i++, word /= 70) {
        buf_u8(out, (uint8_t) "bdfgklmnprstvz"[word % 14]);
        buf_u8(out, (uint8_t) "aeiou"[word / 14 % 5]);
    }
}

/* Pick a random word. A few words are common, and most are rare. */
static uint64_t word_draw(struct search *search)
{
    double part = (double)(draw(search) >> 11) / (double)(1ULL << 53);
    return (uint64_t)(part * part * part * part * WORDS);
}

/* ---- chats ---- */

static struct slice chat_of(const struct search *search, uint64_t chat, char out[CHAT_BYTES_MAX])
{
    int len = snprintf(out, CHAT_BYTES_MAX, GROUP_STREAM "search%u-%llu", search->bench.crowd.run,
                       (unsigned long long)chat);
    return (struct slice){out, (size_t)len};
}

static bool is_joined(const struct search *search, uint64_t chat)
{
    uint64_t after = search->chats_count - 1 - chat;
    return after % search->stride == 0 && after / search->stride < search->joined_count;
}

static void write_more(struct search *search);

static void written(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct write *write = CONTAINER_OF(txn, struct write, txn);
    struct search *search = write->search;
    (void)after_ms;
    if (err != 0 || outcome->status != 0) search->bench.crowd.errors++;
    free(write);
    search->open_count--;
    write_more(search);
}

static void txn_send(struct search *search, const struct txn *txn)
{
    struct write *write = mem_zero(sizeof(*write));
    write->search = search;
    write->txn = (struct client_txn){.txn = txn, .deadline_ms = 60000, .done = written};
    search->open_count++;
    client_txn(search->bench.client, &write->txn);
}

/* Create a chat. If the searching user is a member, also add the chat to their chat list. */
static void chat_begin(struct search *search, uint64_t chat)
{
    char name[CHAT_BYTES_MAX], key[CHAT_KEY_BYTES], listed[CHAT_KEY_BYTES], list[USER_STREAM_BYTES];
    uint8_t value[LISTING_BYTES];
    struct slice user = slice_str(search->member), stream = chat_of(search, chat, name);
    struct txn_record record = {.kind = EVENT_JOIN, .payload = slice_str("{\"users\":[]}")};
    struct txn_set sets[] = {{.key = slice_str(CHAT_KIND), .value = slice_str(KIND_GROUP)},
                             {.key = KEY_IN(key, CHAT_MEMBER, user),
                              .value = slice_str(role_name(ROLE_MEMBER)),
                              .flags = TXN_SET_STAMP}};
    struct txn txn = {.stream = stream,
                      .producer = slice_str("writer/bench"),
                      .n = 1,
                      .sets = sets,
                      .sets_count = is_joined(search, chat) ? 2 : 1,
                      .records = &record,
                      .records_count = 1};
    txn_send(search, &txn);
    if (!is_joined(search, chat)) return;
    struct txn_set entry = {.key = KEY_IN(listed, USER_CHAT, stream),
                            .value = listing_encode((struct listing){true, 1}, value)};
    struct txn other = {.stream = user_stream(list, user), .sets = &entry, .sets_count = 1};
    txn_send(search, &other);
}

static void chat_append_batch(struct search *search, uint64_t chat, uint64_t part)
{
    char name[CHAT_BYTES_MAX];
    struct txn_record records[BATCH];
    struct buf texts[BATCH] = {{0}};
    bool marked = part == search->batches && is_joined(search, chat) &&
                  (search->chats_count - 1 - chat) / search->stride < MARKED;
    for (unsigned i = 0; i < BATCH; i++) {
        buf_put(&texts[i], "{\"text\":\"", 9);
        for (unsigned k = 0; k < WORDS_EACH; k++) {
            word_put(&texts[i], word_draw(search));
            buf_u8(&texts[i], ' ');
        }
        if (marked && i + 1 == BATCH) buf_put(&texts[i], "qqlast", 6);
        buf_put(&texts[i], "\"}", 2);
        records[i] = (struct txn_record){
            .kind = EVENT_MSG, .flags = RECORD_COUNTED, .payload = buf_bytes(&texts[i])};
    }
    struct txn txn = {.stream = chat_of(search, chat, name),
                      .producer = slice_str("writer/bench"),
                      .n = 1 + part,
                      .records = records,
                      .records_count = BATCH};
    txn_send(search, &txn);
    for (unsigned i = 0; i < BATCH; i++)
        buf_free(&texts[i]);
}

static void write_more(struct search *search)
{
    const uint64_t parts = 1 + search->batches;
    while (search->open_count < search->bench.options.inflight &&
           search->next < search->chats_count * parts) {
        uint64_t chat = search->next / parts, part = search->next % parts;
        search->next++;
        if (part == 0)
            chat_begin(search, chat);
        else
            chat_append_batch(search, chat, part);
    }
    search->bench.done = search->open_count == 0;
}

/* ---- searches ---- */

static void on_line(struct crowd_user *user, struct slice line)
{
    struct search *search = CONTAINER_OF(user->crowd, struct search, bench.crowd);
    json_t *tree = json_loadb(line.data, line.len, 0, NULL), *ok = json_object_get(tree, "ok");
    if (json_object_get(tree, "i") != NULL) {
        if (ok == NULL) search->bench.crowd.errors++;
        search->hits = (unsigned)json_array_size(json_object_get(ok, "hits"));
        search->bench.done = true;
    }
    json_decref(tree);
}

static void lost(struct crowd_user *user, int err, int code)
{
    CONTAINER_OF(user->crowd, struct search, bench.crowd)->bench.done =
        true; /* No response will arrive. */
    crowd_report_lost(user, err, code);
}

/* Run a search and return its duration in microseconds. */
static uint64_t find(struct search *search, struct slice query)
{
    struct buf out = {0};
    uint64_t begin_us = bench_now_us(&search->bench);
    crowd_ask(&out, REQUEST_FIND, "find");
    out_key_string(&out, "q", query);
    out_key_uint(&out, "limit", MARKED);
    crowd_send(&search->user, &out);
    if (!bench_wait(&search->bench, JOIN_MS)) search->bench.crowd.errors++;
    return bench_now_us(&search->bench) - begin_us;
}

static void page(struct search *search, enum kind kind)
{
    struct buf query = {0};
    word_put(&query, kind == RARE ? WORDS - 1 - draw(search) % 1000 : draw(search) % 20);
    if (kind == BOTH) {
        buf_u8(&query, ' ');
        word_put(&query, draw(search) % 20);
    }
    if (kind == BEGINS) buf_u8(&query, '*');
    uint64_t took_us = find(search, buf_bytes(&query));
    latency_add(&search->times[kind], took_us);
    cli_sleep(search->bench.cli->link, REST_FACTOR * took_us / 1000);
    buf_free(&query);
}

/* ---- the command ---- */

/* Create all chats and their messages. Returns the number of messages. */
static uint64_t write_chats(struct search *search, const char *member)
{
    struct bench *bench = &search->bench;
    search->member = member;
    search->batches = bench->options.per_chat / BATCH;
    uint64_t each = search->batches * BATCH;
    uint64_t chats = search->chats_count = (bench->options.records + each - 1) / each;
    search->joined_count = (chats + 1) / 2 < JOINED_MAX ? (chats + 1) / 2 : JOINED_MAX;
    search->stride = chats / search->joined_count;
    search->random = env_random(bench->env) | 1;
    write_more(search);
    if (!bench_wait(bench, FILL_MS)) bench->crowd.errors++;
    return chats * each;
}

static int fill(struct bench *bench)
{
    bench->crowd.run = (unsigned)env_random(bench->env);
    (void)write_chats(CONTAINER_OF(bench, struct search, bench), bench->options.fill_for);
    return bench->crowd.errors == 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "a write failed");
}

/* Wait until a search finds all marker words, or a request fails. Returns false if the wait for the
 * next marker times out. The timeout grows with `messages`, because the indexer may process all
 * other messages first. */
static bool wait_for_index(struct search *search, uint64_t messages)
{
    struct bench *bench = &search->bench;
    uint64_t progress_ms = env_now_ms(bench->env);
    unsigned found = 0;
    while (bench->crowd.errors == 0 && found < search->joined_count && found < MARKED) {
        if (env_now_ms(bench->env) - progress_ms > STALL_MS + messages / INDEXED_PER_MS_MIN)
            return false;
        (void)find(search, slice_str("qqlast"));
        if (search->hits > found) {
            found = search->hits;
            progress_ms = env_now_ms(bench->env);
        }
        cli_sleep(bench->cli->link, PAUSE_MS);
    }
    return true;
}

static int measure(struct bench *bench)
{
    struct search *search = CONTAINER_OF(bench, struct search, bench);
    crowd_join(&bench->crowd, &search->user, 0);
    if (!bench_wait(bench, JOIN_MS) || bench->crowd.errors > 0)
        return cli_fail(EXIT_FAILED, "the searching user could not log in");
    bench_start(bench);
    uint64_t messages = write_chats(search, search->user.name);
    double fill_s = (double)(bench_now_us(bench) - bench->begin_us) / 1e6;
    if (!wait_for_index(search, messages))
        return cli_fail(EXIT_FAILED, "indexing has stalled; check `parley status` and chatd's log");
    double found_s = bench_stop(bench);
    for (unsigned i = 0; i < KINDS * PAGES && bench->crowd.errors == 0; i++)
        page(search, (enum kind)(i % KINDS));

    struct result result = {
        .what =
            BENCH_TEXT(bench, "search: %" PRIu64 " messages, written in %.1f s, found after %.1f s",
                       messages, fill_s, found_s),
        .rate_per_s = (double)messages / found_s,
        .done = messages,
        .errors = bench->crowd.errors,
        .verified = messages};
    for (unsigned i = 0; i < KINDS; i++)
        result.latencies[i] = (struct latency_named){KIND_NAMES[i], &search->times[i]};
    result_print(&result, &bench->cpu);
    return bench->crowd.errors == 0 ? EXIT_FINE
                                    : cli_fail(EXIT_FAILED, "a write or a search failed");
}

static int run(struct cli *cli)
{
    const char *user = ((const struct bench_options *)cli->options)->fill_for;
    if (user[0] == '\0')
        return bench_main(cli, (struct benchmark){sizeof(struct search), measure, on_line, lost});
    if (!id_valid(slice_str(user)))
        return cli_fail(EXIT_USAGE, "--fill-for %s: expected a user id", user);
    return bench_main(cli, (struct benchmark){.bytes = sizeof(struct search), .run = fill});
}

static const struct command_option OPTIONS[] = {
    {"records", "N", "Write N messages",
     OPTION_NUMBER(bench_options, records, 1, 10000000000, "records", 1000000)},
    {"per-chat", "N", "Put N messages in each chat, rounded down to hundreds",
     OPTION_NUMBER(bench_options, per_chat, BATCH, 1000000, "messages", 1000)},
    {"fill-for", "USER", "Only write the messages, for USER to search later",
     OPTION_NONEMPTY(bench_options, fill_for)},
    {"inflight", "K", "Keep K transactions of 100 messages in flight", BENCH_INFLIGHT(64)},
    {0},
};

const struct command COMMAND_BENCH_SEARCH = {
    .name = "bench search",
    .summary = "Measure how fast messages are indexed and found",
    .example = "parley bench search --dir data --records 100000",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(bench_options, OPTIONS),
    .run = run,
};
