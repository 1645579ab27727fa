/* chatd/health/conditions.c -- see conditions.h. */
#include "chatd/health/conditions.h"

#include <inttypes.h>

#include "chatd/proto/duration.h"
#include "chatd/proto/json.h"
#include "raft/program/cert.h"

enum {
    HOUR_MS = 3600 * 1000,
    /* Report a problem if deleted data stays in the bucket this long. Erasure must finish within 24
     * hours, and erasing the data's encryption key needs 14 of those hours. */
    OVERDUE_MS = 10 * HOUR_MS,
    BACKUP_AGE_MS_MAX = 36 * HOUR_MS,
    CLOCK_ERROR_MS_MAX = 60 * 1000,
    HELD_MS_MAX = 24 * HOUR_MS,
    QUOTA_WARNING_PERCENT = 90,
    NAMESPACE_LINES_MAX = 10, /* For each condition. */
};

static bool is_set(const struct health_node *node, const char *flag)
{
    return json_is_true(json_object_get(node->status, flag));
}

static const json_t *section(const struct health_node *node, const char *name)
{
    return json_object_get(node->status, name);
}

static const json_t *partition(const struct health_node *node, size_t place)
{
    return json_array_get(section(node, "partitions"), place);
}

/* ---- nodes and disks ---- */

static bool is_drained(const struct health_facts *facts, unsigned number)
{
    for (unsigned i = 0; i < facts->nodes_count; i++) {
        const json_t *members = json_object_get(section(&facts->nodes[i], "map"), "nodes");
        for (size_t k = 0; k < json_array_size(members); k++) {
            const json_t *member = json_array_get(members, k);
            if (health_number(member, "node") == number)
                return json_is_true(json_object_get(member, "drained"));
        }
    }
    return false;
}

static void node_down(const struct health_facts *facts, const struct health_node *node,
                      struct buf *text)
{
    if (section(node, "partitions") == NULL && !is_drained(facts, node->number))
        buf_str(text, "is down or has no data: run `parley status` for advice");
}

static void replica_stopped(const struct health_facts *facts, const struct health_node *node,
                            struct buf *text)
{
    (void)facts;
    for (size_t i = 0; partition(node, i) != NULL && text->len == 0; i++)
        if (json_is_string(json_object_get(partition(node, i), "stopped")))
            buf_printf(text, "has stopped its replica of partition %" PRId64 ": check its log",
                       health_number(partition(node, i), "part"));
}

static void possible_loss(const struct health_facts *facts, const struct health_node *node,
                          struct buf *text)
{
    int64_t count = health_number(node->status, "overwritten");
    (void)facts;
    if (is_set(node, "possible_loss"))
        buf_printf(text,
                   "reports a possible loss of acknowledged writes: inspect the file `overwritten` "
                   "in its data directory (%" PRId64
                   " %s) with `parley log dump`, then delete the file",
                   count, count == 1 ? "entry" : "entries");
}

static void disk_full(const struct health_facts *facts, const struct health_node *node,
                      struct buf *text)
{
    (void)facts;
    if (is_set(node, "disk_low"))
        buf_str(text, "has a full disk, so it cannot store messages: free up space");
    else if (is_set(node, "disk_tight"))
        buf_str(text, "has a nearly full disk: free up space");
}

static void disk_low(const struct health_facts *facts, const struct health_node *node,
                     struct buf *text)
{
    (void)facts;
    if (is_set(node, "disk_scarce") && !is_set(node, "disk_tight"))
        buf_str(text, "is low on disk space, so it rejects file uploads: free up space");
}

static void damage(const struct health_facts *facts, const struct health_node *node,
                   struct buf *text)
{
    (void)facts;
    for (size_t i = 0; partition(node, i) != NULL && text->len == 0; i++) {
        const json_t *part = partition(node, i);
        if (health_number(json_object_get(part, "store"), "damaged_runs") == 0) continue;
        buf_printf(text, "has a damaged file in part-%03" PRId64 ", ", health_number(part, "part"));
        if (json_array_size(json_object_get(part, "voters")) > 1)
            buf_str(text, "which it repairs from another node: check its disk");
        else
            buf_printf(text,
                       "and no other copy: stop logd, move its directory aside, start it, then run "
                       "`parley cluster recover OLD-FOLDER --salvage --backup FOLDER --nodes %s`",
                       json_member_text(node->status, "client"));
    }
}

/* ---- settings ---- */

static void key_rejected(const struct health_facts *facts, const struct health_node *node,
                         struct buf *text)
{
    (void)facts;
    if (json_object_get(section(node, "data_keys"), "reload_error") != NULL)
        buf_str(text,
                "rejected its data-key file, so it cannot restart: fix the file, and reload logd");
}

