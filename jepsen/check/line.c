/* jepsen/check/line.c -- the table of columns, and how each type is written and read.
 *
 * A field that says nothing (0, or UNSAID where 0 would say something) is left out, unless it
 * stands in :value, where places count. */
#include "jepsen/check/line.h"

#include <assert.h>

#include "jepsen/check/edn.h"

enum type {
    END,    /* Of a table. */
    NAME,   /* name_t, as a string */
    COUNT,  /* uint64_t below 2^63; 0 says nothing */
    SAID,   /* Likewise, but UNSAID says nothing. */
    U64,    /* Any uint64_t; 0 says nothing */
    U32,    /* 0 says nothing */
    BOOL,   /* false says nothing */
    WHY,    /* enum op_why in a byte, as a keyword */
    WHAT,   /* enum push_what in a byte, as a keyword */
    KEYS,   /* Entries: a vector of keys; of one entry the key alone. */
    NAMES,  /* Likewise, of those whose keys are names, as strings. */
    HASHES, /* Likewise. */
    ORDINALS,
    TIMES,
};
enum when {
    ASKED,    /* Known when the operation begins; told again at its end only in :value. */
    ANSWERED, /* Known when it is done. */
};

struct column {
    const char *key; /* NULL: has a place in :value. */
    size_t at;       /* Offset in the struct. Entries: of the pointer; the count is behind it. */
    enum type type;
    enum when when;
};

static_assert(offsetof(struct op_send, entries_count) == offsetof(struct op_send, entries) + 8 &&
                  offsetof(struct op_hist, entries_count) ==
                      offsetof(struct op_hist, entries) + 8 &&
                  offsetof(struct op_members, who_count) == offsetof(struct op_members, who) + 8 &&
                  offsetof(struct final, entries_count) == offsetof(struct final, entries) + 8,
              "entries have their count behind them");

#define OP(field) offsetof(struct op, field)
#define OP_COLUMNS                                                    \
    {"user", OP(user), NAME, ASKED}, {"node", OP(node), NAME, ASKED}, \
    {                                                                 \
        "error", OP(why), WHY, ANSWERED                               \
    }

