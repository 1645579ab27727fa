/* jepsen/check/describe.c -- a verdict and its witnesses in words. */
#include <stdarg.h>

#include "jepsen/check/check.h"
#include "log/base/codec.h"

/* Append at most some 300 bytes. */
static PRINTF_LIKE(2, 3) void put(struct buf *out, const char *format, ...)
{
    char text[300];
    va_list args;
    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    buf_put(out, text, strlen(text));
}

static void describe_op(const struct history *h, const struct op *op, struct buf *out)
{
    const char *who = history_text(h, op->user);
    switch (op->f) {
        case OP_SEND:
            put(out, "send key %lu", op->send.entries[0].key);
            if (op->send.entries_count > 1) put(out, " and %u more", op->send.entries_count - 1);
            if (op->send.n != 0)
                put(out, " as number %lu of %s", op->send.n, history_text(h, op->send.producer));
            break;
        case OP_HIST:
            if (op->hist.since_ms != 0)
                put(out, "read since %lu ms", op->hist.since_ms);
            else if (op->hist.around != 0)
                put(out, "read around %lu", op->hist.around);
            else if (op->hist.back)
                put(out, "read backward");
            else
                put(out, "read from %lu", op->hist.from);
            if (op->hist.to != 0) put(out, " up to %lu", op->hist.to);
            break;
        case OP_FOLLOW:
            put(out, "subscribe %s, connection %u, ", history_text(h, op->follow.subscriber),
                op->follow.connection);
            if (op->follow.from == UNSAID)
                put(out, "from the end");
            else
                put(out, "after record %lu", op->follow.from);
            break;
        case OP_MARK:
            put(out, "advance cursor %s to %lu", history_text(h, op->mark.cursor), op->mark.value);
            break;
        case OP_MARKS:
            put(out, "read cursor %s", history_text(h, op->mark.cursor));
            break;
        case OP_ADD:
        case OP_KICK:
            put(out, "%s %s", op->f == OP_ADD ? "add" : "remove", history_text(h, op->member.who));
            break;
        case OP_SET:
            put(out, "set %s to %u", history_text(h, op->setting.key), op->setting.value);
            if (op->setting.if_version != UNSAID)
                put(out, " if its version is %lu", op->setting.if_version);
            break;
        case OP_GET:
            put(out, "read %s", history_text(h, op->setting.key));
            break;
        case OP_MEMBERS:
            put(out, "list members");
            if (op->members.after != 0) put(out, " after %s", history_text(h, op->members.after));
            break;
        case OP_UPLOAD:
            put(out, "upload keys");
            break;
        case OP_CLAIM:
            put(out, "claim a one-time key as request %lu", op->keys.id);
            break;
        case OP_ENQUEUE:
            put(out, "send to-device message %lu", op->keys.id);
            break;
        case OP_RECEIVE:
            put(out, "read the key queue from %lu", op->hist.from);
            break;
        case OP_ROSTER:
            put(out, "read the roster");
            break;
        case OP_CHANGE_ROSTER:
            put(out, "change members or devices as request %lu", op->keys.id);
            break;
        case OP_CONSUME:
            put(out, "consume page %lu", op->shared.page);
            break;
        case OP_COMMIT:
            put(out, "commit record %lu of page %lu", op->shared.last, op->shared.page);
            break;
        case OP_SEND_ENCRYPTED:
            put(out, "send an encrypted message for roster %lu", op->keys.value);
            break;
        default:
            put(out, "erase record %lu", op->erase.seq);
    }
    if (op->user != 0) put(out, ", by %s", who);
    if (op->node != 0) put(out, " on %s", history_text(h, op->node));
}

static void put_told(struct buf *out, const char *what, uint64_t value)
{
    if (value == UNSAID)
        put(out, "ok");
    else
        put(out, "%s %lu", what, value);
}

/* As many as fit in a line. */
static void describe_members(const struct history *h, const struct op_members *members,
                             struct buf *out)
{
    enum { TOLD_MAX = 3 };
    if (members->who_count == 0) put(out, "none");
    for (uint32_t i = 0; i < members->who_count && i < TOLD_MAX; i++)
        put(out, "%s%s", i == 0 ? "" : ", ", history_text(h, (name_t)members->who[i].key));
    if (members->who_count > TOLD_MAX) put(out, " ... %u in total", members->who_count);
    if (members->more) put(out, " and others");
}