/* Return the string `key` in status section `name` from the first node that has it, or NULL. */
static const char *common_text(const struct health_facts *facts, const char *name, const char *key)
{
    const char *found = NULL;
    for (unsigned i = 0; i < facts->nodes_count && found == NULL; i++)
        found = json_string_value(json_object_get(section(&facts->nodes[i], name), key));
    return found;
}

static void encryption_differs(const struct health_facts *facts, const struct health_node *node,
                               struct buf *text)
{
    if (json_is_null(json_object_get(section(node, "data_keys"), "current")) &&
        common_text(facts, "data_keys", "current") != NULL)
        buf_str(text,
                "stores messages unencrypted, unlike other nodes: set data-key in its logd.ini, "
                "and reload logd");
}

/* ---- the S3 bucket for cold history ---- */

static void bucket_differs(const struct health_facts *facts, const struct health_node *node,
                           struct buf *text)
{
    const char *common = common_text(facts, "cold", "bucket");
    const char *own = json_string_value(json_object_get(section(node, "cold"), "bucket"));
    if (common == NULL || section(node, "cold") == NULL) return;
    if (own == NULL)
        buf_printf(text, "has no bucket: set cold-bucket = %s in its logd.ini and restart it",
                   common);
    else if (strcmp(own, common) != 0)
        buf_printf(text,
                   "has cold-bucket = %s, but another node has %s: all nodes need the same one",
                   own, common);
}

static void bucket_down(const struct health_facts *facts, const struct health_node *node,
                        struct buf *text)
{
    const json_t *cold = section(node, "cold");
    bool explained = json_is_null(json_object_get(cold, "bucket")) &&
                     common_text(facts, "cold", "bucket") != NULL;
    if (json_is_string(json_object_get(cold, "error")) && !explained)
        buf_printf(text, "has been unable to use the bucket for %s: %s",
                   DURATION_TEXT(health_number(cold, "failing_ms")),
                   json_member_text(cold, "error"));
}

static void bucket_lost(const struct health_facts *facts, const struct health_node *node,
                        struct buf *text)
{
    (void)facts;
    if (health_number(section(node, "cold"), "lost") > 0)
        buf_str(text, "found a missing or damaged object: run `parley cold verify`");
}

static void bucket_overdue(const struct health_facts *facts, const struct health_node *node,
                           struct buf *text)
{
    int64_t overdue_ms = health_number(section(node, "cold"), "overdue_ms");
    (void)facts;
    if (overdue_ms > OVERDUE_MS)
        buf_printf(text, "is overdue in erasing deleted messages from the bucket (%s)",
                   DURATION_TEXT(overdue_ms));
}

/* ---- failures reported by backups and other jobs ---- */

static void add_report(const struct health_facts *facts, const char *kind, const char *before,
                       struct buf *lines)
{
    const json_t *report = json_object_get(facts->reports, kind);
    char date[CERT_DATE_BYTES];
    if (report == NULL) return;
    cert_date(health_number(report, "time_ms"), date);
    buf_printf(lines, "%s%s (reported %s)\n", before, json_member_text(report, "text"), date);
}

static void cold_verify(const struct health_facts *facts, struct buf *lines)
{
    add_report(facts, REPORT_COLD_LOST, "", lines);
}

static void backup_damaged(const struct health_facts *facts, struct buf *lines)
{
    add_report(facts, REPORT_BACKUP_DAMAGED, "", lines);
}

static void rollback(const struct health_facts *facts, struct buf *lines)
{
    add_report(facts, REPORT_ROLLBACK, "", lines);
}

static void backup_failed(const struct health_facts *facts, struct buf *lines)
{
    add_report(facts, REPORT_BACKUP_FAILED, "the last backup failed: ", lines);
    add_report(facts, REPORT_REVOCATIONS_FAILED, "the revocations were not saved: ", lines);
    add_report(facts, REPORT_VERIFY_FAILED, "the backup could not be verified: ", lines);
}

static void ldap_sync_failed(const struct health_facts *facts, struct buf *lines)
{
    add_report(facts, REPORT_LDAP_SYNC,
               "the LDAP sync failed, so people who have left may keep their sessions: ", lines);
}

static void backup_old(const struct health_facts *facts, struct buf *lines)
{
    if (facts->reports == NULL) return;
    if (facts->verified_ms == 0)
        buf_str(lines, "there is no verified backup yet: see `parley backup --help`\n");
    else if (facts->now_ms - facts->verified_ms > BACKUP_AGE_MS_MAX)
        buf_printf(lines, "the newest verified backup is %s old: check the backup timers\n",
                   DURATION_TEXT(facts->now_ms - facts->verified_ms));
}