static const struct column columns[LINE_COUNT][16] = {
    [OP_SEND] = {{NULL, OP(log), NAME, ASKED},
                 {NULL, OP(send.entries), KEYS, ASKED},
                 {NULL, OP(send.seq), COUNT, ANSWERED},
                 {"hash", OP(send.entries), HASHES, ASKED},
                 {"producer", OP(send.producer), NAME, ASKED},
                 {"n", OP(send.n), COUNT, ASKED},
                 {"if-last", OP(send.if_last), SAID, ASKED},
                 {"mention", OP(send.mention), NAME, ASKED},
                 {"ordinal", OP(send.ordinal), U32, ANSWERED},
                 {"dup", OP(send.dup), BOOL, ANSWERED},
                 OP_COLUMNS},
    [OP_HIST] = {{NULL, OP(log), NAME, ASKED},
                 {NULL, OP(hist.entries), KEYS, ANSWERED},
                 {"from", OP(hist.from), COUNT, ASKED},
                 {"since", OP(hist.since_ms), COUNT, ASKED},
                 {"around", OP(hist.around), COUNT, ASKED},
                 {"to", OP(hist.to), COUNT, ASKED},
                 {"back", OP(hist.back), BOOL, ASKED},
                 {"first", OP(hist.first), COUNT, ANSWERED},
                 {"head", OP(hist.head), SAID, ANSWERED},
                 {"hash", OP(hist.entries), HASHES, ANSWERED},
                 {"ordinal", OP(hist.entries), ORDINALS, ANSWERED},
                 {"ts", OP(hist.entries), TIMES, ANSWERED},
                 OP_COLUMNS},
    [OP_FOLLOW] = {{NULL, OP(log), NAME, ASKED},
                   {NULL, OP(follow.from), SAID, ASKED},
                   {"subscriber", OP(follow.subscriber), NAME, ASKED},
                   {"connection", OP(follow.connection), U32, ASKED},
                   {"head", OP(follow.head), SAID, ANSWERED},
                   OP_COLUMNS},
    [OP_MARK] = {{NULL, OP(log), NAME, ASKED},
                 {NULL, OP(mark.cursor), NAME, ASKED},
                 {NULL, OP(mark.value), COUNT, ASKED},
                 {"result", OP(mark.result), SAID, ANSWERED},
                 OP_COLUMNS},
    [OP_MARKS] = {{NULL, OP(log), NAME, ASKED},
                  {NULL, OP(mark.cursor), NAME, ASKED},
                  {NULL, OP(mark.result), SAID, ANSWERED},
                  OP_COLUMNS},
    [OP_ADD] = {{NULL, OP(log), NAME, ASKED},
                {NULL, OP(member.who), NAME, ASKED},
                {NULL, OP(member.seq), COUNT, ANSWERED},
                OP_COLUMNS},
    [OP_KICK] = {{NULL, OP(log), NAME, ASKED},
                 {NULL, OP(member.who), NAME, ASKED},
                 {NULL, OP(member.seq), COUNT, ANSWERED},
                 OP_COLUMNS},
    [OP_SET] = {{NULL, OP(log), NAME, ASKED},
                {NULL, OP(setting.key), NAME, ASKED},
                {NULL, OP(setting.value), U32, ASKED},
                {"if-version", OP(setting.if_version), SAID, ASKED},
                {"version", OP(setting.version), SAID, ANSWERED},
                OP_COLUMNS},
    [OP_GET] = {{NULL, OP(log), NAME, ASKED},
                {NULL, OP(setting.key), NAME, ASKED},
                {NULL, OP(setting.value), U32, ANSWERED},
                {"version", OP(setting.version), SAID, ANSWERED},
                OP_COLUMNS},
    [OP_ERASE] = {{NULL, OP(log), NAME, ASKED}, {NULL, OP(erase.seq), COUNT, ASKED}, OP_COLUMNS},
    [OP_MEMBERS] = {{NULL, OP(log), NAME, ASKED},
                    {NULL, OP(members.who), NAMES, ANSWERED},
                    {"after", OP(members.after), NAME, ASKED},
                    {"more", OP(members.more), BOOL, ANSWERED},
                    OP_COLUMNS},
    [OP_UPLOAD] = {{NULL, OP(log), NAME, ASKED}, OP_COLUMNS},
    [OP_CLAIM] = {{NULL, OP(log), NAME, ASKED},
                  {NULL, OP(keys.id), COUNT, ASKED},
                  {NULL, OP(keys.value), COUNT, ANSWERED},
                  OP_COLUMNS},
    [OP_ENQUEUE] = {{NULL, OP(log), NAME, ASKED}, {NULL, OP(keys.id), COUNT, ASKED}, OP_COLUMNS},
    [OP_RECEIVE] = {{NULL, OP(log), NAME, ASKED},
                    {NULL, OP(hist.entries), KEYS, ANSWERED},
                    {"from", OP(hist.from), COUNT, ASKED},
                    {"head", OP(hist.head), SAID, ANSWERED},
                    OP_COLUMNS},
    [OP_ROSTER] = {{NULL, OP(log), NAME, ASKED},
                   {NULL, OP(keys.value), COUNT, ANSWERED},
                   OP_COLUMNS},
    [OP_CHANGE_ROSTER] = {{NULL, OP(log), NAME, ASKED},
                          {NULL, OP(keys.id), COUNT, ASKED},
                          OP_COLUMNS},
    [OP_SEND_ENCRYPTED] = {{NULL, OP(log), NAME, ASKED},
                           {NULL, OP(keys.value), COUNT, ASKED},
                           OP_COLUMNS},
    [OP_CONSUME] = {{NULL, OP(log), NAME, ASKED},
                    {NULL, OP(shared.consumer), NAME, ASKED},
                    {NULL, OP(shared.page), COUNT, ASKED},
                    {"first", OP(shared.first), COUNT, ANSWERED},
                    {"last", OP(shared.last), COUNT, ANSWERED},
                    OP_COLUMNS},
    [OP_COMMIT] = {{NULL, OP(log), NAME, ASKED},
                   {NULL, OP(shared.consumer), NAME, ASKED},
                   {NULL, OP(shared.page), COUNT, ASKED},
                   {"last", OP(shared.last), COUNT, ASKED},
                   OP_COLUMNS},
#define AT(field) offsetof(struct push, field)
    [LINE_PUSH] = {{NULL, AT(log), NAME, ASKED},
                   {NULL, AT(entry.key), COUNT, ASKED},
                   {NULL, AT(seq), COUNT, ASKED},
                   {"what", AT(what), WHAT, ASKED},
                   {"subscriber", AT(subscriber), NAME, ASKED},
                   {"connection", AT(connection), U32, ASKED},
                   {"hash", AT(entry.hash), U32, ASKED},
                   {"ordinal", AT(entry.ordinal), U32, ASKED},
                   {"ts", AT(entry.time_ms), COUNT, ASKED},
                   {"user", AT(user), NAME, ASKED},
                   {"cursor", AT(cursor), NAME, ASKED},
                   {"error", AT(why), WHY, ASKED}},
#undef AT
#define AT(field) offsetof(struct fault, field)
    [LINE_FAULT] = {{NULL, AT(name), NAME, ASKED},
                    {NULL, AT(target), NAME, ASKED},
                    {"id", AT(id), U32, ASKED},
                    {"begins", AT(begins), BOOL, ASKED},
                    {"reachable", AT(reachable), BOOL, ASKED}},
#undef AT
#define AT(field) offsetof(struct final, field)
    [LINE_FINAL] = {{NULL, AT(log), NAME, ASKED},
                    {NULL, AT(entries), KEYS, ASKED},
                    {"first", AT(first), COUNT, ASKED},
                    {"head", AT(head), COUNT, ASKED},
                    {"node", AT(node), NAME, ASKED},
                    {"hash", AT(entries), HASHES, ASKED},
                    {"ordinal", AT(entries), ORDINALS, ASKED},
                    {"ts", AT(entries), TIMES, ASKED},
                    {"error", AT(why), WHY, ASKED}},
#undef AT
#define AT(field) offsetof(struct membership, field)
    [LINE_MEMBERSHIP] = {{NULL, AT(log), NAME, ASKED},
                         {NULL, AT(who), NAME, ASKED},
                         {NULL, AT(seq), COUNT, ASKED},
                         {"joined", AT(joined), BOOL, ASKED}},
#undef AT
#define AT(field) offsetof(struct replica, field)
    [LINE_REPLICA] = {{NULL, AT(node), NAME, ASKED},
                      {NULL, AT(part), U32, ASKED},
                      {"incarnation", AT(incarnation), U32, ASKED},
                      {"term", AT(term), COUNT, ASKED},
                      {"leader", AT(leader), COUNT, ASKED},
                      {"index", AT(index), COUNT, ASKED},
                      {"hash", AT(hash), U64, ASKED},
                      {"stopped", AT(stopped), BOOL, ASKED}},
#undef AT
#define AT(field) offsetof(struct presence, field)
    [LINE_PRESENCE] = {{NULL, AT(node), NAME, ASKED},
                       {NULL, AT(user), NAME, ASKED},
                       {"online", AT(online), BOOL, ASKED}},
#undef AT
#define AT(field) offsetof(struct listing, field)
    [LINE_LISTING] = {{NULL, AT(log), NAME, ASKED},
                      {NULL, AT(user), NAME, ASKED},
                      {NULL, AT(head), COUNT, ASKED},
                      {"read", AT(read), COUNT, ASKED},
                      {"unread", AT(unread), U32, ASKED},
                      {"mentions", AT(mentions), U32, ASKED},
                      {"node", AT(node), NAME, ASKED}},
#undef AT
#define AT(field) offsetof(struct health, field)
    [LINE_HEALTH] = {{NULL, AT(source), NAME, ASKED},
                     {NULL, AT(good), BOOL, ASKED},
                     {"node", AT(node), NAME, ASKED},
                     {"text", AT(text), NAME, ASKED}},
#undef AT
    [LINE_TROUBLE] = {{NULL, offsetof(struct trouble, node), NAME, ASKED},
                      {NULL, offsetof(struct trouble, text), NAME, ASKED}},
    [LINE_STALL] = {{NULL, offsetof(struct stall, for_ns), COUNT, ASKED}},
    [LINE_ABOUT] = {{NULL, offsetof(struct about, key), NAME, ASKED},
                    {NULL, offsetof(struct about, value), NAME, ASKED}},
};

