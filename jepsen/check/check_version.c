/* jepsen/check/check_version.c -- version: values that are set if nobody set them meanwhile.
 *
 * Every set that worked made a version. In the order of versions each must have been asked for the
 * one before it; two that were both asked for the same one mean that an update was lost. Reads and
 * refusals tell a version too; all of them are ordered by real time as a log's operations are
 * (jepsen/check/sweep.h), with the version in the place of the length. */
#include <stdlib.h>

#include "jepsen/check/finding.h"
#include "jepsen/check/sweep.h"

struct made {
    uint64_t version;
    const struct op *op;
};

/* The operations on one value. */
struct value {
    const struct book *book;
    const struct op **ops; /* By time. */
    uint64_t *about;       /* Beside ops: the version each made or was told; UNSAID: none. */
    size_t ops_count;
    struct made *made; /* By version. */
    size_t made_count;
    struct map versions; /* Version -> place in made, + 1. */
    size_t unseen;       /* Sets of unknown outcome that nobody saw the effect of. */
};

static int by_version(const void *a, const void *b)
{
    const struct made *x = a, *y = b;
    if (x->version != y->version) return x->version < y->version ? -1 : 1;
    return x->op < y->op ? -1 : x->op > y->op;
}

static bool is_done_set(const struct op *op)
{
    return op->f == OP_SET && op->outcome == OP_OK && op->setting.version != UNSAID;
}

/* Sets that were answered, and those without an answer whose value was read. */
static void value_made(struct value *value)
{
    struct map unknown = {0}; /* Value -> place in ops, + 1. */
    struct map seen = {0};
    value->made = mem_alloc(value->ops_count * sizeof(*value->made));
    value->about = mem_alloc(value->ops_count * sizeof(*value->about));
    for (size_t i = 0; i < value->ops_count; i++) {
        const struct op *op = value->ops[i];
        bool tells = op->outcome == OP_OK || (op->outcome == OP_FAIL && op->why == WHY_MISMATCH);
        value->about[i] = tells ? op->setting.version : UNSAID;
        if (is_done_set(op)) {
            value->made[value->made_count++] = (struct made){op->setting.version, op};
            map_put(&seen, op->setting.version, 1);
        } else if (op->f == OP_SET && op->outcome != OP_FAIL) {
            map_put(&unknown, op->setting.value, i + 1);
        }
    }
    value->unseen = unknown.count;
    for (size_t i = 0; i < value->ops_count; i++) {
        const struct op *op = value->ops[i];
        if (op->f != OP_GET || op->outcome != OP_OK || map_get(&seen, op->setting.version) != 0)
            continue;
        uint64_t set = map_get(&unknown, op->setting.value);
        if (set == 0) continue;
        map_put(&seen, op->setting.version, 1);
        value->made[value->made_count++] = (struct made){op->setting.version, value->ops[set - 1]};
        value->about[set - 1] = op->setting.version;
        value->unseen--;
    }
    map_free(&unknown);
    map_free(&seen);
    if (value->made_count > 0)
        qsort(value->made, value->made_count, sizeof(*value->made), by_version);
    for (size_t i = 0; i < value->made_count; i++)
        map_put(&value->versions, value->made[i].version, i + 1);
}

static void chain(struct verdict *v, const struct value *value)
{
    for (size_t i = 1; i < value->made_count; i++) {
        const struct made *a = &value->made[i - 1], *b = &value->made[i];
        uint64_t asked = b->op->setting.if_version;
        struct witness both[2] = {witness_op(v->history, b->op), witness_op(v->history, a->op)};
        name_t log = value->book->log;
        if (a->version == b->version)
            found(v, CHECK_VERSION, log, b->op->invoked_ns, both, 2,
                  "two writes both created version %lu", a->version);
        else if (asked != UNSAID && asked < a->version)
            found(v, CHECK_VERSION, log, b->op->invoked_ns, both, 2,
                  "lost update: version %lu was written over expected version %lu, but the current "
                  "one was %lu",
                  b->version, asked, a->version);
        else if (asked != UNSAID && asked > a->version && value->unseen == 0)
            found(v, CHECK_VERSION, log, b->op->invoked_ns, both, 1,
                  "version %lu was written over expected version %lu, which never existed",
                  b->version, asked);
    }
}