/* ---- certificates and clocks ---- */

static void certificate(const struct health_facts *facts, struct buf *lines)
{
    json_t *all = health_certificates(facts);
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i);
        bool web = json_is_text(json_object_get(one, "setting"), "tls-cert");
        char date[CERT_DATE_BYTES];
        if (facts->now_ms <= health_number(one, "warn_ms")) continue;
        cert_date(health_number(one, "until_ms"), date);
        buf_printf(lines, "the %s certificate of %s %s on %s: %s\n", web ? "HTTPS" : "cluster",
                   json_member_text(one, "holder"),
                   facts->now_ms < health_number(one, "until_ms") ? "expires" : "expired", date,
                   web ? "renew it, or find out why its renewal fails (with parley-server, see "
                         "`journalctl -u parley-renew`)"
                       : "on its machine, run `parley cert renew` in the folder that has ca.key");
    }
    json_decref(all);
}

static void clocks_differ(const struct health_facts *facts, const struct health_node *node,
                          struct buf *text)
{
    int64_t wall_ms = health_number(section(node, "clock"), "wall_ms");
    int64_t error_ms = wall_ms - facts->now_ms;
    if (wall_ms != 0 && imaxabs(error_ms) > CLOCK_ERROR_MS_MAX)
        buf_printf(text, "has a clock that is %s %s the one that checked it: synchronize with NTP",
                   DURATION_TEXT(imaxabs(error_ms)), error_ms > 0 ? "ahead of" : "behind");
}

/* Apply the getter `of` to each node's "clock" section, and return the largest value, or 0. */
static int64_t clock_maximum(const struct health_facts *facts, int64_t (*of)(const json_t *clock))
{
    int64_t most = 0;
    for (unsigned i = 0; i < facts->nodes_count; i++) {
        const json_t *clock = section(&facts->nodes[i], "clock");
        if (clock != NULL && of(clock) > most) most = of(clock);
    }
    return most;
}

static int64_t wall_of(const json_t *clock)
{
    return health_number(clock, "wall_ms");
}

static int64_t entries_of(const json_t *clock)
{
    return health_number(clock, "entries_ms");
}

static int64_t held_of(const json_t *clock)
{
    return health_number(clock, "held_ms");
}

static void timestamps_ahead(const struct health_facts *facts, struct buf *lines)
{
    char date[CERT_DATE_BYTES];
    int64_t entries_ms = clock_maximum(facts, entries_of);
    if (entries_ms - clock_maximum(facts, wall_of) <= CLOCK_ERROR_MS_MAX) return;
    cert_date(entries_ms, date);
    buf_printf(lines,
               "messages are dated %s, which is ahead of the clock. If the clock is behind, set "
               "it. If it was ahead earlier, nothing is lost, but new messages may get that date "
               "until it has come: see \"A clock was wrong\" in the troubleshooting guide\n",
               date);
}

static void retention_held(const struct health_facts *facts, struct buf *lines)
{
    int64_t held_ms = clock_maximum(facts, held_of);
    if (held_ms > HELD_MS_MAX)
        buf_printf(lines,
                   "the clock has jumped ahead, or the cluster was off, so retention runs %s "
                   "behind. If the clock is wrong, correct it: retention catches up by itself, "
                   "and quickly after three days\n",
                   DURATION_TEXT(held_ms));
}

/* ---- search ---- */

static void search_failing(const struct health_facts *facts, struct buf *lines)
{
    for (size_t i = 0; i < json_array_size(facts->search); i++) {
        const json_t *front = json_array_get(facts->search, i);
        if (json_is_string(json_object_get(front, "error")))
            buf_printf(lines, "front-end %s cannot use the search index: %s\n",
                       json_member_text(front, "name"), json_member_text(front, "error"));
    }
}

static void search_leftover(const struct health_facts *facts, struct buf *lines)
{
    for (size_t i = 0; i < json_array_size(facts->search); i++) {
        const char *index = json_member_text(json_array_get(facts->search, i), "leftover");
        if (index[0] != '\0')
            buf_printf(
                lines,
                "deletions do not reach the OpenSearch index %s: if it is from before a restore or "
                "an upgrade, send OpenSearch `DELETE /%s`; otherwise give each cluster its own "
                "opensearch-prefix\n",
                index, index);
    }
}

/* ---- namespaces ---- */

