/* chatd/health/conditions.h -- the table of health conditions: whatever stops messages or jobs,
 * or puts data at risk.
 *
 * The table feeds `parley status`, the metric chatd_health_condition (and thus the alert rules),
 * the admin console, and the messages to administrators. To add a condition, add a row, and list it
 * in admin/docs/monitoring.md; alerts_test checks that its alert exists.
 *
 * Thread: any; no state. Tests: conditions_test, health_test, outage_test. */
#ifndef CHATD_HEALTH_CONDITIONS_H_
#define CHATD_HEALTH_CONDITIONS_H_

#include "chatd/health/facts.h"

enum condition_id {
    CONDITION_RESTORE,
    CONDITION_NODE_DOWN,
    CONDITION_NODE_DUPLICATE,
    CONDITION_POSSIBLE_LOSS,
    CONDITION_DISK_FULL,
    CONDITION_DAMAGE,
    CONDITION_DISK_SLOW,
    CONDITION_NODE_CONNECTION,
    CONDITION_SUBSCRIPTIONS,
    CONDITION_KEY_REJECTED,
    CONDITION_COMPACTION,
    CONDITION_REPLICA_STOPPED,
    CONDITION_SENDS_FAILING,
    CONDITION_REPLICA_MISSING,
    CONDITION_UPGRADE,
    CONDITION_NO_FRONT_END,
    CONDITION_SITE_DOWN,
    CONDITION_FRONT_END_CUT_OFF,
    CONDITION_FRONT_END_KEY,
    CONDITION_BUCKET_DIFFERS,
    CONDITION_BUCKET_DOWN,
    CONDITION_BUCKET_LOST,
    CONDITION_BUCKET_OVERDUE,
    CONDITION_COLD_VERIFY,
    CONDITION_BACKUP_DAMAGED,
    CONDITION_ROLLBACK,
    CONDITION_LDAP_SYNC,
    CONDITION_LDAP_UNSYNCED,
    CONDITION_OIDC_SYNC,
    CONDITION_NAMESPACE_FULL,
    CONDITION_CERTIFICATE_URGENT,
    CONDITION_FRONT_END_DOWN,
    CONDITION_FRONT_END_OLD,
    CONDITION_JOB_FAILED,
    CONDITION_JOB_OVERDUE,
    CONDITION_BACKUP_FAILED,
    CONDITION_BACKUP_OLD,
    CONDITION_DISK_LOW,
    CONDITION_ENCRYPTION_DIFFERS,
    CONDITION_CERTIFICATE,
    CONDITION_CLOCKS_DIFFER,
    CONDITION_TIMESTAMPS_AHEAD,
    CONDITION_RETENTION_HELD,
    CONDITION_OIDC_UNCONFIRMED,
    CONDITION_BOT_SUSPENDED,
    CONDITION_WEBHOOK_FAILING,
    CONDITION_OUTBOX_STUCK,
    CONDITION_FILES_BUCKET,
    CONDITION_BUCKET_LEFTOVER,
    CONDITION_SEARCH_FAILING,
    CONDITION_SEARCH_LEFTOVER,
    CONDITION_DATA_LEFTOVER,
    CONDITION_NAMESPACE_FILLING,
    CONDITION_CONSUMER_LAG,
    CONDITIONS_COUNT
};

enum condition_flags {
    /* The condition is an error rather than a warning, and makes the cluster unhealthy. */
    CONDITION_FAULT = 1,
    /* It concerns the log store itself, and needs only the nodes' status. `parley status` shows it
     * in its tables, and `parley upgrade-check` waits for it to end. */
    CONDITION_CORE = 2,
    /* Notify administrators at the first check, because a routine restart does not cause it. */
    CONDITION_PROMPT = 4,
    /* It may only seem resolved while a node is down. That is implied for conditions of nodes. */
    CONDITION_ALL_NODES = 8,
};

/* If there is a problem, a check appends its description (see checks.h). A node's text is shown
 * after a prefix such as "node 1 ". A check of the cluster appends one line for each problem. */
typedef void node_check(const struct health_facts *facts, const struct health_node *node,
                        struct buf *text);
typedef void cluster_check(const struct health_facts *facts, struct buf *lines);

struct condition {
    const char *name;  /* A public name, used in metrics, JSON output and the log store. */
    const char *alert; /* The matching rule in admin/package/alerts.yml. */
    const char *title;
    unsigned flags;
    node_check *of_node; /* Each condition has one of these two checks. */
    cluster_check *of_cluster;
    const char *advice; /* The next command, for findings that do not name one. May be NULL. */
};
extern const struct condition CONDITIONS[CONDITIONS_COUNT];

static inline const char *condition_severity(const struct condition *condition)
{
    return condition->flags & CONDITION_FAULT ? "error" : "warning";
}

/* One problem. The strings are valid until the callback returns. */
struct finding {
    enum condition_id id;
    unsigned node; /* 0 for a cluster-wide condition. */
    /* The node, job or other thing concerned, or empty. Each subject is announced separately. */
    const char *subject;
    const char *text, *advice; /* `advice` may be NULL. */
    const char *sentence;      /* The node, the text and the advice. It names the next command. */
};
typedef void finding_cb(void *arg, const struct finding *finding);

/* Call `each` for every problem found. These evaluate all conditions in table order, one condition,
 * or one condition for one node. */
void conditions_check(const struct health_facts *facts, finding_cb *each, void *arg);
void condition_check(const struct health_facts *facts, enum condition_id id, finding_cb *each,
                     void *arg);
void condition_check_node(const struct health_facts *facts, enum condition_id id,
                          const struct health_node *node, finding_cb *each, void *arg);

/* Whether `parley cluster move` would help this node. */
bool conditions_need_move(const struct health_facts *facts, const struct health_node *node);

/* Return the problems that conditions_check finds, as an array of {name, severity, title, text}.
 * The caller frees it. */
json_t *conditions_json(const struct health_facts *facts);

#endif /* CHATD_HEALTH_CONDITIONS_H_ */
