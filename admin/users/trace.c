/* admin/users/trace.c -- parley trace: one person's requests as front-ends answer them, with times.
 *
 * The command names the person in the organisation's settings, for LEASE_MS at a time: so it ends
 * by itself when the command is killed. Front-ends tell each request by a signal
 * (chatd/live/journal.h). */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "admin/cli/audit.h"
#include "admin/cli/terminal.h"
#include "admin/users/people.h"
#include "chatd/db/schema.h"
#include "chatd/proto/json.h"

enum {
    SECONDS_DEFAULT = 600,
    WAIT_MS = 15000,
    LEASE_MS = 5 * 60 * 1000, /* The clocks of front-ends may be ahead by most of it. */
    RENEW_MS = 20 * 1000,
};

struct tracing {
    const struct cli *cli;
    struct cli_link link;
    const char *user;
    struct client_txn txn;
    int err;
    bool done, listens, over;
};

static double number_of(json_t *tree, const char *key)
{
    return json_number_value(json_object_get(tree, key));
}

static void line_print(json_t *told)
{
    char clock[16];
    struct tm parts;
    int64_t ms = json_integer_value(json_object_get(told, "ts"));
    time_t seconds = (time_t)(ms / 1000);
    CHECK(gmtime_r(&seconds, &parts) != NULL && strftime(clock, sizeof(clock), "%T", &parts) > 0);
    printf("%s.%03d  %-12s %.0f %-8s %8.1f ms  %s  ", clock, (int)(ms % 1000),
           json_member_text(told, "op"), number_of(told, "code"), json_member_text(told, "t"),
           number_of(told, "us") / 1000, json_member_text(told, "front"));
    terminal_text(slice_str(json_member_text(told, "d")));
    if (json_object_get(told, "c") != NULL) {
        fputs("  ", stdout);
        terminal_text(slice_str(json_member_text(told, "c")));
        printf(" in partition %.0f", number_of(told, "part"));
    }
    if (json_object_get(told, "commit_us") != NULL)
        printf(", whose leader took %.1f ms", number_of(told, "commit_us") / 1000);
}

static void heard(void *arg, struct slice payload)
{
    struct tracing *tracing = arg;
    json_t *told = json_loadb(payload.data, payload.len, 0, NULL);
    const char *chat = json_member_text(told, "c");
    if (chat[0] != '\0')
        json_object_set_new(
            told, "part", json_integer(client_partition_of(tracing->link.client, slice_str(chat))));
    if (strcmp(json_member_text(told, "u"), tracing->user) == 0) {
        if (tracing->cli->json)
            terminal_json(told);
        else
            line_print(told);
        if (putchar('\n') == EOF || fflush(stdout) != 0) tracing->over = true;
    }
    json_decref(told);
}

static void started(void *arg, const struct stream_head *head)
{
    (void)head;
    ((struct tracing *)arg)->listens = true;
}

static void named(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct tracing *tracing = CONTAINER_OF(txn, struct tracing, txn);
    (void)after_ms;
    tracing->err = err != 0 ? err : outcome->status;
    tracing->done = true;
}

/* Tell front-ends to trace the user, or no longer. 0, or an ERR_*. */
static int name(struct tracing *tracing, bool on)
{
    struct buf value = {0};
    buf_u64(&value, (uint64_t)env_wall_ms(tracing->link.env) + LEASE_MS);
    buf_slice(&value, slice_str(tracing->user));
    const struct txn_set set = {.key = slice_str(ORG_TRACE),
                                .value = on ? buf_bytes(&value) : slice_str(""),
                                .flags = on ? 0 : TXN_SET_DROP};
    const struct txn txn = {.stream = slice_str(ORG_STREAM), .sets = &set, .sets_count = 1};
    tracing->done = false;
    tracing->txn = (struct client_txn){.txn = &txn, .done = named};
    client_txn(tracing->link.client, &tracing->txn);
    buf_free(&value);
    return cli_run(&tracing->link, &tracing->done, WAIT_MS) ? tracing->err : ERR_TIMEOUT;
}

static void interrupted(void *arg)
{
    ((struct tracing *)arg)->over = true;
}

/* It goes on while the cluster has trouble: that is when people want it. */
static int follow(struct tracing *tracing)
{
    static const struct tail_handlers HANDLERS = {.started = started, .signal = heard};
    struct cli_link *link = &tracing->link;
    uint64_t seconds = tracing->cli->seconds > 0 ? tracing->cli->seconds : SECONDS_DEFAULT;
    struct client_tail *tail =
        client_tail_open(link->client, slice_str(TRACE_STREAM), TAIL_HEADS,
                         (struct tail_position){0, 0}, false, &HANDLERS, tracing);
    int err = env_uv_on_term(link->uv, interrupted, tracing);
    if (err == 0)
        err = cli_run(link, &tracing->listens, WAIT_MS) ? name(tracing, true) : ERR_TIMEOUT;
    if (err == 0 && !tracing->cli->json)
        fprintf(stderr, "parley: follows %s for %llu s; times are UTC\n", tracing->user,
                (unsigned long long)seconds);
    uint64_t now_ms = env_now_ms(link->env), until_ms = now_ms + seconds * 1000;
    for (; err == 0 && now_ms < until_ms; now_ms = env_now_ms(link->env)) {
        if (cli_run(link, &tracing->over,
                    until_ms - now_ms < RENEW_MS ? until_ms - now_ms : RENEW_MS))
            break;
        (void)name(tracing, true);
    }
    if (err == 0) (void)name(tracing, false);
    client_tail_close(tail);
    return err;
}

int command_trace(struct cli *cli)
{
    struct tracing tracing = {.cli = cli};
    struct person_view person;
    struct audit *audit;
    int rv = cli_open(cli, &tracing.link, true);
    if (rv != 0) return rv;
    rv = people_find_any(&tracing.link, cli->words[0], &person);
    if (rv == 0 && !person.known && !cli->json)
        fprintf(stderr, "parley: %s is nobody in `parley user list`, and is taken for an id\n",
                person.id);
    tracing.user = person.id;
    if (rv == 0) rv = record_begin(cli, &tracing.link, "trace", person.id, "", &audit);
    if (rv == 0) {
        int err = follow(&tracing);
        record_end(&tracing.link, audit, err);
        if (err != 0) rv = cli_fail(EXIT_FAILED, "%s", err_text(err));
    }
    people_free(&person, 1);
    cli_close(&tracing.link);
    return rv;
}
