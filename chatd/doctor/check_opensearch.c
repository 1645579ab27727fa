/* chatd/doctor/check_opensearch.c -- check one OpenSearch node, without writing to it. */
#include <stdlib.h>

#include "chatd/doctor/report.h"
#include "chatd/opensearch/client.h"

static const struct problem PROBLEMS[] = {
    {"login", "OpenSearch rejected the login.",
     "Put a valid USER:PASSWORD in the file that opensearch-login names.", .match = "(status 401"},
    {"permissions", "The OpenSearch user lacks a permission.",
     "Grant it all actions on the indexes that start with opensearch-prefix, and "
     "cluster_composite_ops, cluster_monitor and indices:data/read/scroll/clear.",
     .match = "(status 403"},
    {"timeout", "OpenSearch did not answer in time.",
     "Check its load, and the firewalls on the way to it.", .match = "did not answer in time"},
    {"overloaded", "OpenSearch is overloaded.", "Check its heap and its queues.",
     .match = "(status 429"},
    {"unavailable", "OpenSearch is unavailable.", "Check its nodes and their logs.",
     .match = "(status 5"},
    {"not-opensearch", "The response does not come from OpenSearch.",
     "Set opensearch to the address of its REST API, which is usually on port 9200.",
     .match = "(status "},
    {"certificate-untrusted", "OpenSearch's certificate is not trusted.",
     "Set opensearch-ca to the certificate of the authority that issued it.",
     .match = "local issuer|self-signed|self signed|certificate file"},
    {"closed", "The server closed the connection, or uses a different protocol on this port.",
     "Check the scheme and port in opensearch. The REST API is usually on port 9200, and port 9300 "
     "is only for OpenSearch's own nodes.",
     .match = "HTTP/0.9|Empty reply|reset by peer|SSL_ERROR_SYSCALL|unexpected eof"},
    {0},
};

/* GET `path` and return the JSON response. On failure, report the problem and return NULL. */
static json_t *get(struct doctor *doctor, const struct opensearch *client, const char *path)
{
    json_t *response;
    struct opensearch_request request = {
        .method = "GET", .path = slice_str(path), .limit_ms = OUTGOING_MS};
    if (strstr(path, "/_search") != NULL) request.limit_ms = OPENSEARCH_SEARCH_MS;
    if (opensearch_call(client, doctor->task, request, &response) == 0) return response;
    /* OpenSearch treats an unknown path as an index name, so this error means that the configured
     * URL has an extra path. */
    if (path[0] == '\0' && strstr(client->error, "index_not_found_exception") != NULL)
        REPORT(doctor, NULL, "path", "The URL has a path that OpenSearch does not know.",
               "Remove the path from opensearch, or have the proxy remove it. Index names come "
               "from opensearch-prefix.");
    else if (!report_matching(doctor, PROBLEMS, client->error))
        report_unreachable(doctor, client->error);
    return NULL;
}

/* Require OpenSearch 2.7, the first version that can run a force merge in the background. */
static bool is_supported(const json_t *version)
{
    char *rest;
    long major = strtol(json_member_text(version, "number"), &rest, 10);
    return json_is_text(json_object_get(version, "distribution"), "opensearch") &&
           (major > 2 || (major == 2 && *rest == '.' && strtol(rest + 1, NULL, 10) >= 7));
}

static void report_blocks(struct doctor *doctor, const char *owner, json_t *blocks)
{
    const json_t *block = json_object_iter_value(json_object_iter(blocks));
    if (block != NULL)
        REPORT(doctor, TEXT(doctor, "%s: %s", owner, json_member_text(block, "description")),
               "read-only", "OpenSearch is read-only, so new messages are not indexed.",
               "Free up disk space on its nodes, or remove the block. Indexing then catches up.");
}

/* A template or cluster.minimum.index.refresh_interval may have replaced the usual interval. */
static void check_refresh(struct doctor *doctor, const struct opensearch *client,
                          const char *prefix)
{
    const char *name;
    json_t *index;
    json_t *all =
        get(doctor, client,
            TEXT(doctor, "%s*,-*-progress/_settings/index.refresh_interval?flat_settings", prefix));
    json_object_foreach(all, name, index)
    {
        const char *interval =
            json_member_text(json_object_get(index, "settings"), "index.refresh_interval");
        if (strcmp(interval, "-1") == 0)
            REPORT(doctor, name, "no-refresh", "New messages never become searchable.",
                   "Remove refresh_interval = -1 from the template, and run `parley search "
                   "rebuild`.");
        else if (interval[0] != '\0' && strcmp(interval, "500ms") != 0)
            report_note(doctor, "%s shows new messages after up to %.20s, its refresh_interval.",
                        name, interval);
    }
}

static void check_indexes(struct doctor *doctor, const struct opensearch *client)
{
    const char *prefix = TEXT(doctor, "%s-", opensearch_prefix(&doctor->config->opensearch));
    const json_t *state = get(doctor, client, "_cluster/state/blocks");
    if (state == NULL) return;
    const json_t *blocks = json_object_get(state, "blocks");
    json_t *indexes = json_object_get(blocks, "indices");
    report_blocks(doctor, "the cluster", json_object_get(blocks, "global"));
    for (void *at = json_object_iter(indexes); at != NULL; at = json_object_iter_next(indexes, at))
        if (starts_with(json_object_iter_key(at), prefix))
            report_blocks(doctor, json_object_iter_key(at), json_object_iter_value(at));
    const json_t *health = get(doctor, client, TEXT(doctor, "_cluster/health/%s*", prefix));
    if (health == NULL) return;
    if (json_is_text(json_object_get(health, "status"), "red"))
        REPORT(doctor, NULL, "red", "A shard of the search index is unavailable.",
               "Start the missing OpenSearch nodes. If their data is lost, run `parley search "
               "rebuild`.");
    else if (opensearch_number(health, "active_primary_shards") == 0)
        report_note(doctor, "There is no index %s* yet. %s creates it.", prefix,
                    doctor->config->index.folder != NULL
                        ? "`parley search rebuild --engine opensearch`"
                        : "A running front-end");
    else if (get(doctor, client, TEXT(doctor, "%s*/_search?size=0", prefix)) != NULL)
        check_refresh(doctor, client, prefix);
}

void check_opensearch(struct doctor *doctor)
{
    char error[OPENSEARCH_ERROR_BYTES];
    struct opensearch_settings settings = doctor->config->opensearch;
    struct opensearch_servers servers = {.settings = &settings};
    struct opensearch client = {&servers, &doctor->outgoing, error};
    settings.urls[0] = mem_string(slice_str(doctor->target));
    settings.urls_count = 1;
    task_defer(doctor->task, free, settings.urls[0]);
    if (settings.login != NULL) report_secret(doctor, slice_str(strchr(settings.login, ':') + 1));
    const json_t *root = get(doctor, &client, "");
    if (root == NULL) return;
    const json_t *version = json_object_get(root, "version");
    if (!is_supported(version)) {
        REPORT(doctor, NULL, "version", "The server is not OpenSearch 2.7 or later.",
               "Check the address in opensearch, or upgrade the server.");
        return;
    }
    report_summary(doctor, "connected to OpenSearch %.20s", json_member_text(version, "number"));
    check_indexes(doctor, &client);
    if (doctor->config->index.folder != NULL)
        report_note(doctor,
                    "index is set too; `parley search status` shows which engine is in use.");
}
