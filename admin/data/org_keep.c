/* admin/data/org_keep.c -- parley org keep: see org_keep.h. */
#include "admin/data/org_keep.h"

#include <inttypes.h>
#include <stdio.h>

#include "admin/cli/audit.h"
#include "admin/cli/sync.h"
#include "chatd/db/schema.h"
#include "chatd/proto/ids.h"
#include "log/base/level.h"
#include "raft/part/keep.h"

enum { DAY_MS = 24 * 3600 * 1000 };

static const struct kind {
    const char *word, *words, *key;
} KINDS[] = {{"groups", "groups", KEEP_RULE GROUP_STREAM},
             {"direct", "direct chats", KEEP_RULE DIRECT_STREAM}};

static int rule_read(struct cli_link *link, part_t part, const struct kind *kind, uint64_t *ms)
{
    char name[SYNC_STREAM_BYTES];
    struct buf value = {0};
    int err = sync_attribute(link, sync_stream_in(link, part, RULE_STREAMS, name),
                             slice_str(kind->key), &value);
    *ms = keep_number(buf_bytes(&value));
    buf_free(&value);
    return err == ERR_NOT_FOUND ? 0 : err;
}

int org_keep_of(struct cli_link *link, struct slice chat, uint64_t *ms)
{
    enum chat_kind kind = chat_parse(chat, NULL, NULL);
    *ms = 0;
    if (kind == CHAT_INVALID) return 0;
    return rule_read(link, client_partition_of(link->client, chat), &KINDS[kind == CHAT_DIRECT],
                     ms);
}

/* only: NULL for both kinds. */
static int rules_write(struct cli_link *link, const struct kind *only, uint64_t days)
{
    char name[SYNC_STREAM_BYTES], ms[24] = "";
    struct txn_set sets[ARRAY_COUNT(KINDS)];
    unsigned count = 0;
    int err = 0;
    if (days > 0) snprintf(ms, sizeof(ms), "%" PRIu64, days * DAY_MS);
    for (size_t i = 0; i < ARRAY_COUNT(KINDS); i++)
        if (only == NULL || only == &KINDS[i])
            sets[count++] = (struct txn_set){.key = slice_str(KINDS[i].key),
                                             .value = slice_str(ms),
                                             .flags = days > 0 ? 0 : TXN_SET_DROP};
    for (unsigned part = 0; part < client_partitions(link->client) && err == 0; part++)
        err = sync_txn(
            link, &(struct txn){.stream = sync_stream_in(link, (part_t)part, RULE_STREAMS, name),
                                .sets = sets,
                                .sets_count = count});
    return err;
}

static int rules_set(struct cli *cli, struct cli_link *link, const struct kind *only)
{
    char how[64], days[32] = "forever";
    struct audit *audit;
    if (client_level(link->client) < LEVEL_TOLD)
        return cli_fail(EXIT_FAILED, "%s", err_text(ERR_LEVEL));
    if (cli->days > 0) snprintf(days, sizeof(days), "%" PRIu64 " day%s", PLURAL(cli->days));
    snprintf(how, sizeof(how), "%s keep: %s", only == NULL ? "chats" : only->words, days);
    int rv = record_begin(cli, link, "org.keep", "", how, &audit);
    if (rv != 0) return rv;
    int err = rules_write(link, only, cli->days);
    record_end(link, audit, err);
    return err == 0 ? 0
                    : cli_fail(EXIT_FAILED, "it may hold for some chats only, run it again: %s",
                               err_text(err));
}

/* Partitions differ when the command that wrote them was interrupted. */
static int rules_tell(const struct cli *cli, struct cli_link *link)
{
    uint64_t ms[ARRAY_COUNT(KINDS)] = {0}, other;
    for (size_t i = 0; i < ARRAY_COUNT(KINDS); i++) {
        for (unsigned part = 0; part < client_partitions(link->client); part++) {
            int err = rule_read(link, (part_t)part, &KINDS[i], part == 0 ? &ms[i] : &other);
            if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
            if (part > 0 && other != ms[i])
                return cli_fail(EXIT_FAILED,
                                "what %s keep was set for some of them only: set it again",
                                KINDS[i].words);
        }
    }
    if (cli->json) printf("{\"groups_ms\":%" PRIu64 ",\"direct_ms\":%" PRIu64 "}\n", ms[0], ms[1]);
    for (size_t i = 0; i < ARRAY_COUNT(KINDS) && !cli->json; i++) {
        if (ms[i] == 0)
            printf("%s keep all\n", KINDS[i].words);
        else
            printf("%s keep %" PRIu64 " day%s\n", KINDS[i].words, PLURAL(ms[i] / DAY_MS));
    }
    return EXIT_FINE;
}

int command_org_keep(struct cli *cli)
{
    const struct kind *only = NULL;
    struct cli_link link;
    bool writes = cli->days > 0 || cli->forever;
    for (size_t i = 0; i < ARRAY_COUNT(KINDS) && cli->words[0] != NULL; i++)
        if (strcmp(cli->words[0], KINDS[i].word) == 0) only = &KINDS[i];
    if (cli->words[0] != NULL && only == NULL)
        return cli_fail(EXIT_USAGE, "%.80s is no kind of chat: groups or direct", cli->words[0]);
    if (cli->days > 0 && cli->forever) return cli_fail(EXIT_USAGE, "--forever is without --days");
    int rv = writes ? cli_acts(cli) : 0;
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    if (writes) rv = rules_set(cli, &link, only);
    if (rv == 0) rv = rules_tell(cli, &link);
    cli_close(&link);
    return rv;
}
