/* chatd/health/checks.h -- the callbacks of the table in conditions.c, which says what each one
 * detects. conditions.h describes their contract. Thread: any; no state. */
#ifndef CHATD_HEALTH_CHECKS_H_
#define CHATD_HEALTH_CHECKS_H_

#include <inttypes.h>

#include "chatd/health/conditions.h"
#include "chatd/proto/duration.h"
#include "chatd/proto/json.h"

/* A check writes each finding as: [subject END_OF_SUBJECT] text [ADVICE advice]. */
#define END_OF_SUBJECT "\x1f"
#define ADVICE "\x1e"

/* The kind of report (facts.h) that has the result of relays_failing, with each bot's `name`. */
#define REPORT_FAILING_WEBHOOKS "webhooks"

/* node_checks.c: can the nodes store messages? */
node_check check_node_down, check_node_duplicate, check_possible_loss, check_disk_full,
    check_damage, check_disk_slow, check_node_connection, check_subscriptions, check_node_key,
    check_compaction, check_replica_stopped, check_disk_low, check_data_leftover;
cluster_check check_restore, check_partitions, check_replication;

/* service_checks.c: are the front-ends and jobs running, and is all outside data looked after? */
cluster_check check_no_front_end, check_site_down, check_front_end_cut_off, check_front_end_down,
    check_upgrade, check_front_end_old, check_front_end_key, check_job_failed, check_job_overdue,
    check_ldap_unsynced, check_bot_suspended, check_webhook_failing, check_outbox,
    check_files_bucket, check_bucket_leftover, check_search_failing, check_search_leftover;

/* Return one member of a node's status, or NULL. */
static inline const json_t *section(const struct health_node *node, const char *name)
{
    return json_object_get(node->status, name);
}

#endif /* CHATD_HEALTH_CHECKS_H_ */
