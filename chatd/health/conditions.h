/* chatd/health/conditions.h -- the table of health conditions: problems that put data at risk.
 *
 * The table feeds `parley status`, the metric chatd_health_condition (and thus the alert rules),
 * the admin console, and the messages to administrators. To add a condition, add a row, and list it
 * in admin/docs/monitoring.md; alerts_test checks that its alert exists.
 *
 * Thread: any; no state. Tests: conditions_test, health_test. */
#ifndef CHATD_HEALTH_CONDITIONS_H_
#define CHATD_HEALTH_CONDITIONS_H_

#include "chatd/health/facts.h"

enum condition_id {
    CONDITION_NODE_DOWN,
    CONDITION_REPLICA_STOPPED,
    CONDITION_POSSIBLE_LOSS,
    CONDITION_DISK_FULL,
    CONDITION_DAMAGE,
    CONDITION_KEY_REJECTED,
    CONDITION_BUCKET_DIFFERS,
    CONDITION_BUCKET_DOWN,
    CONDITION_BUCKET_LOST,
    CONDITION_BUCKET_OVERDUE,
    CONDITION_COLD_VERIFY,
    CONDITION_BACKUP_DAMAGED,
    CONDITION_ROLLBACK,
    CONDITION_NAMESPACE_FULL,
    CONDITION_BACKUP_FAILED,
    CONDITION_BACKUP_OLD,
    CONDITION_DISK_LOW,
    CONDITION_ENCRYPTION_DIFFERS,
    CONDITION_CERTIFICATE,
    CONDITION_CLOCKS_DIFFER,
    CONDITION_TIMESTAMPS_AHEAD,
    CONDITION_RETENTION_HELD,
    CONDITION_LDAP_SYNC,
    CONDITION_SEARCH_FAILING,
    CONDITION_SEARCH_LEFTOVER,
    CONDITION_NAMESPACE_FILLING,
    CONDITION_CONSUMER_LAG,
    CONDITIONS_COUNT
};

enum condition_flags {
    /* The condition is an error rather than a warning, and makes the cluster unhealthy. */
    CONDITION_FAULT = 1,
    CONDITION_QUIET = 2, /* Notify administrators only once the condition has lasted a day. */
};

struct condition {
    const char *name;  /* A public name, used in metrics, JSON output and the log store. */
    const char *alert; /* The matching rule in admin/package/alerts.yml. */
    const char *title;
    unsigned flags;
    /* Each condition sets one of these two callbacks. If there is a problem, the callback appends a
     * description and a remedy. `of_node` is called for each node, and its text is shown after a
     * prefix such as "node 1 ". `of_cluster` appends whole lines. */
    void (*of_node)(const struct health_facts *facts, const struct health_node *node,
                    struct buf *text);
    void (*of_cluster)(const struct health_facts *facts, struct buf *lines);
};
extern const struct condition CONDITIONS[CONDITIONS_COUNT];

static inline const char *condition_severity(const struct condition *condition)
{
    return condition->flags & CONDITION_FAULT ? "error" : "warning";
}

/* Evaluate all conditions in table order, and call `each` for every problem found. `node` is 0 for
 * a cluster-wide condition. `text` is valid until `each` returns. */
typedef void finding_cb(void *arg, enum condition_id id, unsigned node, const char *text);
void conditions_check(const struct health_facts *facts, finding_cb *each, void *arg);

/* Return the problems that conditions_check finds, as an array of {name, severity, title, text}.
 * The caller frees it. */
json_t *conditions_json(const struct health_facts *facts);

#endif /* CHATD_HEALTH_CONDITIONS_H_ */
