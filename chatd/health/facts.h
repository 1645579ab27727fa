/* chatd/health/facts.h -- the inputs from which the health conditions (conditions.h) are computed.
 *
 * The facts have three sources. Each node reports its status. Each front-end publishes its status
 * in HEALTH_STREAM, with client_claim. Commands such as `parley backup` store reports in the same
 * stream.
 *
 * Borrows: all JSON, usually from a task. Thread: the task's. Errors: those of chatd/db/db.h.
 * Format: log/FORMAT.md, "Health". */
#ifndef CHATD_HEALTH_FACTS_H_
#define CHATD_HEALTH_FACTS_H_

#include "chatd/db/cluster.h"

struct health_node {
    unsigned number;
    const json_t *status; /* See raft/node/status.h. NULL if the node did not answer. */
};

struct health_facts {
    int64_t now_ms;
    unsigned nodes_count;
    struct health_node nodes[NODES_MAX];
    const json_t *front_ends; /* An array with each front-end's status, or NULL on error. */
    /* An array with the search status that front-ends publish in SEARCH_STREAM, or NULL on
     * error. */
    const json_t *search;
    json_t *namespaces; /* See namespaces.h. NULL on error. */
    json_t *reports;    /* An object keyed by report kind, or NULL on error. */
    json_t *jobs;
    int64_t verified_ms; /* The time of the newest verified backup, or 0 if none. */
};

/* Read all facts except the nodes' status. Facts that cannot be read are left unset. */
void health_read_stored(struct task *task, struct health_facts *facts);
/* Read only the nodes' status, into the task's memory. */
struct health_facts *health_read_nodes(struct task *task);
/* Read all facts, into the task's memory. */
struct health_facts *health_read(struct task *task);

/* Return the integer field `key` of a JSON object, or 0 if it is missing. */
static inline int64_t health_number(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key));
}

/* Return the median of the nodes' clocks, by which jobs are timed. The times of log entries would
 * not do, because they stand still after a clock was ahead. */
int64_t health_clock_ms(const struct health_facts *facts);

/* All certificates, as an array of {holder, setting, until_ms, warn_ms}. The caller frees it. */
json_t *health_certificates(const struct health_facts *facts);

/* ---- reports ---- */

/* The kinds of report. These strings are stored on disk, so never change them. */
#define REPORT_BACKUP_FAILED "backup"
#define REPORT_REVOCATIONS_FAILED "revocations"
#define REPORT_VERIFY_FAILED "verify"
#define REPORT_BACKUP_DAMAGED "damage"
#define REPORT_ROLLBACK "rollback"
#define REPORT_COLD_LOST "cold"
#define REPORT_LDAP_SYNC "ldap"
/* This kind of report is not a failure. Backups use it to record when their operator certificate
 * expires. */
#define REPORT_OPERATOR "operator"

/* A report expires after this time unless it is stored again, because the backup folder that it
 * refers to may no longer be in use. */
enum { REPORT_LIFE_MS = 7 * 24 * 3600 * 1000 };

/* Store a report, which replaces the last one of its kind. Takes ownership of `report`, a JSON
 * object. */
MUST_CHECK int health_report(struct task *task, const char *kind, json_t *report);
/* Read or delete the report of one kind. *report is in the task's memory, or NULL if none
 * exists. */
MUST_CHECK int health_report_read(struct task *task, const char *kind, json_t **report);
MUST_CHECK int health_report_clear(struct task *task, const char *kind);

#endif /* CHATD_HEALTH_FACTS_H_ */
