/* chatd/health/conditions.c -- see conditions.h. */
#include "chatd/health/conditions.h"

#include "chatd/health/checks.h"
#include "raft/program/cert.h"
#include "raft/program/drill.h"

enum {
    HOUR_MS = 3600 * 1000,
    /* Report a problem if deleted data stays in the bucket this long. Erasure must finish within 24
     * hours, and erasing the data's encryption key needs 14 of those hours. */
    OVERDUE_MS = 10 * HOUR_MS,
    BACKUP_AGE_MS_MAX = 36 * HOUR_MS,
    CLOCK_ERROR_MS_MAX = 60 * 1000,
    HELD_MS_MAX = 24 * HOUR_MS,
    DOUBTED_MS = 21 * 24 * HOUR_MS, /* See raft/node/node_clock.c. */
    URGENT_MS = 14 * 24 * HOUR_MS,
    QUOTA_WARNING_PERCENT = 90,
    NAMESPACE_LINES_MAX = 10, /* For each condition. */
};

/* ---- settings ---- */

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
    add_report(facts, REPORT_BACKUP_FAILED,
               "backup" END_OF_SUBJECT "the last backup failed: ", lines);
    add_report(facts, REPORT_REVOCATIONS_FAILED,
               "revocations" END_OF_SUBJECT "the revocations were not saved: ", lines);
    add_report(facts, REPORT_VERIFY_FAILED,
               "verify" END_OF_SUBJECT "the backup could not be verified: ", lines);
}

static void ldap_sync_failed(const struct health_facts *facts, struct buf *lines)
{
    add_report(facts, REPORT_LDAP_SYNC, "the LDAP sync failed: ", lines);
}

static void oidc_sync_failed(const struct health_facts *facts, struct buf *lines)
{
    add_report(facts, REPORT_OIDC_SYNC,
               "the identity provider does not confirm who has access. Its users are locked out a "
               "day after the last sync that worked: ",
               lines);
}

static void oidc_unconfirmed(const struct health_facts *facts, struct buf *lines)
{
    add_report(facts, REPORT_OIDC_UNCONFIRMED, "", lines);
}

static void backup_old(const struct health_facts *facts, struct buf *lines)
{
    if (facts->reports == NULL || drill_is_active()) return; /* A drill refuses backups. */
    if (facts->verified_ms == 0)
        buf_str(lines, "there is no verified backup yet: see `parley backup --help`\n");
    else if (facts->now_ms - facts->verified_ms > BACKUP_AGE_MS_MAX)
        buf_printf(lines, "the newest verified backup is %s old: check the backup service\n",
                   DURATION_TEXT(facts->now_ms - facts->verified_ms));
}

/* ---- certificates and clocks ---- */

/* A daemon's cluster certificate is urgent in its last days, because the daemon needs it. */
static void list_certificates(const struct health_facts *facts, bool urgent, struct buf *lines)
{
    json_t *all = health_certificates(facts);
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *one = json_array_get(all, i);
        bool web = json_is_text(json_object_get(one, "setting"), "tls-cert");
        char date[CERT_DATE_BYTES];
        if (facts->now_ms <= health_number(one, "warn_ms")) continue;
        struct slice holder = slice_str(json_member_text(one, "holder"));
        bool daemon = !web && (slice_starts(holder, "node ") || slice_starts(holder, "front-end "));
        if (urgent != (daemon && health_number(one, "until_ms") - facts->now_ms < URGENT_MS))
            continue;
        cert_date(health_number(one, "until_ms"), date);
        buf_printf(lines, "%s of %s" END_OF_SUBJECT, json_member_text(one, "setting"),
                   json_member_text(one, "holder"));
        buf_printf(lines, "the %s certificate of %s %s on %s: %s\n", web ? "HTTPS" : "cluster",
                   json_member_text(one, "holder"),
                   facts->now_ms < health_number(one, "until_ms") ? "expires" : "expired", date,
                   web ? "renew it, or find out why its renewal fails (with parley-server, see "
                         "`journalctl -u parley-renew`)"
                       : "on its machine, run `parley cert renew` in the folder that has ca.key");
    }
    json_decref(all);
}

static void certificate(const struct health_facts *facts, struct buf *lines)
{
    list_certificates(facts, false, lines);
}