/* By kind: :f, and the word that stands for a process where there is none. */
static const struct {
    const char *f, *process;
} names[LINE_COUNT] = {
    [OP_SEND] = {"send", NULL},
    [OP_HIST] = {"hist", NULL},
    [OP_FOLLOW] = {"follow", NULL},
    [OP_MARK] = {"mark", NULL},
    [OP_MARKS] = {"marks", NULL},
    [OP_ADD] = {"add", NULL},
    [OP_KICK] = {"kick", NULL},
    [OP_SET] = {"set", NULL},
    [OP_GET] = {"get", NULL},
    [OP_ERASE] = {"erase", NULL},
    [OP_MEMBERS] = {"members", NULL},
    [OP_UPLOAD] = {"upload", NULL},
    [OP_CLAIM] = {"claim", NULL},
    [OP_ENQUEUE] = {"enqueue", NULL},
    [OP_RECEIVE] = {"receive", NULL},
    [OP_ROSTER] = {"roster", NULL},
    [OP_CHANGE_ROSTER] = {"change-roster", NULL},
    [OP_SEND_ENCRYPTED] = {"send-encrypted", NULL},
    [OP_CONSUME] = {"consume", NULL},
    [OP_COMMIT] = {"commit", NULL},
    [LINE_PUSH] = {"deliver", "push"},
    [LINE_FAULT] = {"fault", "nemesis"},
    [LINE_FINAL] = {"final", "end"},
    [LINE_MEMBERSHIP] = {"membership", "end"},
    [LINE_REPLICA] = {"replica", "node"},
    [LINE_PRESENCE] = {"presence", "end"},
    [LINE_LISTING] = {"listing", "end"},
    [LINE_TROUBLE] = {"trouble", "node"},
    [LINE_HEALTH] = {"health", "node"},
    [LINE_STALL] = {"stall", "run"},
    [LINE_ABOUT] = {"about", "run"},
};
static const char *const types[] = {"invoke", "ok", "fail", "info"}; /* By enum op_outcome. */
static const char *const whys[WHY_COUNT] = {"none", "denied", "mismatch", "reused", "gap",
                                            "busy", "leader", "timeout",  "other"};