/* Call `check` for each namespace. It appends one line if there is a problem. */
static void each_namespace(const struct health_facts *facts, struct buf *lines,
                           void (*check)(const char *name, const json_t *one, struct buf *lines))
{
    const char *name;
    const json_t *one;
    unsigned count = 0;
    json_object_foreach(facts->namespaces, name, one)
    {
        size_t before = lines->len;
        check(name, one, lines);
        if (lines->len > before && ++count > NAMESPACE_LINES_MAX) lines->len = before;
    }
    if (count > NAMESPACE_LINES_MAX)
        buf_printf(lines, "in total, %u namespaces have this problem\n", count);
}

#define QUOTA_ADVICE "delete data, or run `parley namespace set %s` with --quota or --key-ttl\n"

static void check_full(const char *name, const json_t *one, struct buf *lines)
{
    if (health_number(one, "used") >= health_number(one, "quota"))
        buf_printf(lines, "namespace %s is full, and refuses appends: " QUOTA_ADVICE, name, name);
}

static void check_filling(const char *name, const json_t *one, struct buf *lines)
{
    int64_t used = health_number(one, "used"), quota = health_number(one, "quota");
    if (used > 0 && used < quota && used * 100 / quota >= QUOTA_WARNING_PERCENT)
        buf_printf(lines, "namespace %s uses %" PRId64 "%% of its quota: " QUOTA_ADVICE, name,
                   used * 100 / quota, name);
}

static void check_lag(const char *name, const json_t *one, struct buf *lines)
{
    const json_t *lag = json_object_get(one, "lag");
    bool missed = health_number(json_object_get(lag, "missed"), "value") > 0;
    const json_t *worst = json_object_get(lag, missed ? "missed" : "ms");
    int64_t limit_ms = health_number(one, "lag_warning_ms"), lag_ms = health_number(worst, "value");
    const char *stream = json_member_text(worst, "stream");
    if (limit_ms == 0 || (!missed && lag_ms <= limit_ms)) return;
    buf_printf(lines, "consumer %s of %s%s%s ", json_member_text(worst, "consumer"), name,
               stream[0] != '\0' ? "/" : "", stream);
    if (missed)
        buf_str(lines, "has missed records that are now deleted: reset or remove the consumer\n");
    else
        buf_printf(lines,
                   "is %s behind: check its application, remove the consumer, or run `parley "
                   "namespace set %s` with --lag-warning\n",
                   DURATION_TEXT(lag_ms), name);
}

static void namespace_full(const struct health_facts *facts, struct buf *lines)
{
    each_namespace(facts, lines, check_full);
}

static void namespace_filling(const struct health_facts *facts, struct buf *lines)
{
    each_namespace(facts, lines, check_filling);
}

static void consumer_lag(const struct health_facts *facts, struct buf *lines)
{
    each_namespace(facts, lines, check_lag);
}

/* ---- the table of conditions ---- */