static void certificate_urgent(const struct health_facts *facts, struct buf *lines)
{
    list_certificates(facts, true, lines);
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
                   "and quickly after three days%s\n",
                   DURATION_TEXT(held_ms),
                   held_ms < DOUBTED_MS ? ""
                                        : ". Until then, new messages are backdated unless NTP "
                                          "confirms the clock: see \"A clock was wrong\" in the "
                                          "troubleshooting guide");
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
        buf_printf(lines, "%s" END_OF_SUBJECT, name);
        size_t start = lines->len;
        check(name, one, lines);
        if (lines->len == start || ++count > NAMESPACE_LINES_MAX) lines->len = before;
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
#define CORE (CONDITION_FAULT | CONDITION_CORE)
#define LOGD_LOG "See `journalctl -u logd` on its machine"
#define KERNEL_LOG "Look for disk errors with `journalctl -k` on its machine"
#define BACKUP_LOG "See `journalctl -u 'parley-backup*'`"
#define FREE_SPACE "Free up space or enlarge the disk: see `df -h /var/lib/parley`"
#define COLD_STATUS "See `parley cold status`"
#define NAMESPACES "See `parley namespace list`"
#define CLOCK "Check the clocks with `timedatectl`"

const struct condition CONDITIONS[CONDITIONS_COUNT] = {
    [CONDITION_RESTORE] =
        {"restore_unfinished", "ParleyUnhealthy", "A restore is unfinished", CORE,
         .of_cluster = check_restore,
         .advice =
             "If `parley restore` or `parley cluster recover` is no longer running, run it again"},
    [CONDITION_NODE_DOWN] = {"node_down", "ParleyNodeDown", "A node is down", CORE,
                             .of_node = check_node_down},
    [CONDITION_NODE_DUPLICATE] = {"node_duplicate", "ParleyUnhealthy", "A node is running twice",
                                  CORE, .of_node = check_node_duplicate,
                                  .advice = "Run `systemctl stop logd` on that machine"},
    [CONDITION_POSSIBLE_LOSS] = {"possible_loss", "ParleyPossibleLoss", "Messages may be lost",
                                 CORE, .of_node = check_possible_loss},
    [CONDITION_DISK_FULL] = {"disk_full", "ParleyDiskFull", "A disk is full", CORE,
                             .of_node = check_disk_full, .advice = FREE_SPACE},
    [CONDITION_DAMAGE] = {"damage", "ParleyDamage", "A data file is damaged", CORE,
                          .of_node = check_damage, .advice = KERNEL_LOG},
    [CONDITION_DISK_SLOW] = {"disk_slow", "ParleyUnhealthy", "A disk is slow or hung", CORE,
                             .of_node = check_disk_slow, .advice = KERNEL_LOG},
    [CONDITION_NODE_CONNECTION] = {"node_unreachable", "ParleyUnhealthy",
                                   "A node has connection problems", CORE,
                                   .of_node = check_node_connection, .advice = LOGD_LOG},
    [CONDITION_SUBSCRIPTIONS] = {"subscriptions_refused", "ParleySubscriptionsRefused",
                                 "Too many users are online", CORE, .of_node = check_subscriptions,
                                 .advice = "See `parley cluster add --help`"},
    [CONDITION_KEY_REJECTED] = {"key_rejected", "ParleySettings", "A key file is invalid", CORE,
                                .of_node = check_node_key,
                                .advice = "To reload it, run `systemctl reload logd`"},
    [CONDITION_COMPACTION] = {"compaction_behind", "ParleyNeedsAttention", "Compaction is behind",
                              CORE, .of_node = check_compaction, .advice = FREE_SPACE},
    [CONDITION_REPLICA_STOPPED] = {"replica_stopped", "ParleyReplicaStopped",
                                   "A replica has stopped", CORE, .of_node = check_replica_stopped,
                                   .advice = LOGD_LOG},
    [CONDITION_SENDS_FAILING] = {"sends_failing", "ParleyUnhealthy", "Messages cannot be sent",
                                 CORE, .of_cluster = check_partitions,
                                 .advice = "Fix any node that `parley status` reports. If all are "
                                           "ok, find the slow one with `parley top`"},
    [CONDITION_REPLICA_MISSING] =
        {"replica_missing", "ParleyNeedsAttention", "A replica is missing",
         CORE | CONDITION_ALL_NODES, .of_cluster = check_replication,
         .advice = "Run `parley partitions`, and repeat any interrupted `parley cluster` command"},
    [CONDITION_UPGRADE] = {"upgrade_unfinished", "ParleyUnhealthy", "An upgrade is unfinished",
                           FAULT, .of_cluster = check_upgrade,
                           .advice = "Run `parley cluster upgrade`"},
    [CONDITION_NO_FRONT_END] = {"no_front_end", "ParleyFrontEndDown", "No front-end is running",
                                FAULT, .of_cluster = check_no_front_end},
    [CONDITION_SITE_DOWN] = {"site_down", "ParleyUnhealthy", "Users cannot reach the site", FAULT,
                             .of_cluster = check_site_down, .advice = "Run `parley doctor proxy`"},
    [CONDITION_FRONT_END_CUT_OFF] =
        {"front_end_cut_off", "ParleyUnreachable", "A front-end cannot use the cluster", FAULT,
         .of_cluster = check_front_end_cut_off,
         .advice = "If the nodes are healthy, see `journalctl -u chatd` on its machine"},
    [CONDITION_FRONT_END_KEY] = {"front_end_key_rejected", "ParleySettings",
                                 "A front-end's key file is invalid", FAULT,
                                 .of_cluster = check_front_end_key},
    [CONDITION_BUCKET_DIFFERS] = {"bucket_differs", "ParleySettings",
                                  "The nodes have different buckets", FAULT,
                                  .of_node = bucket_differs, .advice = COLD_STATUS},
    [CONDITION_BUCKET_DOWN] = {"bucket_down", "ParleyColdBucketDown", "The bucket is unavailable",
                               FAULT, .of_node = bucket_down, .advice = COLD_STATUS},
    [CONDITION_BUCKET_LOST] = {"bucket_lost", "ParleyColdObjectLost",
                               "The bucket has lost an object", FAULT, .of_node = bucket_lost},
    [CONDITION_BUCKET_OVERDUE] = {"erasure_overdue", "ParleyColdErasureLate",
                                  "Erasure from the bucket is overdue", FAULT,
                                  .of_node = bucket_overdue, .advice = COLD_STATUS},
    [CONDITION_COLD_VERIFY] = {"cold_verify_failed", "ParleyCheckFailed",
                               "Cold history failed its check", FAULT, .of_cluster = cold_verify,
                               .advice = "Run `parley cold verify`"},
    [CONDITION_BACKUP_DAMAGED] = {"backup_damaged", "ParleyCheckFailed", "The backup is damaged",
                                  FAULT, .of_cluster = backup_damaged,
                                  .advice = "Run `parley backup` to repair it"},
    [CONDITION_ROLLBACK] = {"rolled_back", "ParleyCheckFailed", "The cluster was rolled back",
                            FAULT, .of_cluster = rollback, .advice = BACKUP_LOG},
    [CONDITION_LDAP_SYNC] = {"ldap_sync_failed", "ParleyLdapSyncFails", "The LDAP sync has failed",
                             CONDITION_FAULT, .of_cluster = ldap_sync_failed,
                             .advice = "Run `parley doctor ldap`"},
    [CONDITION_LDAP_UNSYNCED] = {"ldap_unsynced", "ParleyLdapSyncFails",
                                 "Nothing syncs the LDAP accounts",
                                 CONDITION_FAULT | CONDITION_PROMPT,
                                 .of_cluster = check_ldap_unsynced,
                                 .advice = "Restore the settings and run `parley doctor ldap`, or "
                                           "make each account local with `parley ldap unlink`"},
    [CONDITION_OIDC_SYNC] = {"oidc_sync_failed", "ParleyOidcSyncFails",
                             "The identity provider cannot be reached", CONDITION_FAULT,
                             .of_cluster = oidc_sync_failed, .advice = "Run `parley doctor oidc`"},
    [CONDITION_NAMESPACE_FULL] = {"namespace_full", "ParleyNamespaceFull", "A namespace is full",
                                  FAULT, .of_cluster = namespace_full, .advice = NAMESPACES},
    [CONDITION_CERTIFICATE_URGENT] = {"certificate_urgent", "ParleyCertificateEnds",
                                      "A cluster certificate is about to expire",
                                      FAULT | CONDITION_ALL_NODES,
                                      .of_cluster = certificate_urgent},
    [CONDITION_FRONT_END_DOWN] = {"front_end_down", "ParleyNeedsAttention", "A front-end is down",
                                  .of_cluster = check_front_end_down},
    [CONDITION_FRONT_END_OLD] =
        {"front_end_old", "ParleyNeedsAttention", "A front-end is too old",
         .of_cluster = check_front_end_old,
         .advice = "Run `chatd --version` on each machine, and upgrade the old one"},
    [CONDITION_JOB_FAILED] = {"job_failed", "ParleyJobFails", "A periodic job has failed",
                              CONDITION_PROMPT, .of_cluster = check_job_failed},
    [CONDITION_JOB_OVERDUE] = {"job_overdue", "ParleyJobFails", "A periodic job has stopped",
                               CONDITION_PROMPT, .of_cluster = check_job_overdue},
    [CONDITION_BACKUP_FAILED] = {"backup_failed", "ParleyBackupFails", "A backup job has failed",
                                 .of_cluster = backup_failed, .advice = BACKUP_LOG},
    [CONDITION_BACKUP_OLD] = {"backup_old", "ParleyBackupOld", "There is no recent backup",
                              .of_cluster = backup_old, .advice = BACKUP_LOG},
    [CONDITION_DISK_LOW] = {"disk_low", "ParleyDiskLow", "Disk space is low",
                            .of_node = check_disk_low, .advice = "See `df -h /var/lib/parley`"},
    [CONDITION_ENCRYPTION_DIFFERS] = {"encryption_differs", "ParleySettings",
                                      "A node is not encrypted", .of_node = encryption_differs,
                                      .advice = "To reload it, run `systemctl reload logd`"},
    [CONDITION_CERTIFICATE] = {"certificate", "ParleyCertificateEnds", "A certificate expires soon",
                               CONDITION_ALL_NODES, .of_cluster = certificate},
    [CONDITION_CLOCKS_DIFFER] = {"clocks_differ", "ParleyClock", "The clocks differ",
                                 .of_node = clocks_differ, .advice = CLOCK},
    [CONDITION_TIMESTAMPS_AHEAD] = {"timestamps_ahead", "ParleyClock",
                                    "Messages are dated in the future", CONDITION_ALL_NODES,
                                    .of_cluster = timestamps_ahead, .advice = CLOCK},
    [CONDITION_RETENTION_HELD] = {"retention_held", "ParleyClock", "Retention is behind the clock",
                                  CONDITION_ALL_NODES, .of_cluster = retention_held,
                                  .advice = CLOCK},
    [CONDITION_OIDC_UNCONFIRMED] = {"oidc_unconfirmed", "ParleyNeedsAttention",
                                    "The identity provider does not confirm some users",
                                    .of_cluster = oidc_unconfirmed,
                                    .advice = "Have those users log in by single sign-on, and "
                                              "check that the client may use refresh tokens"},
    [CONDITION_BOT_SUSPENDED] = {"bot_suspended", "ParleyNeedsAttention",
                                 "A bot or webhook is suspended", CONDITION_PROMPT,
                                 .of_cluster = check_bot_suspended},
    [CONDITION_WEBHOOK_FAILING] = {"webhook_failing", "ParleyNeedsAttention",
                                   "An outgoing webhook or a Slack app is failing",
                                   CONDITION_PROMPT, .of_cluster = check_webhook_failing},
    [CONDITION_OUTBOX_STUCK] = {"outbox_stuck", "ParleyNeedsAttention",
                                "A change cannot be finished", .of_cluster = check_outbox,
                                .advice = "Front-ends keep trying, and log the reason under "
                                          "`outbox`. Run `parley check` to see what is affected"},
    [CONDITION_FILES_BUCKET] = {"files_bucket_failing", "ParleyBucketFails",
                                "The bucket for files is failing", .of_cluster = check_files_bucket,
                                .advice = "Run `parley doctor s3` on its machine"},
    [CONDITION_BUCKET_LEFTOVER] = {"bucket_leftover", "ParleyNeedsAttention",
                                   "An old bucket remains", CONDITION_ALL_NODES,
                                   .of_cluster = check_bucket_leftover},
    [CONDITION_SEARCH_FAILING] = {"search_failing", "ParleySearchFails", "Search is failing",
                                  .of_cluster = check_search_failing,
                                  .advice = "See `parley search status`"},
    [CONDITION_SEARCH_LEFTOVER] = {"search_leftover", "ParleySearchFails",
                                   "An old search index remains",
                                   .of_cluster = check_search_leftover},
    [CONDITION_DATA_LEFTOVER] = {"data_leftover", "ParleyNeedsAttention", "Old data remains",
                                 .of_node = check_data_leftover,
                                 .advice = "Delete it once the server works"},
    [CONDITION_NAMESPACE_FILLING] = {"namespace_filling", "ParleyNamespaceFilling",
                                     "A namespace is nearly full", .of_cluster = namespace_filling,
                                     .advice = NAMESPACES},
    [CONDITION_CONSUMER_LAG] = {"consumer_lag", "ParleyConsumerLag", "A consumer is behind",
                                .of_cluster = consumer_lag,
                                .advice = "See `parley stream consumers --help`"},
};

