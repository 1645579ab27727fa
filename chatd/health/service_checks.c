/* chatd/health/service_checks.c -- the checks of front-ends, jobs, and data that is kept outside
 * the cluster; see checks.h. */
#include "chatd/health/checks.h"
#include "chatd/health/records.h"
#include "log/base/level.h"

enum {
    MISSED_RUNS = 3,
    /* Front-ends are not expected until a node has been up this long, because a boot script may
     * start them only after `parley status` has succeeded. */
    BOOT_MS = 60 * 1000,
};

/* ---- front-ends ---- */

static bool has_booted(const struct health_facts *facts)
{
    for (unsigned i = 0; i < facts->nodes_count; i++)
        if (health_number(facts->nodes[i].status, "uptime_ms") > BOOT_MS) return true;
    return false;
}

/* Describe the front-ends that have disappeared without a clean stop. */
static void describe_absent(const struct health_facts *facts, struct buf *lines)
{
    const char *key;
    const json_t *record;
    if (!has_booted(facts) || facts->front_ends == NULL) return;
    json_object_foreach(facts->known_front_ends, key, record)
    {
        if (health_flag(record, "running") && !health_any(facts->front_ends, "key", key))
            buf_printf(lines,
                       "%s" END_OF_SUBJECT
                       "front-end %s has failed, or cannot reach the cluster" ADVICE
                       "Run `systemctl status chatd` on its machine. If it is gone for good, "
                       "run `parley job forget %s`\n",
                       key, json_member_text(record, "name"), key);
    }
}

void check_no_front_end(const struct health_facts *facts, struct buf *lines)
{
    if (json_array_size(facts->front_ends) == 0) describe_absent(facts, lines);
}

void check_site_down(const struct health_facts *facts, struct buf *lines)
{
    const json_t *worked = json_object_get(json_object_get(facts->trials, TRIAL_SITE), "origin");
    const char *error = NULL;
    if (worked == NULL || facts->front_ends == NULL) return;
    if (json_array_size(facts->front_ends) == 0 && has_booted(facts))
        buf_printf(lines, "no front-end serves %s" ADVICE "Run `systemctl start chatd`\n",
                   json_string_value(worked));
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++) {
        const json_t *site = json_object_get(json_array_get(facts->front_ends, i), "site");
        if (!json_equal(json_object_get(site, "origin"), worked)) continue;
        error = json_member_text(site, "error");
        if (error[0] == '\0') return;
    }
    if (error != NULL)
        buf_printf(lines, "no front-end can reach %s: %s\n", json_string_value(worked), error);
}

void check_front_end_down(const struct health_facts *facts, struct buf *lines)
{
    if (json_array_size(facts->front_ends) > 0) describe_absent(facts, lines);
}

static void describe_front_end(struct buf *lines, const char *name, const char *problem)
{
    buf_printf(lines, "%s" END_OF_SUBJECT "front-end %s %s\n", name, name, problem);
}

static void describe_flagged(const struct health_facts *facts, const char *flag,
                             const char *problem, struct buf *lines)
{
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++) {
        const json_t *front = json_array_get(facts->front_ends, i);
        if (health_flag(front, flag))
            describe_front_end(lines, json_member_text(front, "name"), problem);
    }
}

static bool any_front_end(const struct health_facts *facts, const char *flag)
{
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++)
        if (health_flag(json_array_get(facts->front_ends, i), flag)) return true;
    return false;
}

void check_front_end_cut_off(const struct health_facts *facts, struct buf *lines)
{
    if (facts->front_end != NULL && facts->superseded)
        describe_front_end(lines, facts->front_end,
                           "belongs to a cluster that a recovery has replaced" ADVICE
                           "Check its `nodes` setting, and run `systemctl restart chatd`");
    else if (facts->front_end != NULL && facts->reports == NULL)
        describe_front_end(lines, facts->front_end, "cannot read from the cluster");
    describe_flagged(facts, "cut_off", "cannot reach some partitions", lines);
}

void check_upgrade(const struct health_facts *facts, struct buf *lines)
{
    if (facts->map->level != 0 && level_is_unfinished(facts->map->level))
        buf_str(lines, "the upgrade is unfinished, so the front-ends do not serve anyone");
}

void check_front_end_old(const struct health_facts *facts, struct buf *lines)
{
    static const char PROBLEM[] =
        "does not support the cluster level, so it may ignore newer rules";
    for (size_t i = 0; i < json_array_size(facts->front_ends); i++) {
        const json_t *front = json_array_get(facts->front_ends, i);
        if (health_number(front, "level") < facts->map->level)
            describe_front_end(lines, json_member_text(front, "name"), PROBLEM);
    }
}