#define FAULT CONDITION_FAULT
const struct condition CONDITIONS[CONDITIONS_COUNT] = {
    [CONDITION_NODE_DOWN] = {"node_down", "ParleyNodeDown", "A node is down", FAULT,
                             .of_node = node_down},
    [CONDITION_REPLICA_STOPPED] = {"replica_stopped", "ParleyReplicaStopped",
                                   "A replica has stopped", FAULT, .of_node = replica_stopped},
    [CONDITION_POSSIBLE_LOSS] = {"possible_loss", "ParleyPossibleLoss", "Messages may be lost",
                                 FAULT, .of_node = possible_loss},
    [CONDITION_DISK_FULL] = {"disk_full", "ParleyDiskFull", "A disk is full", FAULT,
                             .of_node = disk_full},
    [CONDITION_DAMAGE] = {"damage", "ParleyDamage", "A data file is damaged", FAULT,
                          .of_node = damage},
    [CONDITION_KEY_REJECTED] = {"key_rejected", "ParleySettings", "A key file is invalid", FAULT,
                                .of_node = key_rejected},
    [CONDITION_BUCKET_DIFFERS] = {"bucket_differs", "ParleySettings",
                                  "The nodes have different buckets", FAULT,
                                  .of_node = bucket_differs},
    [CONDITION_BUCKET_DOWN] = {"bucket_down", "ParleyColdBucketDown", "The bucket is unavailable",
                               FAULT, .of_node = bucket_down},
    [CONDITION_BUCKET_LOST] = {"bucket_lost", "ParleyColdObjectLost",
                               "The bucket has lost an object", FAULT, .of_node = bucket_lost},
    [CONDITION_BUCKET_OVERDUE] = {"erasure_overdue", "ParleyColdErasureLate",
                                  "Erasure from the bucket is overdue", FAULT,
                                  .of_node = bucket_overdue},
    [CONDITION_COLD_VERIFY] = {"cold_verify_failed", "ParleyCheckFailed",
                               "Cold history failed its check", FAULT, .of_cluster = cold_verify},
    [CONDITION_BACKUP_DAMAGED] = {"backup_damaged", "ParleyCheckFailed", "The backup is damaged",
                                  FAULT, .of_cluster = backup_damaged},
    [CONDITION_ROLLBACK] = {"rolled_back", "ParleyCheckFailed", "The cluster was rolled back",
                            FAULT, .of_cluster = rollback},
    [CONDITION_NAMESPACE_FULL] = {"namespace_full", "ParleyNamespaceFull", "A namespace is full",
                                  FAULT, .of_cluster = namespace_full},
    [CONDITION_BACKUP_FAILED] = {"backup_failed", "ParleyBackupFails", "A backup job has failed",
                                 .of_cluster = backup_failed},
    [CONDITION_BACKUP_OLD] = {"backup_old", "ParleyBackupOld", "There is no recent backup",
                              CONDITION_QUIET, .of_cluster = backup_old},
    [CONDITION_DISK_LOW] = {"disk_low", "ParleyDiskLow", "Disk space is low", .of_node = disk_low},
    [CONDITION_ENCRYPTION_DIFFERS] = {"encryption_differs", "ParleySettings",
                                      "A node is not encrypted", .of_node = encryption_differs},
    [CONDITION_CERTIFICATE] = {"certificate", "ParleyCertificateEnds", "A certificate expires soon",
                               .of_cluster = certificate},
    [CONDITION_CLOCKS_DIFFER] = {"clocks_differ", "ParleyClock", "The clocks differ",
                                 .of_node = clocks_differ},
    [CONDITION_TIMESTAMPS_AHEAD] = {"timestamps_ahead", "ParleyClock",
                                    "Messages are dated in the future",
                                    .of_cluster = timestamps_ahead},
    [CONDITION_RETENTION_HELD] = {"retention_held", "ParleyClock", "Retention is behind the clock",
                                  .of_cluster = retention_held},
    [CONDITION_LDAP_SYNC] = {"ldap_sync_failed", "ParleyLdapSyncFails", "The LDAP sync has failed",
                             .of_cluster = ldap_sync_failed},
    [CONDITION_SEARCH_FAILING] = {"search_failing", "ParleySearchFails", "Search is failing",
                                  .of_cluster = search_failing},
    [CONDITION_SEARCH_LEFTOVER] = {"search_leftover", "ParleySearchFails",
                                   "An old search index remains", .of_cluster = search_leftover},
    [CONDITION_NAMESPACE_FILLING] = {"namespace_filling", "ParleyNamespaceFilling",
                                     "A namespace is nearly full", .of_cluster = namespace_filling},
    [CONDITION_CONSUMER_LAG] = {"consumer_lag", "ParleyConsumerLag", "A consumer is behind",
                                .of_cluster = consumer_lag},
};

void conditions_check(const struct health_facts *facts, finding_cb *each, void *arg)
{
    struct buf text = {0};
    for (enum condition_id id = 0; id < CONDITIONS_COUNT; id++) {
        const struct condition *condition = &CONDITIONS[id];
        for (unsigned i = 0; condition->of_node != NULL && i < facts->nodes_count; i++) {
            text.len = 0;
            condition->of_node(facts, &facts->nodes[i], &text);
            buf_u8(&text, '\0');
            if (text.len > 1) each(arg, id, facts->nodes[i].number, (const char *)text.data);
        }
        text.len = 0;
        if (condition->of_cluster != NULL) condition->of_cluster(facts, &text);
        buf_u8(&text, '\0');
        for (char *rest = (char *)text.data, *line; (line = strsep(&rest, "\n")) != NULL;)
            if (line[0] != '\0') each(arg, id, 0, line);
    }
    buf_free(&text);
}

static void add_json(void *list, enum condition_id id, unsigned node, const char *text)
{
    const struct condition *condition = &CONDITIONS[id];
    json_t *sentence = node == 0 ? json_string(text) : json_sprintf("node %u %s", node, text);
    json_array_append_new(list, json_pack("{s:s, s:s, s:s, s:o}", "name", condition->name,
                                          "severity", condition_severity(condition), "title",
                                          condition->title, "text", sentence));
}

json_t *conditions_json(const struct health_facts *facts)
{
    json_t *list = json_array();
    conditions_check(facts, add_json, list);
    return list;
}