/* Split one line of a check's output, which is modified, and pass it on. */
static void emit(struct finding finding, char *line, finding_cb *each, void *arg)
{
    const struct condition *condition = &CONDITIONS[finding.id];
    struct buf sentence = {0};
    if (line[0] == '\0') return;
    if (strstr(line, END_OF_SUBJECT) != NULL) finding.subject = strsep(&line, END_OF_SUBJECT);
    finding.text = strsep(&line, ADVICE);
    bool has_command =
        strstr(finding.text, "`parley") != NULL || strstr(finding.text, "`journalctl") != NULL;
    finding.advice = line != NULL || has_command ? line : condition->advice;
    if (finding.node != 0)
        buf_printf(&sentence, "node %u%s ", finding.node,
                   condition->flags & CONDITION_CORE ? ":" : "");
    buf_str(&sentence, finding.text);
    if (finding.advice != NULL || !has_command) {
        sentence.len -= sentence.len > 0 && sentence.data[sentence.len - 1] == '.';
        buf_printf(
            &sentence, ". %s",
            finding.advice != NULL ? finding.advice : "Run `parley status` for the next step");
    }
    buf_u8(&sentence, '\0');
    finding.sentence = (const char *)sentence.data;
    each(arg, &finding);
    buf_free(&sentence);
}

