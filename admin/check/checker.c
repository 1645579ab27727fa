/* admin/check/checker.c -- see checker.h.
 *
 * A copy may lag behind its source while a change is in progress. A difference is therefore only a
 * suspect at first. It is probed again until it goes away or changes, and is reported if it stays
 * the same for the whole waiting time.
 *
 * Memory does not grow with the data: the walk pauses to settle the suspects when their list is
 * full. Of a chat's messages, only each thread's last reply is read. */
#include "admin/check/checker.h"

#include <stdlib.h>

#include "admin/check/rules.h"
#include "chatd/db/cluster.h"
#include "chatd/db/conflicts.h"
#include "chatd/erasure/erase.h"
#include "chatd/outbox/kinds.h"
#include "log/base/bytes.h"

enum {
    PARALLEL_MAX = 32,
    SUSPECTS_MAX = 20000,
    PAGE = 1000,
    POLL_MS = 250, /* The first pause between two probes of a suspect. It doubles each time. */
    POLL_MS_MAX = 4000,
};

struct comparison {
    struct check *check;
    const struct check_rule *rule;
    struct probe probe;
    struct comparison *next;
    char names[]; /* The stream, and then the subject. */
};

/* ---- one comparison ---- */

static int run_probe(struct task *task, const struct comparison *one, bool repair,
                     uint64_t *difference)
{
    struct probe probe = one->probe;
    probe.repair = repair;
    probe.difference = 0;
    int err = one->rule->run(task, &probe);
    /* A value that cannot be decoded is a problem of this item, and not the end of the check. */
    *difference = err == ERR_CORRUPT ? UINT64_MAX : probe.difference;
    return err == ERR_CORRUPT ? 0 : err;
}

static int report(struct task *task, const struct comparison *one)
{
    struct check *check = one->check;
    struct slice stream = one->probe.stream, subject = one->probe.subject;
    uint64_t difference = one->probe.difference;
    int err = 0;
    if (check->options->repair) {
        (void)RETRY_CONFLICTS(task, run_probe(task, one, true, &difference));
        err = run_probe(task, one, false, &difference); /* This also shows a failed repair. */
    }
    bool repaired = err == 0 && difference == 0;
    check->repaired_count += repaired;
    if (check->problems_count++ < CHECK_LISTED_MAX && check->table != NULL)
        output_row(check->table,
                   json_pack("{s:s, s:o, s:o, s:s, s:b}", "rule", one->rule->name, "stream",
                             json_of_text(stream), "subject", json_of_text(subject), "problem",
                             one->rule->problem, "repaired", repaired),
                   "%.*s\t%.*s\t%s%s", (int)stream.len, (const char *)stream.data, (int)subject.len,
                   (const char *)subject.data, one->rule->problem, repaired ? " (repaired)" : "");
    return err;
}

/* An erasure may run for hours, and its user's copies disagree meanwhile. */
static bool is_being_erased(struct task *task, struct slice user)
{
    struct intent erasure = {&ERASURE_INTENT, .stream = db_name(task, USER_STREAM, user)};
    return id_valid(user) && intent_load(task, &erasure) == 0 && erasure.version != 0;
}

static void compare(struct task *task, void *arg)
{
    struct comparison *one = arg;
    struct check *check = one->check;
    uint64_t difference = 0, before = one->probe.difference;
    int err = check->err != 0 ? check->err : run_probe(task, one, false, &difference);
    bool lasts = err == 0 && difference != 0 && (before == 0 || before == difference) &&
                 !is_being_erased(task, one->probe.owner);
    if (lasts && check->deciding) err = report(task, one);
    if (lasts && !check->deciding) {
        one->probe.difference = difference;
        one->next = check->suspects;
        check->suspects = one;
        check->suspects_count++;
    } else {
        free(one);
    }
    if (check->err == 0) check->err = err;
    check->running_count--;
    if (check->waiting) task_wake(check->task, 0);
    check->waiting = false;
}

static void wait_until_running(struct check *check, unsigned count_max)
{
    while (check->running_count > count_max) {
        check->waiting = true;
        (void)task_wait(check->task);
    }
}

/* Takes ownership of the comparison. */
static void start(struct check *check, struct comparison *one)
{
    wait_until_running(check, PARALLEL_MAX - 1);
    check->running_count++;
    task_start(task_create(check->task->scheduler), compare, one);
}