static void describe_answer(const struct history *h, const struct op *op, struct buf *out)
{
    if (op->f == OP_SEND)
        put(out, "record %lu%s", op->send.seq, op->send.dup ? " (duplicate)" : "");
    if (op->f == OP_HIST) {
        put(out, "%u records", op->hist.entries_count);
        if (op->hist.entries_count > 0) put(out, " from %lu", op->hist.first);
        if (op->hist.head != UNSAID) put(out, " of %lu", op->hist.head);
    }
    if (op->f == OP_FOLLOW) put_told(out, "log length", op->follow.head);
    if (op->f == OP_MARK || op->f == OP_MARKS) put_told(out, "at", op->mark.result);
    if (op->f == OP_ADD || op->f == OP_KICK) put(out, "record %lu", op->member.seq);
    if (op->f == OP_ERASE || op->f == OP_UPLOAD || op->f == OP_ENQUEUE ||
        op->f == OP_CHANGE_ROSTER || op->f == OP_SEND_ENCRYPTED || op->f == OP_COMMIT)
        put(out, "ok");
    if (op->f == OP_CONSUME) put(out, "records %lu to %lu", op->shared.first, op->shared.last);
    if (op->f == OP_CLAIM) put(out, "key %lu", op->keys.value);
    if (op->f == OP_RECEIVE) put(out, "%u messages", op->hist.entries_count);
    if (op->f == OP_ROSTER) put(out, "version %lu", op->keys.value);
    if (op->f == OP_MEMBERS) describe_members(h, &op->members, out);
    if (op->f == OP_GET) put(out, "%u, ", op->setting.value);
    if (op->f == OP_SET || op->f == OP_GET) put_told(out, "version", op->setting.version);
}

void witness_describe(const struct history *h, struct witness witness, struct buf *out)
{
    if (witness.push) {
        const struct push *push = &h->pushes[witness.place];
        put(out, "%.6f s: %s %lu pushed to %s on connection %u", (double)push->time_ns / 1e9,
            push->what == PUSH_RECORD ? "record" : "cursor", push->seq,
            history_text(h, push->subscriber), push->connection);
        return;
    }
    const struct op *op = &h->ops[witness.place];
    put(out, "%.6f s: ", (double)op->invoked_ns / 1e9);
    describe_op(h, op, out);
    if (op->outcome == OP_OPEN) {
        put(out, ": no response");
        return;
    }
    put(out, "; %.6f s: ", (double)op->done_ns / 1e9);
    if (op->outcome == OP_OK)
        describe_answer(h, op, out);
    else
        put(out, "%s (%s)", op->outcome == OP_FAIL ? "failed" : "outcome unknown",
            history_why(op->why));
}

static void finding_print(const struct verdict *verdict, const struct finding *finding, FILE *out)
{
    const struct history *h = verdict->history;
    (void)fprintf(out, "\n%s: %s", check_rows[finding->check].name, finding->text);
    if (finding->log != 0) (void)fprintf(out, "\n    log %s", history_text(h, finding->log));
    if (finding->time_ns >= 0)
        (void)fprintf(out, "\n    at %.6f s", (double)finding->time_ns / 1e9);
    for (unsigned i = 0; i < finding->witnesses_count; i++) {
        struct buf text = {0};
        witness_describe(h, finding->witnesses[i], &text);
        (void)fprintf(out, "\n    %.*s", (int)text.len, (const char *)text.data);
        buf_free(&text);
    }
    (void)fprintf(out, "\n");
}

void verdict_print(const struct verdict *verdict, FILE *out)
{
    static const char *const endings[] = {"all checks passed", "inconclusive: too little happened",
                                          "VIOLATED"};
    for (int i = 0; i < CHECK_COUNT; i++) {
        uint64_t judged = verdict->checks[i].judged, found = verdict->checks[i].found;
        if (judged == 0 && found == 0)
            (void)fprintf(out,
                          "%-8s -        not checked: the history has too few such operations\n",
                          check_rows[i].name);
        else
            (void)fprintf(out, "%-8s %-8s %10lu checked, %lu found: %s\n", check_rows[i].name,
                          found == 0          ? "passed"
                          : i == CHECK_ENOUGH ? "too few"
                                              : "VIOLATED",
                          judged, found, check_rows[i].text);
    }
    for (size_t i = 0; i < verdict->findings_count; i++)
        finding_print(verdict, &verdict->findings[i], out);
    if (verdict->sends > 0)
        (void)fprintf(out, "\navailability: %.3f%% of %lu sends were acknowledged within 1 s\n",
                      verdict_availability(verdict), verdict->sends);
    int code = verdict_code(verdict);
    (void)fprintf(out, "\n%s\n", endings[code == 0 ? 0 : code == VERDICT_TOO_LITTLE ? 1 : 2]);
}