void condition_check_node(const struct health_facts *facts, enum condition_id id,
                          const struct health_node *node, finding_cb *each, void *arg)
{
    struct buf text = {0};
    if (CONDITIONS[id].of_node == NULL) return;
    char subject[16];
    snprintf(subject, sizeof(subject), "node %u", node->number);
    CONDITIONS[id].of_node(facts, node, &text);
    buf_u8(&text, '\0');
    emit((struct finding){.id = id, .node = node->number, .subject = subject}, (char *)text.data,
         each, arg);
    buf_free(&text);
}

void condition_check(const struct health_facts *facts, enum condition_id id, finding_cb *each,
                     void *arg)
{
    struct buf text = {0};
    for (unsigned i = 0; i < facts->nodes_count; i++)
        condition_check_node(facts, id, &facts->nodes[i], each, arg);
    if (CONDITIONS[id].of_cluster == NULL) return;
    CONDITIONS[id].of_cluster(facts, &text);
    buf_u8(&text, '\0');
    for (char *rest = (char *)text.data, *line; (line = strsep(&rest, "\n")) != NULL;)
        emit((struct finding){.id = id, .subject = ""}, line, each, arg);
    buf_free(&text);
}

void conditions_check(const struct health_facts *facts, finding_cb *each, void *arg)
{
    for (enum condition_id id = 0; id < CONDITIONS_COUNT; id++)
        condition_check(facts, id, each, arg);
}

static void add_json(void *list, const struct finding *finding)
{
    const struct condition *condition = &CONDITIONS[finding->id];
    json_array_append_new(list, json_pack("{s:s, s:s, s:s, s:s}", "name", condition->name,
                                          "severity", condition_severity(condition), "title",
                                          condition->title, "text", finding->sentence));
}

json_t *conditions_json(const struct health_facts *facts)
{
    json_t *list = json_array();
    conditions_check(facts, add_json, list);
    return list;
}
