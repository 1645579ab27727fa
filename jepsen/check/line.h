/* jepsen/check/line.h -- one line of a history file, and the struct it stands for.
 *
 * A line's form is a table of columns: which field of the struct stands in :value, in which order,
 * and which has a key of its own. Writing and reading go by the same table.
 * Thread: any. Errors: reading gives false for what is no such line. */
#ifndef JEPSEN_CHECK_LINE_H_
#define JEPSEN_CHECK_LINE_H_

#include "jepsen/check/history.h"
#include "log/base/codec.h"

/* What a line tells of: an operation (enum op_f), or one of these. */
enum {
    LINE_PUSH = OP_F_COUNT,
    LINE_FAULT,
    LINE_FINAL,
    LINE_MEMBERSHIP,
    LINE_REPLICA,
    LINE_PRESENCE,
    LINE_LISTING,
    LINE_TROUBLE,
    LINE_HEALTH,
    LINE_STALL,
    LINE_ABOUT,
    LINE_COUNT,
};

/* The array of struct history that keeps what a line of this kind tells. */
struct line_home {
    size_t array;      /* Offset of the pointer in struct history, */
    size_t count;      /* and of the count. */
    size_t item_bytes; /* Of the struct. */
    size_t time;       /* Offset of its time in the struct; NO_TIME when it has none. */
};
#define NO_TIME SIZE_MAX
extern const struct line_home line_homes[LINE_COUNT]; /* By kind. */

/* Append the line of *item; outcome (enum op_outcome) tells which half of an operation, OP_OPEN its
 * beginning. */
void line_write(struct buf *out, const struct history *h, uint64_t index, int kind,
                const void *item, int outcome);

/* What a line says before its columns are looked at. */
struct line {
    struct slice fields[2 * 32]; /* Keys and values by turns; borrowed from the text. */
    unsigned fields_count;       /* Of both. */
    int kind;                    /* -1: none of ours. */
    int outcome;                 /* OP_OPEN: an operation begins. */
    uint32_t process;            /* Of an operation. */
    int64_t time_ns;
};
/* Take a line apart. False: it is no EDN map, or an operation without process, time or type. */
MUST_CHECK bool line_parse(struct slice text, struct line *line);

/* Set the fields of *item, zeroed or as its first half left it, that the line tells. Entries are
 * put into *entries, which grows; the item's pointer is set to what it holds and is good until the
 * next call. False: a value is not of its column's type. */
MUST_CHECK bool line_read(const struct line *line, struct history *h, void *item,
                          struct buf *entries);

#endif /* JEPSEN_CHECK_LINE_H_ */
