/* jepsen/check/report.c -- gathers what the page shows, as JSON, and puts it into report.html.
 *
 * The page draws it; here is decided what is worth drawing. */
#include "jepsen/check/report.h"

#include <errno.h>
#include <jansson.h>
#include <stdlib.h>

#include "jepsen/check/report_impl.h"

/* report.html, as it stands in the source; the data go where it says so. */
__asm__(
    ".section .rodata\n"
    "report_page:\n"
    ".incbin \"" REPORT_PAGE
    "\"\n"
    ".byte 0\n"
    ".previous\n");
extern const char report_page[];
#define DATA_MARK "@DATA@"

static const char *const GUARANTEES[GUARANTEES_COUNT][2] = {
    [1] = {"G1",
           "Logs have no gaps, and their records are immutable and identical on every replica"},
    [2] = {"G2", "Acknowledged writes are never lost"},
    [3] = {"G3", "Transactions and reads of one log are linearizable"},
    [4] = {"G4", "A retried send is stored once, and in the order in which it was sent"},
    [5] = {"G5", "A subscriber gets every record once, in order, without a gap"},
    [6] = {"G6", "Conditions are evaluated atomically with the commit"},
    [7] = {"G7", "Cursors never move backward"},
    [8] = {"G8", "Erased payloads are gone from every file (not checked from histories)"},
    [9] = {"G9", "Replicas at the same index have the same history"},
    [10] = {"G10",
            "Damage on disk is detected and never served (checked in runs with the corrupt fault)"},
    [11] = {"G11", "A request that cannot be carried out is rejected and has no effect"},
    [12] = {"G12",
            "Room keys reach all devices of an encrypted chat's members, and no others (the "
            "server's part)"},
    [13] = {"G13", "Writes succeed whenever a majority of the nodes is up, even if it is slow"},
    [14] = {"Presence", "Presence is correct once the cluster is quiet (best effort)"},
};

double report_seconds(int64_t time_ns)
{
    return (double)time_ns / 1e9;
}

json_t *report_text(const char *text, size_t bytes)
{
    json_t *json = json_stringn(text, bytes);
    if (json != NULL) return json;
    char *plain = mem_string((struct slice){text, bytes});
    for (size_t i = 0; i < bytes; i++)
        if ((plain[i] & 0x80) != 0 || plain[i] == '\0') plain[i] = '?';
    json = json_stringn(plain, bytes);
    free(plain);
    return json;
}

/* The string of a name. */
static json_t *text_of(const struct history *h, name_t name)
{
    const char *text = history_text(h, name);
    return report_text(text, strlen(text));
}

/* ---- the verdict ---- */

/* That damage is never served shows only where there was some. */
static bool damaged(const struct history *h)
{
    for (size_t i = 0; i < h->faults_count; i++)
        if (strcmp(history_text(h, h->faults[i].name), "corrupt") == 0) return true;
    return false;
}

static json_t *guarantee(const struct verdict *v, int n)
{
    json_t *checks = json_array();
    const char *state = "unseen";
    for (int i = 0; i < CHECK_COUNT; i++) {
        uint64_t judged = v->checks[i].judged, found = v->checks[i].found;
        if ((check_rows[i].guarantees & GUARANTEE(n)) == 0 || judged + found == 0) continue;
        if (found > 0 || strcmp(state, "broken") == 0)
            state = "broken";
        else
            state = "held";
        json_array_append_new(checks, json_pack("{s:s, s:s, s:I, s:I}", "name", check_rows[i].name,
                                                "text", check_rows[i].text, "judged",
                                                (json_int_t)judged, "found", (json_int_t)found));
    }
    if (n == 10 && strcmp(state, "held") == 0 && !damaged(v->history)) state = "unseen";
    return json_pack("{s:s, s:s, s:s, s:o}", "name", GUARANTEES[n][0], "text", GUARANTEES[n][1],
                     "state", state, "checks", checks);
}

static void put_verdict(json_t *data, const struct verdict *v)
{
    static const struct {
        const char *state, *title, *summary;
    } ENDINGS[] = {
        {"held", "All checks passed",
         "The responses that clients received are consistent with every guarantee."},
        {"little", "Inconclusive",
         "No guarantee was violated, but the run was not demanding enough to be conclusive."},
        {"broken", "A guarantee was violated",
         "The cluster gave its clients contradictory responses, or none at all. The evidence is "
         "below."},
    };
    int code = verdict_code(v), ending = code == 0 ? 0 : code == VERDICT_TOO_LITTLE ? 1 : 2;
    json_t *guarantees = json_array(), *lacks = json_array();
    for (int i = 1; i < GUARANTEES_COUNT; i++)
        json_array_append_new(guarantees, guarantee(v, i));
    for (size_t i = 0; i < v->findings_count; i++)
        if (v->findings[i].check == CHECK_ENOUGH)
            json_array_append_new(lacks, json_string(v->findings[i].text));
    json_object_set_new(data, "verdict", json_string(ENDINGS[ending].state));
    json_object_set_new(data, "title", json_string(ENDINGS[ending].title));
    json_object_set_new(data, "summary", json_string(ENDINGS[ending].summary));
    json_object_set_new(data, "guarantees", guarantees);
    json_object_set_new(data, "lacks", lacks);
}

