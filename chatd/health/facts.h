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
#include "raft/wire/identity.h"

/* A timeout for each request that keeps a check short even if many partitions are down. */
enum { HEALTH_READ_MS = 3000 };

struct health_node {
    unsigned number;
    const json_t *status; /* See raft/node/status.h. NULL if the node did not answer. */
    int err;              /* Why it did not answer. */
    uint64_t cluster;     /* The cluster that it belongs to, or 0 if unknown. */
    bool moved;           /* It cannot be found at its address in the cluster map. */
    const char *twin;     /* The address of another process that runs as this node, or NULL. */
};

struct health_facts {
    int64_t now_ms;
    const char *front_end; /* The name of the front-end that read the facts, or NULL. */
    bool superseded;       /* That front-end knows that a recovery has replaced its cluster. */
    unsigned nodes_count;
    struct health_node nodes[NODES_MAX];
    const struct identity *map; /* The newest cluster map. It is zeroed if no node reported one. */
    bool restoring;             /* A restore or a recovery is unfinished. */

    /* health_index_nodes derives these. The arrays are indexed by node number. */
    const json_t *by_number[IDENTITY_NODE_MAX + 1]; /* The node's status. */
    bool connected[IDENTITY_NODE_MAX + 1];          /* Another node is connected to it. */
    unsigned lost_count;                            /* See partitions_lost. */

    /* Objects with the records of records.h, or NULL on error. */
    json_t *jobs, *known_front_ends, *buckets, *indexes, *trials;
    const json_t *index_keys; /* An array with the sessions of INDEX_STREAM, or NULL on error. */
    const json_t *front_ends; /* An array with each front-end's status, or NULL on error. */
    /* An array with the search status that front-ends publish in SEARCH_STREAM, or NULL on
     * error. */
    const json_t *search;
    /* The oldest failing entry of the retry queue, as {change, since_ms}. The object is empty if
     * there is none, and NULL on error. */
    json_t *outbox;
    json_t *namespaces;    /* See namespaces.h. NULL on error. */
    json_t *reports;       /* An object keyed by report kind, or NULL on error. */
    int64_t verified_ms;   /* The time of the newest verified backup, or 0 if none. */
    const json_t *upgrade; /* The record UPGRADE_WAITING (upgrade.h), or NULL. */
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

static inline bool health_flag(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

/* Return a node's status of one partition, which is JSON null if the node does not host it. Returns
 * NULL after the last partition. */
static inline const json_t *health_partition(const struct health_node *node, size_t number)
{
    return json_array_get(json_object_get(node->status, "partitions"), number);
}

/* Call this after setting facts->nodes and facts->map. */
void health_index_nodes(struct health_facts *facts);
/* Return the version of a cluster map in a node's status, or 0 if `map` is NULL. */
uint64_t health_map_version(const json_t *map);
/* Whether the node is drained and has no replica left, so that nothing needs it. */
bool health_drained(const struct identity *map, uint64_t number);
/* Whether any object in `array` has the string `value` under `key`. */
bool health_any(const json_t *array, const char *key, const char *value);
/* Whether front-ends are running, and all of them say that they have no LDAP settings. */
bool health_lacks_ldap(const struct health_facts *facts);
/* Whether health_read_stored could read everything. */
bool health_is_complete(const struct health_facts *facts);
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
#define REPORT_LDAP_ACCOUNTS "ldap-accounts"
#define REPORT_OIDC_SYNC "oidc"
#define REPORT_OIDC_UNCONFIRMED "oidc-unconfirmed"
#define REPORT_SUSPENDED_BOTS "bots"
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