void check_front_end_key(const struct health_facts *facts, struct buf *lines)
{
    for (size_t i = 0; i < json_array_size(facts->index_keys); i++) {
        const json_t *front = json_array_get(facts->index_keys, i);
        if (json_member_slice(json_object_get(front, "data_keys"), "reload_error").len > 0)
            describe_front_end(lines, json_member_text(front, "name"),
                               "rejected its data-key file, so it cannot restart" ADVICE
                               "Fix the file, and run `systemctl reload chatd`");
    }
}

/* ---- jobs ---- */

void check_job_failed(const struct health_facts *facts, struct buf *lines)
{
    const char *name;
    const json_t *job;
    json_object_foreach(facts->jobs, name, job)
    {
        if (json_member_slice(job, "text").len > 0)
            buf_printf(lines, "%s" END_OF_SUBJECT "job %s failed: %s" ADVICE "%s\n", name, name,
                       json_member_text(job, "text"), json_member_text(job, "advice"));
    }
}

void check_job_overdue(const struct health_facts *facts, struct buf *lines)
{
    const char *name;
    const json_t *job;
    int64_t now_ms = health_clock_ms(facts);
    json_object_foreach(facts->jobs, name, job)
    {
        /* A report from the future counts too, or a wrong clock would hide a stopped job. */
        int64_t age_ms = now_ms - health_number(job, "time_ms");
        struct slice advice = json_member_slice(job, "advice");
        if (imaxabs(age_ms) / MISSED_RUNS <= health_number(job, "every_ms")) continue;
        advice.len -= advice.len > 0 && ((const char *)advice.data)[advice.len - 1] == '.';
        buf_printf(lines,
                   "%s" END_OF_SUBJECT
                   "job %s should run every %s, but has not reported %s%s" ADVICE
                   "%.*s. If it is no longer needed, run `parley job forget %s`\n",
                   name, name, DURATION_TEXT(health_number(job, "every_ms")),
                   age_ms > 0 ? "for " : "since the clock was set back",
                   age_ms > 0 ? DURATION_TEXT(age_ms) : "", (int)advice.len,
                   (const char *)advice.data, name);
    }
}

void check_ldap_unsynced(const struct health_facts *facts, struct buf *lines)
{
    if (json_object_get(facts->reports, REPORT_LDAP_ACCOUNTS) != NULL && health_lacks_ldap(facts))
        buf_str(lines,
                "there are LDAP accounts, but no running front-end has LDAP settings, so "
                "their passwords fail, and their users are locked out after a day");
}

void check_bot_suspended(const struct health_facts *facts, struct buf *lines)
{
    json_t *bots = json_object_get(json_object_get(facts->reports, REPORT_SUSPENDED_BOTS), "found");
    const char *id;
    const json_t *name;
    json_object_foreach(bots, id, name)
    {
        buf_printf(lines,
                   "%s" END_OF_SUBJECT
                   "the bot or webhook `%s` is suspended, because its owner lost "
                   "access" ADVICE
                   "Take ownership of it under Admin > Integrations (for an incoming webhook, ask "
                   "an admin of its channel), or run `parley bot remove %s`\n",
                   id, (const char *)json_slice(name).data, id);
    }
}

void check_webhook_failing(const struct health_facts *facts, struct buf *lines)
{
    json_t *all =
        json_object_get(json_object_get(facts->reports, REPORT_FAILING_WEBHOOKS), "found");
    const char *id;
    const json_t *webhook;
    json_object_foreach(all, id, webhook)
    {
        int64_t for_ms = facts->now_ms - health_number(webhook, "since_ms");
        int64_t status = health_number(webhook, "status");
        const json_t *socket = json_object_get(webhook, "socket"); /* Only an app has it. */
        buf_printf(lines, "%s" END_OF_SUBJECT "the %s `%s` has been failing for %s, ", id,
                   socket != NULL ? "Slack app" : "outgoing webhook",
                   json_member_text(webhook, "name"), DURATION_TEXT(for_ms > 0 ? for_ms : 0));
        if (json_is_true(socket))
            buf_str(lines, "because it is not connected, or does not respond");
        else if (status != 0)
            buf_printf(lines, "because its server returns HTTP %" PRId64, status);
        else
            buf_str(lines, "because its server cannot be reached");
        buf_printf(lines, ADVICE "%s. Or run `parley bot remove %s`\n",
                   json_is_true(socket)
                       ? "Restart the app, and it gets the events of the last 10 minutes"
                       : "Repair that server, and the waiting events arrive within 10 minutes",
                   json_member_text(webhook, "bot"));
    }
}

/* ---- buckets ---- */

void check_files_bucket(const struct health_facts *facts, struct buf *lines)
{
    describe_flagged(facts, "bucket_fails", "cannot store or delete files in its S3 bucket", lines);
}

/* Whether a daemon has this bucket in its settings, or may have it but cannot say so. */
static bool bucket_is_used(const struct health_facts *facts, const char *url, bool cold)
{
    for (unsigned i = 0; cold && i < facts->nodes_count; i++) {
        const struct health_node *node = &facts->nodes[i];
        if (node->status == NULL ? !health_drained(facts->map, node->number)
                                 : json_is_text(section(node, "cold_bucket"), url))
            return true;
    }
    return health_any(facts->front_ends, "bucket", url) ||
           (!cold && json_array_size(facts->front_ends) == 0);
}