static void settle_suspects(struct check *check)
{
    struct env *env = check->task->env;
    wait_until_running(check, 0);
    uint64_t until_ms = env_now_ms(env) + check->options->wait_s * 1000;
    for (uint64_t pause_ms = POLL_MS; check->suspects != NULL;) {
        output_progress("checking: waiting up to %" PRIu64 " s in all (--wait) for %" PRIu64
                        " difference%s to go away",
                        check->options->wait_s, PLURAL(check->suspects_count));
        if (check->err == 0) check->err = task_sleep(check->task, pause_ms);
        if (pause_ms < POLL_MS_MAX) pause_ms *= 2;
        struct comparison *one = check->suspects, *next;
        check->suspects = NULL;
        check->suspects_count = 0;
        check->deciding = env_now_ms(env) >= until_ms;
        for (; one != NULL; one = next) {
            next = one->next;
            start(check, one);
        }
        wait_until_running(check, 0);
    }
    check->deciding = false;
}

/* ---- the walk ---- */

static void add(struct check *check, const struct check_rule *rule, struct slice stream,
                struct slice subject)
{
    if (check->suspects_count >= SUSPECTS_MAX) settle_suspects(check);
    struct comparison *one = mem_zero(sizeof(*one) + stream.len + subject.len);
    stream.data = memcpy(one->names, stream.data, stream.len);
    subject.data = memcpy(one->names + stream.len, subject.data, subject.len);
    one->check = check;
    one->rule = rule;
    one->probe = (struct probe){
        stream, slice_from(stream, rule->streams != NULL ? strlen(rule->streams) : 0),
        .subject = subject};
    start(check, one);
    output_progress("checking: partition %u of %u, %" PRIu64 " comparisons so far", check->part + 1,
                    client_partitions(check->task->client), ++check->comparisons_count);
}

static int add_attributes(struct check *check, const struct check_rule *rule, struct slice stream)
{
    struct db_scan *scan =
        db_scan(check->task, query_attributes(stream, slice_str(rule->keys), PAGE));
    struct buf *previous = task_buf(check->task);
    for (struct item_view item; check->err == 0 && db_next_item(scan, &item);) {
        struct slice rest = slice_from(item.key, strlen(rule->keys));
        struct slice subject = rule->by_first_part ? slice_split(&rest, '/') : rest;
        if (rule->by_first_part && slice_equal(subject, buf_bytes(previous))) continue;
        previous->len = 0;
        buf_append(previous, subject);
        add(check, rule, stream, subject);
    }
    return scan->err;
}

/* C programs may keep their own streams under any name, so a prefix is not enough. */
static bool applies(const struct check_rule *rule, struct slice stream)
{
    struct slice owner;
    if (rule->streams == NULL) return stream_has_intents(stream);
    if (rule->streams[strlen(rule->streams) - 1] != '/') return slice_is(stream, rule->streams);
    return slice_after(stream, rule->streams, &owner) &&
           (id_valid(owner) || chat_parse(stream, NULL, NULL) != CHAT_INVALID ||
            ((slice_starts(stream, THREADS_STREAM) || slice_starts(stream, HELD_STREAM)) &&
             chat_parse(owner, NULL, NULL) != CHAT_INVALID));
}

static int check_stream(void *arg, struct slice stream, const struct stream_head *head)
{
    static const struct check_rule *const TABLES[] = {CHAT_RULES, USER_RULES, ORG_RULES};
    struct check *check = arg;
    int err = 0;
    (void)head;
    check->streams_count++;
    for (size_t i = 0; i < ARRAY_COUNT(TABLES); i++) {
        for (const struct check_rule *rule = TABLES[i]; rule->name != NULL && err == 0; rule++) {
            if (!applies(rule, stream)) continue;
            if (rule->keys == NULL)
                add(check, rule, stream, slice_str(""));
            else
                err = add_attributes(check, rule, stream);
        }
    }
    return err != 0 ? err : check->err;
}

void check_copies(struct check *check)
{
    struct client *client = check->task->client;
    add(check, &RETENTION_RULE, slice_str(RULE_STREAMS), slice_str(""));
    for (; check->part < client_partitions(client) && check->err == 0; check->part++) {
        struct client_changed walk = {.part = (part_t)check->part};
        int err = db_changed(check->task, &walk, check_stream, check);
        if (check->err == 0) check->err = err;
    }
    settle_suspects(check);
}
