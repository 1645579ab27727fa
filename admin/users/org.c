/* admin/users/org.c -- parley org ...: what holds for the whole organisation. */
#include <stdio.h>

#include "admin/cli/audit.h"
#include "chatd/db/schema.h"

enum { WAIT_MS = 15000 };

struct org_asking {
    struct client_query query;
    struct client_txn txn;
    bool done;
    int err;
};

static void query_done(struct client_query *query, int err)
{
    struct org_asking *asking = CONTAINER_OF(query, struct org_asking, query);
    asking->err = err == ERR_NO_STREAM ? 0 : err; /* Nothing was ever set. */
    asking->done = true;
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct org_asking *asking = CONTAINER_OF(txn, struct org_asking, txn);
    (void)after_ms;
    asking->err = err != 0 ? err : outcome->status;
    asking->done = true;
}

/* A setting, and what each of its values means; the first one is that without the attribute. */
struct org_setting {
    const char *key, *act;
    struct {
        const char *value, *means;
    } values[3];
};
static const struct org_setting PEOPLE = {
    ORG_PEOPLE,
    "org.people",
    {{PEOPLE_ALL, "people see everybody in the organisation"},
     {PEOPLE_SHARED, "people see those with whom they share a group"}}};
static const struct org_setting NOTICES = {
    ORG_NOTICES,
    "org.notices",
    {{NOTICES_TEXT, "notices on people's devices tell who says what"},
     {NOTICES_NAME, "notices on people's devices tell who wrote, and in which chat"},
     {NOTICES_NONE, "notices on people's devices tell that there is a message"}}};

/* The place of value among the setting's; -1: it is none of them. */
static int value_find(const struct org_setting *setting, struct slice value)
{
    for (int i = 0; i < (int)ARRAY_COUNT(setting->values); i++)
        if (setting->values[i].value != NULL &&
            slice_equal(value, slice_str(setting->values[i].value)))
            return i;
    return -1;
}

/* Both: 0, or an exit code after its message. */
static int setting_write(struct cli *cli, struct cli_link *link, const struct org_setting *setting,
                         const char *value)
{
    struct org_asking asking = {.err = ERR_TIMEOUT};
    const struct txn_set set = {.key = slice_str(setting->key), .value = slice_str(value)};
    const struct txn txn = {.stream = slice_str(ORG_STREAM), .sets = &set, .sets_count = 1};
    struct audit *audit;
    int rv = record_begin(cli, link, setting->act, "", value, &audit);
    if (rv != 0) return rv;
    asking.txn = (struct client_txn){.txn = &txn, .done = txn_done};
    client_txn(link->client, &asking.txn);
    (void)cli_run(link, &asking.done, WAIT_MS);
    record_end(link, audit, asking.err);
    return asking.err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s", err_text(asking.err));
}

static int setting_tell(const struct cli *cli, struct cli_link *link,
                        const struct org_setting *setting)
{
    struct org_asking asking = {.err = ERR_TIMEOUT,
                                .query = {.query = {.kind = STORE_ATTRIBUTES,
                                                    .stream = slice_str(ORG_STREAM),
                                                    .prefix = slice_str(setting->key),
                                                    .limit_count = 1,
                                                    .limit_bytes = VALUE_BYTES_MAX},
                                          .done = query_done}};
    client_query(link->client, &asking.query);
    (void)cli_run(link, &asking.done, WAIT_MS);
    struct reader r = reader_of(buf_bytes(&asking.query.query.rows));
    struct item_view item = {.value = {NULL, 0}};
    if (asking.err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    int at = value_find(setting, item.value);
    if (at < 0) at = 0;
    buf_free(&asking.query.query.rows);
    if (asking.err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(asking.err));
    if (cli->json)
        printf("{\"%s\":\"%s\"}\n", setting->key, setting->values[at].value);
    else
        puts(setting->values[at].means);
    return 0;
}

static int setting_command(struct cli *cli, const struct org_setting *setting, const char *allowed)
{
    const char *value = cli->words[0];
    struct cli_link link;
    if (value != NULL && value_find(setting, slice_str(value)) < 0)
        return cli_fail(EXIT_USAGE, "%.80s: %s", value, allowed);
    int rv = value == NULL ? 0 : cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    if (value != NULL) rv = setting_write(cli, &link, setting, value);
    if (rv == 0) rv = setting_tell(cli, &link, setting);
    cli_close(&link);
    return rv;
}

int command_org_people(struct cli *cli)
{
    return setting_command(cli, &PEOPLE, "all or shared");
}

int command_org_notices(struct cli *cli)
{
    return setting_command(cli, &NOTICES, "text, name or none");
}
