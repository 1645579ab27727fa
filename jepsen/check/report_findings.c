/* jepsen/check/report_findings.c -- contradictions, each with what went on around its witnesses.
 *
 * Witnesses may lie far apart: those within NEAR_NS of each other share a panel. */
#include <stdio.h>
#include <stdlib.h>

#include "jepsen/check/report_impl.h"

enum { SHOWN_MAX = 70 /* In a panel: more cannot be told apart. */ };
#define NEAR_NS 1000000000
#define MARGIN_NS 2000000 /* Around a panel, at least. */

/* Something that happened, and how far from the middle of the panel. */
struct shown {
    struct witness what;
    bool witness;
    int64_t from_ns, to_ns, away_ns;
};
struct panel {
    int64_t from_ns, to_ns;
    struct shown *shown;
    size_t count;
};

static struct shown shown_of(const struct history *h, struct witness what)
{
    if (what.push) {
        int64_t at = h->pushes[what.place].time_ns;
        return (struct shown){.what = what, .from_ns = at, .to_ns = at};
    }
    const struct op *op = &h->ops[what.place];
    int64_t end = op->outcome == OP_OPEN ? h->end_ns : op->done_ns;
    return (struct shown){.what = what, .from_ns = op->invoked_ns, .to_ns = end};
}

static int by_distance(const void *a, const void *b)
{
    const struct shown *x = a, *y = b;
    if (x->witness != y->witness) return x->witness ? -1 : 1;
    return x->away_ns < y->away_ns ? -1 : x->away_ns > y->away_ns;
}

static int by_begin(const void *a, const void *b)
{
    const struct shown *x = a, *y = b;
    return x->from_ns < y->from_ns ? -1 : x->from_ns > y->from_ns;
}

static void consider(struct panel *panel, const struct finding *finding, struct shown shown)
{
    int64_t middle = panel->from_ns + (panel->to_ns - panel->from_ns) / 2;
    if (shown.to_ns < panel->from_ns || shown.from_ns > panel->to_ns) return;
    for (unsigned i = 0; i < finding->witnesses_count; i++)
        if (finding->witnesses[i].push == shown.what.push &&
            finding->witnesses[i].place == shown.what.place)
            shown.witness = true;
    shown.away_ns = shown.from_ns > middle ? shown.from_ns - middle : middle - shown.from_ns;
    if ((panel->count & (panel->count - 1)) == 0)
        panel->shown = mem_resize(
            panel->shown, (panel->count == 0 ? 1 : panel->count * 2) * sizeof(*panel->shown));
    panel->shown[panel->count++] = shown;
}

/* Who did it, or was told. */
static const char *lane(const struct history *h, struct witness what)
{
    if (what.push) return history_text(h, h->pushes[what.place].subscriber);
    const struct op *op = &h->ops[what.place];
    name_t who = op->user;
    if (who == 0 && op->f == OP_SEND) who = op->send.producer;
    if (who == 0 && op->f == OP_FOLLOW) who = op->follow.subscriber;
    return who == 0 ? "clients" : history_text(h, who);
}

static json_t *described(const struct history *h, struct witness what)
{
    struct buf text = {0};
    witness_describe(h, what, &text);
    json_t *json = report_text((const char *)text.data, text.len);
    buf_free(&text);
    return json;
}

static json_t *shown_json(const struct history *h, const struct shown *shown)
{
    static const char *const TYPES[] = {"info", "ok", "fail", "info"}; /* By enum op_outcome. */
    const char *who = lane(h, shown->what);
    const char *type = shown->what.push ? "push" : TYPES[h->ops[shown->what.place].outcome];
    return json_pack("{s:o, s:s, s:f, s:f, s:b, s:o}", "who", report_text(who, strlen(who)), "type",
                     type, "from", report_seconds(shown->from_ns), "to",
                     report_seconds(shown->to_ns), "witness", shown->witness, "text",
                     described(h, shown->what));
}