static const char *const whats[] = {"record", "mark", "end"}; /* By enum push_what. */

const char *history_why(int why)
{
    CHECK(why >= 0 && why < WHY_COUNT);
    return whys[why];
}

#define HOME(array, type, time)                                                   \
    {                                                                             \
        offsetof(struct history, array), offsetof(struct history, array##_count), \
            sizeof(struct type), time                                             \
    }
const struct line_home line_homes[LINE_COUNT] = {
    [0 ... OP_F_COUNT - 1] = HOME(ops, op, offsetof(struct op, invoked_ns)),
    [LINE_PUSH] = HOME(pushes, push, offsetof(struct push, time_ns)),
    [LINE_FAULT] = HOME(faults, fault, offsetof(struct fault, time_ns)),
    [LINE_FINAL] = HOME(finals, final, offsetof(struct final, time_ns)),
    [LINE_MEMBERSHIP] = HOME(memberships, membership, NO_TIME),
    [LINE_REPLICA] = HOME(replicas, replica, offsetof(struct replica, time_ns)),
    [LINE_PRESENCE] = HOME(presences, presence, NO_TIME),
    [LINE_LISTING] = HOME(listings, listing, NO_TIME),
    [LINE_TROUBLE] = HOME(troubles, trouble, offsetof(struct trouble, time_ns)),
    [LINE_HEALTH] = HOME(healths, health, offsetof(struct health, time_ns)),
    [LINE_STALL] = HOME(clients.stalls, stall, offsetof(struct stall, time_ns)),
    [LINE_ABOUT] = HOME(abouts, about, NO_TIME),
};

/* ---- fields of a struct, by column ---- */

/* A field that is a number, whatever its width. */
static uint64_t number_get(const struct column *column, const void *item)
{
    const uint8_t *at = (const uint8_t *)item + column->at;
    uint64_t u64;
    uint32_t u32;
    switch (column->type) {
        case COUNT:
        case SAID:
        case U64:
            memcpy(&u64, at, sizeof(u64));
            return u64;
        case NAME:
        case U32:
            memcpy(&u32, at, sizeof(u32));
            return u32;
        default:
            return *at;
    }
}

static bool number_set(const struct column *column, void *item, uint64_t value)
{
    uint8_t *at = (uint8_t *)item + column->at;
    uint32_t u32 = (uint32_t)value;
    if (column->type == COUNT || column->type == SAID || column->type == U64) {
        memcpy(at, &value, sizeof(value));
        return value <= INT64_MAX || column->type == U64 ||
               (column->type == SAID && value == UNSAID);
    }
    if (column->type == NAME || column->type == U32) {
        memcpy(at, &u32, sizeof(u32));
        return value <= UINT32_MAX;
    }
    *at = (uint8_t)value;
    return true;
}

static const struct entry *entries_get(const struct column *column, const void *item,
                                       uint32_t *count)
{
    const struct entry *entries;
    memcpy(&entries, (const uint8_t *)item + column->at, sizeof(entries));
    memcpy(count, (const uint8_t *)item + column->at + sizeof(entries), sizeof(*count));
    return entries;
}

static bool is_list(enum type type)
{
    return type >= KEYS;
}

static uint64_t entry_part(const struct entry *entry, enum type type)
{
    if (type == TIMES) return entry->time_ms;
    if (type == HASHES) return entry->hash;
    return type == ORDINALS ? entry->ordinal : entry->key;
}

/* ---- writing ---- */

/* Whether there is nothing to tell. */
static bool column_empty(const struct column *column, const void *item)
{
    if (!is_list(column->type))
        return number_get(column, item) == (column->type == SAID ? UNSAID : 0);
    uint32_t count;
    const struct entry *entries = entries_get(column, item, &count);
    for (uint32_t i = 0; i < count; i++)
        if (entry_part(&entries[i], column->type) != 0) return false;
    return true;
}

static void list_write(struct buf *out, const struct history *h, const struct column *column,
                       const void *item)
{
    uint32_t count;
    const struct entry *entries = entries_get(column, item, &count);
    if (count != 1) buf_u8(out, '[');
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0) buf_u8(out, ' ');
        uint64_t part = entry_part(&entries[i], column->type);
        if (column->type == NAMES)
            edn_put_string(out, slice_str(history_text(h, (name_t)part)));
        else
            edn_put_number(out, part);
    }
    if (count != 1) buf_u8(out, ']');
}

