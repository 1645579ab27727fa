/* admin/data/keep.c -- parley keep: how long a stream's records stay. */
#include <inttypes.h>
#include <stdio.h>

#include "admin/cli/audit.h"
#include "admin/cli/survey.h"
#include "admin/data/org_keep.h"
#include "log/base/level.h"
#include "raft/part/keep.h"

enum { WAIT_MS = 15000, DAY_MS = 24 * 3600 * 1000 };

struct keeping {
    struct cli *cli;
    struct cli_link link;
    struct client_query query;
    struct client_txn txn;
    bool done;
    int err;
};

static void query_done(struct client_query *query, int err)
{
    struct keeping *keeping = CONTAINER_OF(query, struct keeping, query);
    keeping->err = err;
    keeping->done = true;
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct keeping *keeping = CONTAINER_OF(txn, struct keeping, txn);
    (void)after_ms;
    keeping->err = err != 0 ? err : outcome->status;
    keeping->done = true;
}

static void policy_read(struct keeping *keeping)
{
    keeping->done = false;
    keeping->query.query = (struct store_query){.kind = STORE_ATTRIBUTES,
                                                .stream = slice_str(keeping->cli->words[0]),
                                                .prefix = slice_str(KEEP_PREFIX),
                                                .limit_count = 16,
                                                .limit_bytes = VALUE_BYTES_MAX};
    keeping->query.done = query_done;
    client_query(keeping->link.client, &keeping->query);
    if (!cli_run(&keeping->link, &keeping->done, WAIT_MS)) keeping->err = ERR_TIMEOUT;
}

static struct txn_set number_set(const char *key, uint64_t number, char text[24])
{
    struct txn_set set = {.key = slice_str(key), .flags = TXN_SET_DROP};
    if (number == 0) return set;
    snprintf(text, 24, "%" PRIu64, number);
    return (struct txn_set){.key = slice_str(key), .value = slice_str(text)};
}

/* 0, or an exit code after its message; keeping->err tells how it ended. */
static int policy_write(struct keeping *keeping)
{
    const struct cli *cli = keeping->cli;
    char ms[24], bytes[24];
    struct txn_set sets[] = {number_set(KEEP_MS, cli->days * DAY_MS, ms),
                             number_set(KEEP_BYTES, cli->bytes, bytes)};
    if (cli->forever)
        sets[0] = (struct txn_set){.key = slice_str(KEEP_MS), .value = slice_str("0")};
    struct txn txn = {
        .stream = slice_str(cli->words[0]), .sets = sets, .sets_count = ARRAY_COUNT(sets)};
    struct audit *audit;
    char how[96] = "forever", days[48] = "";
    if (cli->as_all) snprintf(how, sizeof(how), "as all chats");
    if (cli->days > 0) snprintf(days, sizeof(days), "%" PRIu64 " day%s ", PLURAL(cli->days));
    if (cli->bytes > 0)
        snprintf(how, sizeof(how), "%s%" PRIu64 " bytes", days, cli->bytes);
    else if (cli->days > 0)
        snprintf(how, sizeof(how), "%" PRIu64 " day%s", PLURAL(cli->days));
    int rv = record_begin(cli, &keeping->link, "keep", cli->words[0], how, &audit);
    if (rv != 0) return rv;
    keeping->done = false;
    keeping->txn = (struct client_txn){.txn = &txn, .done = txn_done};
    client_txn(keeping->link.client, &keeping->txn);
    if (!cli_run(&keeping->link, &keeping->done, WAIT_MS)) keeping->err = ERR_TIMEOUT;
    record_end(&keeping->link, audit, keeping->err);
    return 0;
}

/* Below LEVEL_TRIM nobody would trim anything. 0: there is no cluster, which cli_open tells. */
static int level_check(struct cli *cli)
{
    struct survey survey;
    int rv = survey_make(cli, &survey);
    if (rv != 0) return rv;
    unsigned level = survey_level(&survey);
    survey_free(&survey);
    if (level == 0 || level >= LEVEL_TRIM) return 0;
    return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(ERR_LEVEL));
}

/* What the attribute says. False: it is not there. */
static bool policy_find(const struct keeping *keeping, const char *key, uint64_t *number)
{
    struct reader r = reader_of(buf_bytes(&keeping->query.query.rows));
    while (reader_left(&r) > 0 && !r.failed) {
        struct item_view item;
        item_decode(&r, &item);
        if (r.failed || !slice_equal(item.key, slice_str(key))) continue;
        *number = keep_number(item.value);
        return true;
    }
    return false;
}

static void policy_print(struct keeping *keeping)
{
    const struct stream_head *head = &keeping->query.query.head;
    uint64_t ms = 0, bytes = 0;
    bool own = policy_find(keeping, KEEP_MS, &ms);
    (void)policy_find(keeping, KEEP_BYTES, &bytes);
    if (!own) keeping->err = org_keep_of(&keeping->link, slice_str(keeping->cli->words[0]), &ms);
    if (keeping->err != 0) return;
    if (keeping->cli->json) {
        printf("{\"first\":%" PRIu64 ",\"last\":%" PRIu64, head->first, head->last);
        if (ms > 0) printf(",\"keep_ms\":%" PRIu64, ms);
        if (bytes > 0) printf(",\"keep_bytes\":%" PRIu64, bytes);
        printf("}\n");
        return;
    }
    if (head->first > head->last)
        printf("no records; kept:");
    else
        printf("records %" PRIu64 " to %" PRIu64 "; kept:", head->first, head->last);
    if (ms > 0)
        printf(" %g day%s%s", (double)ms / DAY_MS, ms == DAY_MS ? "" : "s",
               own ? "" : " as all of its kind");
    if (bytes > 0) printf("%s the last %" PRIu64 " bytes", ms > 0 ? "," : "", bytes);
    printf(ms + bytes > 0 ? "\n" : " all\n");
}

int command_keep(struct cli *cli)
{
    struct keeping keeping = {.cli = cli};
    bool limits = cli->days > 0 || cli->bytes > 0, writes = limits || cli->forever || cli->as_all;
    if (cli->forever && limits)
        return cli_fail(EXIT_USAGE, "--forever is without --days and --bytes");
    if (cli->as_all && (limits || cli->forever))
        return cli_fail(EXIT_USAGE, "--as-all is without --days, --bytes and --forever");
    if (strlen(cli->words[0]) > STREAM_NAME_BYTES_MAX || cli->words[0][0] == '\0')
        return cli_fail(EXIT_USAGE, "a stream's name has 1 to %d bytes", STREAM_NAME_BYTES_MAX);
    int rv = writes ? cli_acts(cli) : 0;
    if (rv == 0 && writes) rv = level_check(cli);
    if (rv == 0) rv = cli_open(cli, &keeping.link, true);
    if (rv != 0) return rv;
    policy_read(&keeping);
    if (keeping.err == 0 && writes) {
        buf_free(&keeping.query.query.rows);
        rv = policy_write(&keeping);
        if (rv == 0 && keeping.err == 0) policy_read(&keeping);
    }
    if (rv == 0 && keeping.err == 0) policy_print(&keeping);
    buf_free(&keeping.query.query.rows);
    cli_close(&keeping.link);
    if (rv != 0 || keeping.err == 0) return rv;
    return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(keeping.err));
}
