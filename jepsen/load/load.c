/* jepsen/load/load.c -- see load.h. */
#include "jepsen/load/load.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/pack.h"

enum { TEXT_WORDS_MAX = 40 };

struct load *load_create(const struct load_config *config)
{
    struct load *load = mem_zero(sizeof(*load));
    CHECK(config->fronts_count <= LOAD_FRONTS_MAX);
    load->env = config->env;
    load->client = config->client;
    load->history = config->history;
    load->fronts_count = config->fronts_count;
    for (unsigned i = 0; i < config->fronts_count; i++) {
        load->fronts[i] = config->fronts[i];
        load->front_names[i] = history_word(load->history, config->front_names[i]);
    }
    load->secret = mem_string(slice_str(config->secret));
    load->seed = config->seed;
    load->rate = config->rate;
    load->patience = config->patience;
    load->begin_us = env_now_us(load->env);
    snprintf(load->tag, sizeof(load->tag), "j%08x", (unsigned)env_random(load->env));
    return load;
}

void load_destroy(struct load *load)
{
    CHECK(load->devices_open == 0);
    free(load->secret);
    free(load);
}

int64_t load_now_ns(const struct load *load)
{
    return (int64_t)(env_now_us(load->env) - load->begin_us) * 1000;
}

struct splitmix load_chance(const struct load *load, const char *what, uint64_t number)
{
    return splitmix_stream(load->seed, 'L', hash64_seed(slice_str(what), number));
}

uint32_t load_writer(struct load *load)
{
    return ++load->writers;
}

/* ---- what is said ---- */

static uint32_t entry_hash(uint64_t key, struct slice text)
{
    uint32_t hash = (uint32_t)hash64_seed(text, key);
    return hash == 0 ? 1 : hash;
}

/* The text of a key, as it is and as JSON writes it: short and long ones, with all that a careless
 * server would spoil. */
static void text_of(uint64_t key, struct buf *plain, struct buf *json)
{
    static const char *const WORDS[][2] = {
        {"hello", "hello"},
        {" ", " "},
        {"\n", "\\n"},
        {"\"", "\\\""},
        {"\\", "\\\\"},
        {"\xc3\xa9", "\\u00e9"},
        {"\xe2\x82\xac", "\xe2\x82\xac"},
        {"\xf0\x9f\x98\x80", "\\ud83d\\ude00"},
        {"see you at the station", "see you at the station"},
    };
    struct splitmix chance = splitmix_stream(key, 'T', 0);
    uint64_t count = 1 + splitmix_below(&chance, 1 + splitmix_below(&chance, TEXT_WORDS_MAX));
    for (uint64_t i = 0; i < count; i++) {
        const char *const *word = WORDS[splitmix_below(&chance, ARRAY_COUNT(WORDS))];
        if (plain != NULL) buf_put(plain, word[0], strlen(word[0]));
        if (json != NULL) buf_put(json, word[1], strlen(word[1]));
    }
}

void load_body(uint64_t key, struct buf *out)
{
    char head[64];
    int bytes = snprintf(head, sizeof(head), "{\"key\":%llu,\"text\":\"", (unsigned long long)key);
    buf_put(out, head, (size_t)bytes);
    text_of(key, NULL, out);
    buf_put(out, "\"}", 2);
}

struct entry load_entry(json_t *body)
{
    json_t *key = json_object_get(body, "key"), *text = json_object_get(body, "text");
    struct entry entry = {.key = (uint64_t)json_integer_value(key)};
    if (entry.key != 0 && json_is_string(text)) {
        entry.hash = entry_hash(entry.key,
                                (struct slice){json_string_value(text), json_string_length(text)});
        return entry;
    }
    char *all = json_dumps(body, JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY);
    entry.hash = entry_hash(entry.key, slice_str(all == NULL ? "" : all));
    free(all);
    return entry;
}

struct entry load_expected(uint64_t key)
{
    struct buf plain = {0};
    text_of(key, &plain, NULL);
    struct entry entry = {.key = key, .hash = entry_hash(key, buf_bytes(&plain))};
    buf_free(&plain);
    return entry;
}

/* ---- operations ---- */

struct op load_op(const struct load *load, enum op_f f, name_t log, name_t user, name_t node)
{
    return (struct op){
        .invoked_ns = load_now_ns(load), .log = log, .user = user, .node = node, .f = (uint8_t)f};
}

void load_op_done(struct load *load, struct op *op, enum op_outcome outcome, enum op_why why)
{
    op->done_ns = load_now_ns(load);
    op->outcome = (uint8_t)outcome;
    op->why = (uint8_t)why;
    history_done(load->history, op);
}

void load_trouble(struct load *load, const char *format, ...)
{
    char text[1024];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    struct trouble trouble = {.time_ns = load_now_ns(load),
                              .text = history_word(load->history, text)};
    history_trouble(load->history, &trouble);
}

enum op_outcome load_refusal(struct load *load, json_t *err, enum op_why *why)
{
    static const struct {
        const char *t;
        enum op_outcome outcome;
        enum op_why why;
    } ROWS[] = {
        {"NOCHAT", OP_FAIL, WHY_DENIED},   {"DENIED", OP_FAIL, WHY_DENIED},
        {"REUSED", OP_FAIL, WHY_REUSED},   {"GAP", OP_FAIL, WHY_GAP},
        {"HEAD", OP_FAIL, WHY_MISMATCH},   {"VER", OP_FAIL, WHY_MISMATCH},
        {"RATE", OP_FAIL, WHY_BUSY},       {"FULL", OP_FAIL, WHY_BUSY},
        {"DEVS", OP_FAIL, WHY_MISMATCH},   {"QUOTA", OP_FAIL, WHY_BUSY},
        {"NOLEADER", OP_FAIL, WHY_LEADER}, {"UNKNOWN", OP_INFO, WHY_TIMEOUT},
    };
    const char *t = json_string_value(json_object_get(err, "t"));
    for (size_t i = 0; i < ARRAY_COUNT(ROWS) && t != NULL; i++) {
        if (strcmp(ROWS[i].t, t) != 0) continue;
        *why = ROWS[i].why;
        return ROWS[i].outcome;
    }
    char *text = json_dumps(err, JSON_COMPACT);
    load_trouble(load, "unexpected error response: %s", text == NULL ? "" : text);
    free(text);
    *why = WHY_OTHER;
    return OP_INFO;
}