static void column_write(struct buf *out, const struct history *h, const struct column *column,
                         const void *item)
{
    if (is_list(column->type)) {
        list_write(out, h, column, item);
        return;
    }
    uint64_t value = number_get(column, item);
    if (column->type == NAME && value != 0)
        edn_put_string(out, slice_str(history_text(h, (name_t)value)));
    else if (column->type == WHY)
        edn_put_keyword(out, whys[value]);
    else if (column->type == WHAT)
        edn_put_keyword(out, whats[value]);
    else if (column->type == BOOL)
        edn_put_word(out, value != 0 ? "true" : "false");
    else if (column->type == NAME || (column->type == SAID && value == UNSAID))
        edn_put_word(out, "nil");
    else
        edn_put_number(out, value);
}

static void head_write(struct buf *out, const struct history *h, uint64_t index, int kind,
                       const void *item, int outcome)
{
    const struct line_home *home = &line_homes[kind];
    const struct op *op = kind < OP_F_COUNT ? item : NULL;
    int64_t time = h->end_ns; /* Of what has none: lines are in the order of time. */
    if (op != NULL && outcome != OP_OPEN)
        time = op->done_ns;
    else if (home->time != NO_TIME)
        memcpy(&time, (const uint8_t *)item + home->time, sizeof(time));
    edn_put_word(out, "{:index ");
    edn_put_number(out, index);
    edn_put_word(out, ", :time ");
    edn_put_number(out, (uint64_t)time);
    edn_put_word(out, ", :process ");
    if (op != NULL)
        edn_put_number(out, op->number);
    else
        edn_put_keyword(out, names[kind].process);
    edn_put_word(out, ", :type ");
    edn_put_keyword(out, op != NULL ? types[outcome] : "info");
    edn_put_word(out, ", :f ");
    edn_put_keyword(out, names[kind].f);
}

