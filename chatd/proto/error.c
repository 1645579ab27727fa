/* chatd/proto/error.c -- see error.h. */
#include "chatd/proto/error.h"

#include <stdarg.h>
#include <stdio.h>

struct fault_row {
    int code;
    bool retry;
    const char *name;
    const char *text;
};

static const struct fault_row rows[] = {
#define X(code, name, retry, text) {code, retry, #name, text},
    FAULT_TABLE(X)
#undef X
};

static const struct fault_row *row_of(enum fault_kind kind)
{
    CHECK((size_t)kind < ARRAY_COUNT(rows));
    return &rows[kind];
}

int fault_set(struct fault *fault, enum fault_kind kind, const char *format, ...)
{
    *fault = (struct fault){.kind = kind};
    if (fault_retry(kind)) fault->after_ms = FAULT_AFTER_MS;
    va_list list;
    va_start(list, format);
    vsnprintf(fault->msg, sizeof(fault->msg), format, list);
    va_end(list);
    return -1;
}

struct fault fault_from_err(int err)
{
    static const struct {
        int err;
        enum fault_kind kind;
        const char *text; /* Empty: the kind's own. */
    } KNOWN[] = {
        {ERR_UNKNOWN, FAULT_UNKNOWN, ""},
        {ERR_TIMEOUT, FAULT_UNKNOWN, ""},
        {ERR_CLOSED, FAULT_UNKNOWN, ""},
        {ERR_CANCELED, FAULT_UNKNOWN, ""},
        {ERR_NO_LEADER, FAULT_NOLEADER, ""},
        {ERR_NOT_LEADER, FAULT_NOLEADER, ""},
        {ERR_CONNECT, FAULT_NOLEADER, ""},
        {ERR_NAME, FAULT_NOLEADER, ""},
        {ERR_NOT_NODE, FAULT_NOLEADER, ""},
        {ERR_NOT_FORMED, FAULT_NOLEADER, ""},
        {ERR_BUSY, FAULT_RATE, "the servers are overloaded: try again shortly"},
        {ERR_NO_SPACE, FAULT_FULL, ""},
        {ERR_COLD, FAULT_COLD, ""},
        {ERR_COLD_LOST, FAULT_COLD,
         "older messages are unavailable until an administrator repairs their storage"},
        {ERR_GAP, FAULT_GAP, ""},
        {ERR_REUSED, FAULT_REUSED, ""},
        {ERR_NO_STREAM, FAULT_NOCHAT, ""},
        {ERR_TOO_BIG, FAULT_BIG, ""},
        {ERR_RESET, FAULT_TRIM, ""},
        {ERR_LEVEL, FAULT_OP, "this is not available until the cluster upgrade is finalized"},
    };
    struct fault fault = {.kind = FAULT_BUG, .after_ms = FAULT_AFTER_MS};
    CHECK(err < 0);
    for (size_t i = 0; i < ARRAY_COUNT(KNOWN); i++)
        if (KNOWN[i].err == err) (void)fault_set(&fault, KNOWN[i].kind, "%s", KNOWN[i].text);
    return fault;
}

int fault_code(enum fault_kind kind)
{
    return row_of(kind)->code;
}

const char *fault_name(enum fault_kind kind)
{
    return row_of(kind)->name;
}

const char *fault_text(const struct fault *fault)
{
    return fault->msg[0] != '\0' ? fault->msg : row_of(fault->kind)->text;
}

bool fault_retry(enum fault_kind kind)
{
    return row_of(kind)->retry;
}
