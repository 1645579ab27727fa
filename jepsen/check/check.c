/* jepsen/check/check.c -- runs every check over a history and gathers what they find. */
#include "jepsen/check/check.h"

#include <stdarg.h>
#include <stdlib.h>

#include "jepsen/check/finding.h"

const struct check_row check_rows[CHECK_COUNT] = {
#define X(id, name, guarantees, text) {name, guarantees, text},
    CHECK_TABLE(X)
#undef X
};

void found(struct verdict *verdict, enum check check, name_t log, int64_t time_ns,
           const struct witness *witnesses, unsigned witnesses_count, const char *format, ...)
{
    char text[600]; /* Names are at most 255 bytes, and at most two stand in a text. */
    if (verdict->checks[check].found++ >= FINDINGS_MAX) return;
    va_list args;
    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    CHECK(witnesses_count <= WITNESSES_MAX);
    struct finding finding = {check, log, time_ns, mem_string(slice_str(text)), {{0}}, 0};
    for (; finding.witnesses_count < witnesses_count; finding.witnesses_count++)
        finding.witnesses[finding.witnesses_count] = witnesses[finding.witnesses_count];
    verdict->findings =
        mem_resize(verdict->findings, (verdict->findings_count + 1) * sizeof(*verdict->findings));
    verdict->findings[verdict->findings_count++] = finding;
}

static uint64_t within(uint64_t value, uint64_t least, uint64_t most)
{
    return value < least ? least : value > most ? most : value;
}

/* A history's own limits stand in place of the usual ones. */
static void limits_read(struct limits *limits, const struct history *h)
{
#define X(name, value, text) limits->name = (value);
    LIMIT_TABLE(X)
#undef X
    for (size_t i = 0; i < h->abouts_count; i++) {
        const char *key = history_text(h, h->abouts[i].key);
        uint64_t value = strtoull(history_text(h, h->abouts[i].value), NULL, 10);
#define X(name, usual, text) \
    if (strcmp(key, "limit " #name) == 0) limits->name = value;
        LIMIT_TABLE(X)
#undef X
    }
    /* Anything may stand in a file. */
    limits->patience = within(limits->patience, 1, 1000);
    limits->recover_s = within(limits->recover_s, 0, 100000);
    limits->linger_s = within(limits->linger_s, 0, 100000);
    limits->without_s = within(limits->without_s, 0, 100000);
    limits->catch_up_s = within(limits->catch_up_s, 0, 100000);
    limits->settle_s = within(limits->settle_s, 0, 100000);
    limits->progress_percent = within(limits->progress_percent, 0, 100);
}

static int by_check(const void *a, const void *b)
{
    const struct finding *x = a, *y = b;
    if (x->check != y->check) return x->check < y->check ? -1 : 1;
    if (x->time_ns != y->time_ns) return x->time_ns < y->time_ns ? -1 : 1;
    return strcmp(x->text, y->text);
}

static void check_log(struct verdict *verdict, const struct shelf *shelf, name_t log)
{
    struct book book;
    book_open(&book, shelf, log);
    if (book.ops_count + book.pushes_count + book.finals_count > 0) {
        check_records(verdict, &book);
        check_once(verdict, &book);
        check_order(verdict, &book);
        check_version(verdict, &book);
        check_follow(verdict, &book);
        check_shared(verdict, &book);
        check_member(verdict, &book);
        check_cursor(verdict, &book);
        check_inbox(verdict, &book);
        check_claims(verdict, &book);
        check_queue(verdict, &book);
        check_roster(verdict, &book);
        check_log_works(verdict, &book);
    }
    book_close(&book);
}

struct verdict *check_history(const struct history *history)
{
    struct verdict *verdict = mem_zero(sizeof(*verdict));
    struct shelf shelf;
    verdict->history = history;
    limits_read(&verdict->limits, history);
    shelf_open(&shelf, history);
    for (name_t log = 1; log < shelf.names_count; log++)
        check_log(verdict, &shelf, log);
    shelf_close(&shelf);
    check_works(verdict);
    check_progress(verdict);
    check_health(verdict);
    availability_measure(verdict);
    check_replicas(verdict);
    check_online(verdict);
    check_enough(verdict);
    if (verdict->findings_count > 0)
        qsort(verdict->findings, verdict->findings_count, sizeof(*verdict->findings), by_check);
    return verdict;
}

void verdict_free(struct verdict *verdict)
{
    for (size_t i = 0; i < verdict->findings_count; i++)
        free(verdict->findings[i].text);
    free(verdict->findings);
    free(verdict);
}

int verdict_code(const struct verdict *verdict)
{
    for (int i = 0; i < CHECK_COUNT; i++)
        if (i != CHECK_ENOUGH && verdict->checks[i].found > 0) return VERDICT_VIOLATION;
    return verdict->checks[CHECK_ENOUGH].found > 0 ? VERDICT_TOO_LITTLE : 0;
}