/* What a read or a refusal says of the value. */
static void observed(struct verdict *v, const struct value *value, const struct op *op)
{
    const struct op_setting *told = &op->setting;
    uint64_t place = map_get(&value->versions, told->version);
    struct witness both[2] = {witness_op(v->history, op)};
    name_t log = value->book->log;
    if (op->f == OP_SET && told->version == told->if_version)
        found(v, CHECK_VERSION, log, op->done_ns, both, 1,
              "a compare-and-set that expected version %lu was rejected, although the version was "
              "%lu",
              told->if_version, told->version);
    if (op->f != OP_GET) return;
    if (place != 0) {
        const struct op *set = value->made[place - 1].op;
        both[1] = witness_op(v->history, set);
        if (set->setting.value != told->value)
            found(v, CHECK_VERSION, log, op->done_ns, both, 2,
                  "version %lu was read as value %u, but was written as %u", told->version,
                  told->value, set->setting.value);
    } else if (value->made_count > 0 && told->version > value->made[0].version) {
        found(v, CHECK_VERSION, log, op->done_ns, both, 1,
              "a read returned version %lu, which was never written", told->version);
    }
}

static void ordered(struct verdict *v, const struct value *value)
{
    struct sweep sweep = {0};
    for (size_t i = 0; i < value->ops_count; i++) {
        const struct op *op = value->ops[i];
        uint64_t floor = sweep_floor(&sweep, op->invoked_ns), version = value->about[i];
        if (version == UNSAID) continue;
        judged(v, CHECK_VERSION, 1);
        bool makes = op->f == OP_SET && op->outcome != OP_FAIL;
        uint64_t position = makes ? 2 * version : 2 * version + 1;
        struct witness both[2] = {witness_op(v->history, op), sweep.witness};
        if (!makes) observed(v, value, op);
        if (floor > position)
            found(v, CHECK_VERSION, value->book->log, op->invoked_ns, both, 2,
                  "not linearizable: version %lu was %s, although version %lu already existed",
                  version, makes ? "written" : "read", floor / 2);
        else if (op->outcome == OP_OK || op->outcome == OP_FAIL)
            sweep_done(&sweep, op->done_ns, position, both[0]);
    }
    sweep_free(&sweep);
}

static int by_key(const void *a, const void *b)
{
    const struct op *x = *(const struct op *const *)a, *y = *(const struct op *const *)b;
    if (x->setting.key != y->setting.key) return x->setting.key < y->setting.key ? -1 : 1;
    if (x->invoked_ns != y->invoked_ns) return x->invoked_ns < y->invoked_ns ? -1 : 1;
    return x < y ? -1 : 1;
}

void check_version(struct verdict *verdict, const struct book *book)
{
    size_t count = 0;
    for (size_t i = 0; i < book->ops_count; i++)
        count += book_op(book, i)->f == OP_SET || book_op(book, i)->f == OP_GET;
    if (count == 0) return;
    const struct op **ops = mem_alloc(count * sizeof(*ops));
    count = 0;
    for (size_t i = 0; i < book->ops_count; i++)
        if (book_op(book, i)->f == OP_SET || book_op(book, i)->f == OP_GET)
            ops[count++] = book_op(book, i);
    qsort(ops, count, sizeof(*ops), by_key);
    for (size_t i = 0, next; i < count; i = next) {
        for (next = i + 1; next < count && ops[next]->setting.key == ops[i]->setting.key; next++)
            continue;
        struct value value = {.book = book, .ops = ops + i, .ops_count = next - i};
        value_made(&value);
        chain(verdict, &value);
        ordered(verdict, &value);
        free(value.made);
        free(value.about);
        map_free(&value.versions);
    }
    free(ops);
}