/* ---- the run ---- */

static void put_counts(json_t *data, const struct history *h)
{
    json_int_t sends = 0, unknown = 0, pushes = 0, faults = 0;
    for (size_t i = 0; i < h->ops_count; i++) {
        const struct op *op = &h->ops[i];
        sends += op->f == OP_SEND && op->outcome == OP_OK;
        unknown += op->f == OP_SEND && (op->outcome == OP_INFO || op->outcome == OP_OPEN);
    }
    for (size_t i = 0; i < h->pushes_count; i++)
        pushes += h->pushes[i].what == PUSH_RECORD;
    for (size_t i = 0; i < h->faults_count; i++)
        faults += h->faults[i].begins;
    json_object_set_new(
        data, "counts",
        json_pack("{s:I, s:I, s:I, s:I, s:I}", "operations", (json_int_t)h->ops_count, "sends",
                  sends, "pushes", pushes, "faults", faults, "unknown", unknown));
}

static json_t *span(int64_t from_ns, int64_t to_ns)
{
    return json_pack("{s:f, s:f}", "from", report_seconds(from_ns), "to", report_seconds(to_ns));
}

static void put_faults(json_t *data, const struct history *h)
{
    json_t *faults = json_array(), *unreachable = json_array();
    int64_t cut_ns = -1;
    for (size_t i = 0; i < h->faults_count; i++) {
        const struct fault *fault = &h->faults[i];
        int64_t end_ns = h->end_ns;
        for (size_t k = i; k < h->faults_count && end_ns == h->end_ns; k++)
            if (h->faults[k].id == fault->id && !h->faults[k].begins) end_ns = h->faults[k].time_ns;
        if (fault->begins) {
            json_t *one = span(fault->time_ns, end_ns);
            json_object_set_new(one, "name", text_of(h, fault->name));
            json_object_set_new(one, "target", text_of(h, fault->target));
            json_array_append_new(faults, one);
        }
        if (!fault->reachable && cut_ns < 0) cut_ns = fault->time_ns;
        if (fault->reachable && cut_ns >= 0) {
            json_array_append_new(unreachable, span(cut_ns, fault->time_ns));
            cut_ns = -1;
        }
    }
    if (cut_ns >= 0) json_array_append_new(unreachable, span(cut_ns, h->end_ns));
    json_object_set_new(data, "faults", faults);
    json_object_set_new(data, "unreachable", unreachable);
}

static void put_about(json_t *data, const struct history *h)
{
    json_t *about = json_object();
    for (size_t i = 0; i < h->abouts_count; i++)
        (void)json_object_set_new(about, history_text(h, h->abouts[i].key),
                                  text_of(h, h->abouts[i].value));
    json_object_set_new(data, "about", about);
}

/* ---- the page ---- */

static int page_write(const char *data, const char *path)
{
    const char *mark = strstr(report_page, DATA_MARK);
    FILE *file = fopen(path, "we");
    if (file == NULL) return err_from_errno(errno);
    CHECK(mark != NULL);
    (void)fwrite(report_page, 1, (size_t)(mark - report_page), file);
    (void)fputs(data, file);
    (void)fputs(mark + strlen(DATA_MARK), file);
    bool failed = ferror(file) != 0;
    return fclose(file) != 0 || failed ? ERR_IO : 0;
}

int report_write(const struct verdict *verdict, const char *path)
{
    const struct history *h = verdict->history;
    json_t *data = json_object();
    json_object_set_new(data, "seconds", json_real(report_seconds(h->end_ns)));
    put_verdict(data, verdict);
    put_counts(data, h);
    json_object_set_new(data, "availability", json_real(verdict_availability(verdict)));
    put_faults(data, h);
    put_about(data, h);
    report_series(data, h);
    report_leaders(data, h);
    report_findings(data, verdict);
    /* "</script>" in a name must not end the data. */
    char *text = json_dumps(data, JSON_COMPACT | JSON_ESCAPE_SLASH | JSON_REAL_PRECISION(12));
    json_decref(data);
    CHECK(text != NULL);
    int err = page_write(text, path);
    free(text);
    return err;
}

int report_judge(const char *history, const char *report)
{
    struct history *h;
    uint64_t line;
    int err = history_read(history, &h, &line);
    if (err == ERR_CORRUPT) {
        (void)fprintf(stderr,
                      "%s:%lu: this line is malformed or out of order: each process must alternate "
                      "between requests and responses\n",
                      history, line);
        return 1;
    }
    if (err != 0) {
        (void)fprintf(stderr, "%s: %s\n", history, err_text(err));
        return 1;
    }
    struct verdict *verdict = check_history(h);
    verdict_print(verdict, stdout);
    int code = verdict_code(verdict);
    err = report == NULL ? 0 : report_write(verdict, report);
    if (err != 0) {
        (void)fprintf(stderr, "%s: %s\n", report, err_text(err));
        code = code == 0 ? 1 : code;
    } else if (report != NULL) {
        (void)printf("%s\n", report);
    }
    verdict_free(verdict);
    (void)history_close(h);
    return code;
}