static json_t *panel_json(const struct history *h, const struct finding *finding,
                          struct panel *panel)
{
    json_t *ops = json_array();
    for (size_t i = 0; i < h->ops_count; i++)
        if (h->ops[i].log == finding->log)
            consider(panel, finding, shown_of(h, (struct witness){false, (uint32_t)i}));
    for (size_t i = 0; i < h->pushes_count; i++)
        if (h->pushes[i].log == finding->log)
            consider(panel, finding, shown_of(h, (struct witness){true, (uint32_t)i}));
    if (panel->count > 0) qsort(panel->shown, panel->count, sizeof(*panel->shown), by_distance);
    if (panel->count > SHOWN_MAX) panel->count = SHOWN_MAX;
    if (panel->count > 0) qsort(panel->shown, panel->count, sizeof(*panel->shown), by_begin);
    for (size_t i = 0; i < panel->count; i++)
        json_array_append_new(ops, shown_json(h, &panel->shown[i]));
    free(panel->shown);
    return json_pack("{s:f, s:f, s:o}", "from", report_seconds(panel->from_ns), "to",
                     report_seconds(panel->to_ns), "ops", ops);
}

static json_t *panels(const struct history *h, const struct finding *finding)
{
    json_t *list = json_array();
    struct shown witnesses[WITNESSES_MAX];
    unsigned count = finding->witnesses_count;
    for (unsigned i = 0; i < count; i++)
        witnesses[i] = shown_of(h, finding->witnesses[i]);
    if (count > 0) qsort(witnesses, count, sizeof(*witnesses), by_begin);
    for (unsigned i = 0, next; i < count; i = next) {
        struct panel panel = {.from_ns = witnesses[i].from_ns, .to_ns = witnesses[i].to_ns};
        for (next = i + 1; next < count && witnesses[next].from_ns < panel.to_ns + NEAR_NS; next++)
            if (witnesses[next].to_ns > panel.to_ns) panel.to_ns = witnesses[next].to_ns;
        int64_t margin = MARGIN_NS + (panel.to_ns - panel.from_ns) / 4;
        panel.from_ns = panel.from_ns > margin ? panel.from_ns - margin : 0;
        panel.to_ns += margin;
        json_array_append_new(list, panel_json(h, finding, &panel));
    }
    return list;
}

/* "G1 G10", for what a check protects. */
static void guarantees(enum check check, char *out, size_t room)
{
    size_t used = 0;
    out[0] = '\0';
    for (int n = 1; n < GUARANTEES_COUNT; n++)
        if ((check_rows[check].guarantees & GUARANTEE(n)) != 0 && n <= 12)
            used += (size_t)snprintf(out + used, room - used, "%sG%d", used > 0 ? " " : "", n);
}

static json_t *finding_json(const struct history *h, const struct finding *finding)
{
    char protects[32];
    json_t *witnesses = json_array();
    const char *log = history_text(h, finding->log);
    json_t *at = finding->time_ns < 0 ? json_null() : json_real(report_seconds(finding->time_ns));
    for (unsigned i = 0; i < finding->witnesses_count; i++)
        json_array_append_new(witnesses, described(h, finding->witnesses[i]));
    guarantees(finding->check, protects, sizeof(protects));
    return json_pack("{s:s, s:s, s:o, s:o, s:o, s:o, s:o}", "check",
                     check_rows[finding->check].name, "guarantees", protects, "text",
                     report_text(finding->text, strlen(finding->text)), "log",
                     report_text(log, strlen(log)), "at", at, "witnesses", witnesses, "panels",
                     panels(h, finding));
}

void report_findings(json_t *data, const struct verdict *verdict)
{
    json_t *findings = json_array();
    uint64_t all = 0;
    for (int i = 0; i < CHECK_COUNT; i++)
        all += i == CHECK_ENOUGH ? 0 : verdict->checks[i].found;
    for (size_t i = 0; i < verdict->findings_count; i++)
        if (verdict->findings[i].check != CHECK_ENOUGH)
            json_array_append_new(findings, finding_json(verdict->history, &verdict->findings[i]));
    json_object_set_new(data, "hidden",
                        json_integer((json_int_t)(all - json_array_size(findings))));
    json_object_set_new(data, "findings", findings);
}
