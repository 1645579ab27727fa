/* admin/cluster/map.c -- see map.h. */
#include "admin/cluster/map.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "admin/cli/audit.h"
#include "chatd/db/schema.h"
#include "log/base/level.h"

enum { DEADLINE_MS = 5000, MAP_BYTES_MAX = 64 * 1024 };

struct asking {
    struct client_query query;
    struct client_txn txn;
    bool done;
    int err;
};

static void query_done(struct client_query *query, int err)
{
    struct asking *asking = CONTAINER_OF(query, struct asking, query);
    asking->err = err;
    asking->done = true;
}

/* Before the first change it is nowhere but with the nodes. */
int map_read(struct cli_link *link, const struct survey *survey, json_t **out)
{
    struct asking asking = {.query = {.query = {.kind = STORE_ATTRIBUTES,
                                                .stream = slice_str(CLUSTER_STREAM),
                                                .prefix = slice_str(CLUSTER_MAP),
                                                .limit_count = 1,
                                                .limit_bytes = MAP_BYTES_MAX},
                                      .deadline_ms = DEADLINE_MS,
                                      .done = query_done}};
    client_query(link->client, &asking.query);
    CHECK(cli_run(link, &asking.done, 4 * DEADLINE_MS));
    struct item_view item = {0};
    struct reader r = reader_of(buf_bytes(&asking.query.query.rows));
    if (asking.err == 0 && asking.query.query.rows_count > 0) item_decode(&r, &item);
    json_t *map = json_loadb(item.value.data, item.value.len, 0, NULL);
    for (unsigned i = 0; map == NULL && i < survey->cli->nodes_count; i++)
        map = json_deep_copy(json_object_get(survey->nodes[i].tree, "map"));
    buf_free(&asking.query.query.rows);
    int err = asking.err == ERR_NO_STREAM ? 0 : asking.err;
    if (err == 0 && map == NULL) err = ERR_NOT_FORMED;
    if (err == 0)
        *out = map;
    else
        json_decref(map);
    return err;
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct asking *asking = CONTAINER_OF(txn, struct asking, txn);
    (void)after_ms;
    asking->err = err != 0 ? err : outcome->status;
    asking->done = true;
}

int map_write(const struct cli *cli, struct cli_link *link, json_t *map, const char *what)
{
    struct audit *audit;
    int rv = record_begin(cli, link, what, "", "", &audit);
    if (rv != 0) return rv;
    uint64_t version = survey_version(map) + 1;
    bool text = survey_number(map, "level") > LEVEL_FIRST;
    json_object_set_new(map, "version",
                        text ? json_sprintf("%llu", (unsigned long long)version)
                             : json_integer((json_int_t)version));
    char *json = json_dumps(map, JSON_COMPACT);
    struct asking asking = {.txn = {.deadline_ms = DEADLINE_MS, .done = txn_done}};
    client_map_put(link->client, slice_str(json), version, &asking.txn);
    CHECK(cli_run(link, &asking.done, 4 * DEADLINE_MS));
    free(json);
    record_end(link, audit, asking.err);
    if (asking.err == 0) return 0;
    if (asking.err == ERR_REJECTED)
        return cli_fail(EXIT_FAILED, "somebody else changed the cluster map: run this again");
    return cli_fail(EXIT_UNHEALTHY, "cluster map not changed: %s", err_text(asking.err));
}