void line_write(struct buf *out, const struct history *h, uint64_t index, int kind,
                const void *item, int outcome)
{
    bool done = outcome != OP_OPEN;
    head_write(out, h, index, kind, item, outcome);
    edn_put_word(out, ", :value [");
    const struct column *column = columns[kind];
    for (; column->key == NULL && column->type != END; column++) {
        if (column->when == ANSWERED && !done) continue;
        if (column != columns[kind]) buf_u8(out, ' ');
        column_write(out, h, column, item);
    }
    buf_u8(out, ']');
    for (; column->key != NULL; column++) {
        if ((column->when == ANSWERED) != done || column_empty(column, item)) continue;
        edn_put_word(out, ", ");
        edn_put_keyword(out, column->key);
        buf_u8(out, ' ');
        column_write(out, h, column, item);
    }
    edn_put_word(out, "}\n");
}

/* ---- reading ---- */

/* The place of a keyword in a list of words; -1: it is none of them. */
static int word_find(struct slice value, const char *const *words, size_t count)
{
    struct slice word;
    if (!edn_keyword(value, &word)) return -1;
    for (size_t i = 0; i < count; i++)
        if (slice_equal(word, slice_str(words[i]))) return (int)i;
    return -1;
}

static int kind_find(struct slice value)
{
    struct slice word;
    if (!edn_keyword(value, &word)) return -1;
    for (int i = 0; i < LINE_COUNT; i++)
        if (slice_equal(word, slice_str(names[i].f))) return i;
    return -1;
}

/* The value of a key; empty when the line has no such. *hint is where the last one was found: lines
 * written here have the order of the table. */
static struct slice field_find(const struct line *line, const char *key, unsigned *hint)
{
    size_t bytes = strlen(key);
    for (unsigned n = 0, i = *hint; n < line->fields_count; n += 2) {
        i = i + 2 < line->fields_count ? i + 2 : 0;
        const char *text = line->fields[i].data;
        if (line->fields[i].len != bytes + 1 || memcmp(text + 1, key, bytes) != 0) continue;
        *hint = i;
        return line->fields[i + 1];
    }
    return (struct slice){0};
}

bool line_parse(struct slice text, struct line *line)
{
    struct edn edn = edn_of(text);
    line->fields_count = 0;
    if (!edn_take(&edn, '{')) return false;
    while (!edn_take(&edn, '}')) {
        if (line->fields_count == ARRAY_COUNT(line->fields)) return false;
        line->fields[line->fields_count++] = edn_value(&edn);
        line->fields[line->fields_count++] = edn_value(&edn);
        if (edn.failed) return false;
    }
    if (!edn_at_end(&edn)) return false;
    unsigned hint = 0;
    uint64_t time = 0, process = 0;
    struct slice time_text = field_find(line, "time", &hint);
    struct slice process_text = field_find(line, "process", &hint);
    line->outcome = word_find(field_find(line, "type", &hint), types, ARRAY_COUNT(types));
    line->kind = kind_find(field_find(line, "f", &hint));
    if (line->kind < 0) return true;
    if (!edn_number(time_text, &time) || time > HISTORY_NS_MAX) return false;
    line->time_ns = (int64_t)time;
    if (line->kind >= OP_F_COUNT) return true;
    if (!edn_number(process_text, &process) || process > UINT32_MAX) return false;
    line->process = (uint32_t)process;
    return line->outcome >= 0;
}

