/* admin/check/check.c -- parley check, which applies the rules of rules.h to every stream.
 *
 * A copy may lag behind its source while a change is in progress. A difference is therefore only a
 * suspect at first. It is probed again until it goes away or changes, and is reported if it stays
 * the same for the whole waiting time.
 *
 * Memory does not grow with the data: the walk pauses to settle the suspects when their list is
 * full. Of a chat's messages, only each thread's last reply is read. */
#include <stdlib.h>

#include "admin/check/rules.h"
#include "admin/cli/audit.h"
#include "chatd/db/cluster.h"
#include "chatd/db/conflicts.h"
#include "chatd/outbox/kinds.h"
#include "log/base/bytes.h"
#include "log/base/level.h"

enum {
    PARALLEL_MAX = 32,
    SUSPECTS_MAX = 20000,
    LISTED_MAX = 1000, /* Further problems are only counted. */
    PAGE = 1000,
    POLL_MS = 250, /* The first pause between two probes of a suspect. It doubles each time. */
    POLL_MS_MAX = 4000,
};

struct check_options {
    bool repair;
    uint64_t wait_s;
};

static const struct command_option OPTIONS[] = {
    {"repair", NULL, "Correct each copy that differs from its source",
     OPTION_FLAG(check_options, repair)},
    {"wait", "SECONDS", "Report a difference only if it lasts this long",
     OPTION_NUMBER(check_options, wait_s, 1, 3600, "seconds", 90)},
    {0},
};

struct check {
    struct task *task;
    const struct check_options *options;
    int err; /* The first error of any probe. */
    unsigned part, running_count, suspects_count;
    bool waiting;  /* `task` waits for a probe to end. */
    bool deciding; /* The suspects have had their time. */
    struct comparison *suspects;
    uint64_t streams_count, comparisons_count, problems_count, repaired_count;
    struct output_table table;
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
    *difference = probe.difference;
    return err;
}

static int report(struct task *task, const struct comparison *one)
{
    struct check *check = one->check;
    struct slice stream = one->probe.stream, subject = one->probe.subject;
    uint64_t difference = one->probe.difference;
    int err = 0;
    if (check->options->repair) {
        err = RETRY_CONFLICTS(task, run_probe(task, one, true, &difference));
        if (err == 0) err = run_probe(task, one, false, &difference);
    }
    bool repaired = err == 0 && difference == 0;
    check->repaired_count += repaired;
    if (check->problems_count++ < LISTED_MAX)
        output_row(&check->table,
                   json_pack("{s:s, s:o, s:o, s:s, s:b}", "rule", one->rule->name, "stream",
                             json_of_text(stream), "subject", json_of_text(subject), "problem",
                             one->rule->problem, "repaired", repaired),
                   "%.*s\t%.*s\t%s%s", (int)stream.len, (const char *)stream.data, (int)subject.len,
                   (const char *)subject.data, one->rule->problem, repaired ? " (repaired)" : "");
    return err;
}

static void compare(struct task *task, void *arg)
{
    struct comparison *one = arg;
    struct check *check = one->check;
    uint64_t difference = 0, before = one->probe.difference;
    int err = check->err != 0 ? check->err : run_probe(task, one, false, &difference);
    bool lasts = err == 0 && difference != 0 && (before == 0 || before == difference);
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
        output_progress("checking: waiting to see whether %" PRIu64 " difference%s will last",
                        PLURAL(check->suspects_count));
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
            (slice_starts(stream, THREADS_STREAM) &&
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

static int print_result(struct check *check)
{
    uint64_t left = check->problems_count - check->repaired_count;
    output_json(json_pack(
        "{s:b, s:o, s:o, s:o, s:o, s:o}", "complete", check->err == 0, "streams",
        json_of_uint(check->streams_count), "comparisons", json_of_uint(check->comparisons_count),
        "found", json_of_uint(check->problems_count), "repaired",
        json_of_uint(check->repaired_count), "problems", output_table_finish(&check->table)));
    if (check->problems_count > LISTED_MAX)
        output_text("and %" PRIu64 " more\n", check->problems_count - LISTED_MAX);
    if (check->err != 0)
        return cli_fail(EXIT_FAILED, "the check is incomplete: %s", err_text(check->err));
    output_text("checked %" PRIu64 " stream%s: %" PRIu64 " problem%s", PLURAL(check->streams_count),
                PLURAL(check->problems_count));
    if (check->options->repair)
        output_text(", %" PRIu64 " repaired", check->repaired_count);
    else if (left > 0)
        output_text("; run `parley check --repair`");
    output_text("\n");
    return left == 0 ? EXIT_FINE : EXIT_UNHEALTHY;
}

static int run(struct cli *cli)
{
    struct check check = {.options = cli->options};
    struct audit *audit = NULL;
    bool repair = check.options->repair;
    int rv = repair ? cli_connect_to_change(cli) : cli_connect(cli);
    if (rv == 0 && client_level(cli->link->client) < LEVEL_WORKPLACE)
        return cli_fail(EXIT_FAILED, "%s", err_text(ERR_LEVEL));
    if (rv == 0 && repair) rv = record_begin(cli, cli->link, "check.repair", "", "", &audit);
    if (rv != 0) return rv;
    check.task = cli->link->task;
    add(&check, &RETENTION_RULE, slice_str(RULE_STREAMS), slice_str(""));
    for (; check.part < client_partitions(cli->link->client) && check.err == 0; check.part++) {
        struct client_changed walk = {.part = (part_t)check.part};
        int err = db_changed(check.task, &walk, check_stream, &check);
        if (check.err == 0) check.err = err;
    }
    settle_suspects(&check);
    if (repair) record_end(cli->link, audit, check.err);
    return print_result(&check);
}

const struct command COMMAND_CHECK = {
    .name = "check",
    .summary = "Compare chat lists, directories and other derived data with their sources",
    .details = "People can keep chatting meanwhile. The exit code is 10 if a problem remains.",
    .example = "parley check --repair",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(check_options, OPTIONS),
    .run = run,
};