void check_bucket_leftover(const struct health_facts *facts, struct buf *lines)
{
    const char *name;
    const json_t *record;
    json_object_foreach(facts->buckets, name, record)
    {
        const char *url = json_member_text(record, "url");
        bool cold = health_flag(record, "cold");
        if (!bucket_is_used(facts, url, cold))
            buf_printf(
                lines,
                "%s" END_OF_SUBJECT "deletions no longer reach the %s in the bucket %s" ADVICE
                "Restore the setting `%s`. If the bucket is empty, has a new address or "
                "belongs to another cluster, run `parley job forget %s`\n",
                name, cold ? "cold history" : "files", url, cold ? "cold-bucket" : "s3", name);
    }
}

/* ---- search ---- */

void check_search_failing(const struct health_facts *facts, struct buf *lines)
{
    for (size_t i = 0; i < json_array_size(facts->search); i++) {
        const json_t *front = json_array_get(facts->search, i);
        if (json_is_string(json_object_get(front, "error")))
            buf_printf(lines, "%s" END_OF_SUBJECT "front-end %s cannot use the search index: %s\n",
                       json_member_text(front, "name"), json_member_text(front, "name"),
                       json_member_text(front, "error"));
        int64_t rejected = health_number(front, "rejected");
        if (rejected > 0)
            buf_printf(lines,
                       "rejected" END_OF_SUBJECT
                       "search cannot find the messages or titles that OpenSearch has rejected: "
                       "%lld" ADVICE
                       "The front-ends' logs have the reason. Fix it, for example in a proxy's "
                       "content filter, and run `parley search rebuild`\n",
                       (long long)rejected);
    }
}

void check_outbox(const struct health_facts *facts, struct buf *lines)
{
    enum { STUCK_MS = 10 * 60 * 1000 };
    int64_t since_ms = health_number(facts->outbox, "since_ms");
    if (since_ms != 0 && facts->now_ms - since_ms >= STUCK_MS)
        buf_printf(lines, "a change has been unfinished for %s (%s)\n",
                   DURATION_TEXT(facts->now_ms - since_ms),
                   json_member_text(facts->outbox, "change"));
}

static bool index_is_used(const struct health_facts *facts, const char *index)
{
    for (size_t i = 0; i < json_array_size(facts->search); i++)
        if (json_object_get(json_object_get(json_array_get(facts->search, i), "current"), index))
            return true;
    return false;
}

/* Return an object that maps each OpenSearch index that no front-end maintains to its server. */
static json_t *leftover_indexes(const struct health_facts *facts)
{
    json_t *found = json_object(), *catalog;
    const char *key;
    for (size_t i = 0; i < json_array_size(facts->search); i++)
        json_object_set(found, json_member_text(json_array_get(facts->search, i), "leftover"),
                        json_null());
    json_object_foreach(facts->indexes, key, catalog)
    {
        const char *serving = json_member_text(catalog, "serving");
        const char *building = json_member_text(catalog, "building");
        /* Until the front-ends have started, the index in use looks like an abandoned one. */
        if (facts->search == NULL || json_array_size(facts->front_ends) == 0 ||
            any_front_end(facts, "search_starting") || index_is_used(facts, serving) ||
            index_is_used(facts, building))
            continue;
        json_object_set_new(found, serving, json_string(json_member_text(catalog, "server")));
        json_object_set_new(found, building, json_string(json_member_text(catalog, "server")));
    }
    json_object_del(found, "");
    return found;
}

void check_search_leftover(const struct health_facts *facts, struct buf *lines)
{
    json_t *indexes = leftover_indexes(facts), *value;
    const char *name;
    json_object_foreach(indexes, name, value)
    {
        struct slice server = json_slice(value);
        buf_printf(lines,
                   "%s" END_OF_SUBJECT "deletions do not reach the OpenSearch index %s%s%s" ADVICE
                   "If nothing needs it, send OpenSearch `DELETE /%s`. If another cluster uses it, "
                   "give each cluster its own opensearch-prefix. Then run `parley job forget %s`\n",
                   name, name, server.len > 0 ? " at " : "", (const char *)server.data, name, name);
    }
    json_decref(indexes);
    json_object_foreach(facts->known_front_ends, name, value)
    {
        const char *folder = json_member_text(value, "old_index");
        if (folder[0] != '\0')
            buf_printf(lines,
                       "%s" END_OF_SUBJECT
                       "deletions do not reach the old search index of front-end "
                       "%s" ADVICE
                       "Delete the index files in %s on its machine. If the machine is "
                       "gone, run `parley job forget %s`\n",
                       name, json_member_text(value, "name"), folder, name);
    }
}