static bool name_read(struct history *h, struct slice value, uint64_t *name)
{
    struct buf text = {0};
    bool fine = edn_string(value, &text);
    if (fine) *name = history_name(h, buf_bytes(&text));
    buf_free(&text);
    return fine;
}

/* Entries have several columns of one length: the keys, which come first, make them. */
static bool read_list(const struct column *column, struct history *h, void *item,
                      struct slice value, struct buf *entries)
{
    struct edn list = edn_of(value);
    bool several = edn_take(&list, '[');
    uint32_t count = 0;
    for (; several ? !edn_take(&list, ']') : !edn_at_end(&list); count++) {
        uint64_t number = 0;
        struct slice text = edn_value(&list);
        if (column->type == NAMES ? !name_read(h, text, &number) : !edn_number(text, &number))
            return false;
        bool large = column->type == KEYS || column->type == TIMES;
        if (number > (large ? (uint64_t)INT64_MAX : UINT32_MAX)) return false;
        if (count * sizeof(struct entry) == entries->len) {
            if (column->type != KEYS && column->type != NAMES) return false;
            memset(buf_grow(entries, sizeof(struct entry)), 0, sizeof(struct entry));
        }
        struct entry *entry = (struct entry *)(void *)entries->data + count;
        if (column->type == KEYS || column->type == NAMES)
            entry->key = number;
        else if (column->type == HASHES)
            entry->hash = (uint32_t)number;
        else if (column->type == TIMES)
            entry->time_ms = number;
        else
            entry->ordinal = (uint32_t)number;
    }
    const struct entry *at = (const struct entry *)(const void *)entries->data;
    uint32_t total = (uint32_t)(entries->len / sizeof(struct entry));
    memcpy((uint8_t *)item + column->at, &at, sizeof(at));
    memcpy((uint8_t *)item + column->at + sizeof(at), &total, sizeof(total));
    return count == total && edn_at_end(&list);
}

static bool column_read(const struct column *column, struct history *h, void *item,
                        struct slice value, struct buf *entries)
{
    if (is_list(column->type)) return read_list(column, h, item, value, entries);
    uint64_t number = 0;
    int word = 0;
    if (slice_equal(value, slice_str("nil")))
        return number_set(column, item, column->type == SAID ? UNSAID : 0);
    switch (column->type) {
        case NAME:
            return name_read(h, value, &number) && number_set(column, item, number);
        case WHY:
            word = word_find(value, whys, ARRAY_COUNT(whys));
            return number_set(column, item, word < 0 ? WHY_OTHER : (uint64_t)word);
        case WHAT:
            word = word_find(value, whats, ARRAY_COUNT(whats));
            return word >= 0 && number_set(column, item, (uint64_t)word);
        case BOOL:
            return number_set(column, item, slice_equal(value, slice_str("true")));
        default:
            return edn_number(value, &number) && number_set(column, item, number);
    }
}

bool line_read(const struct line *line, struct history *h, void *item, struct buf *entries)
{
    unsigned hint = 0;
    bool done = line->outcome != OP_OPEN && line->kind < OP_F_COUNT;
    struct slice list = field_find(line, "value", &hint);
    struct edn value = edn_of(list);
    const struct column *column = columns[line->kind];
    if (!edn_take(&value, '[')) return false;
    entries->len = 0;
    for (; column->key == NULL && column->type != END; column++) {
        if (column->when == ANSWERED && !done) continue;
        struct slice text = edn_value(&value);
        if (column->when == ASKED && done) continue; /* It was read when the operation began. */
        if (value.failed || !column_read(column, h, item, text, entries)) return false;
    }
    for (; column->key != NULL; column++) {
        if ((column->when == ANSWERED) != done) continue;
        struct slice text = field_find(line, column->key, &hint);
        if (text.len == 0 && column->type != SAID) continue;
        if (text.len == 0) text = slice_str("nil");
        if (!column_read(column, h, item, text, entries)) return false;
    }
    if (line_homes[line->kind].time != NO_TIME && !done)
        memcpy((uint8_t *)item + line_homes[line->kind].time, &line->time_ns, sizeof(int64_t));
    return true;
}
