/* chatd/health/op_health.c -- admin.health: lists current health problems for the admin console. */
#include "chatd/health/conditions.h"
#include "chatd/rpc/rpc.h"

enum {
    FINDINGS_MAX = 100,
    NODE_STATUS_NS = 3000000, /* The CPU time to build and parse one node's status. */
};

struct finding_list {
    struct rpc *rpc;
    unsigned count;
};

static void write_finding(void *arg, const struct finding *finding)
{
    enum condition_id id = finding->id;
    struct finding_list *list = arg;
    struct buf *out = list->rpc->reply;
    if (list->count++ >= FINDINGS_MAX) return;
    out_object(out);
    out_key_string(out, "name", slice_str(CONDITIONS[id].name));
    out_key_string(out, "severity", slice_str(condition_severity(&CONDITIONS[id])));
    out_key_string(out, "title", slice_str(CONDITIONS[id].title));
    out_key_string(out, "text", slice_str(finding->sentence));
    out_object_end(out);
}

static int op_admin_health(struct rpc *rpc)
{
    rpc->task->deadline_ms = HEALTH_READ_MS;
    struct health_facts *facts = health_read(rpc->task);
    budget_charge(budgets_payer(&rpc->worker->budgets),
                  (uint64_t)facts->nodes_count * NODE_STATUS_NS);
    facts->front_end = "(this one)";
    if (facts->verified_ms > 0) out_key_uint(rpc->reply, "backup", (uint64_t)facts->verified_ms);
    out_key(rpc->reply, "conditions");
    out_array(rpc->reply);
    conditions_check(facts, write_finding, &(struct finding_list){.rpc = rpc});
    out_array_end(rpc->reply);
    return 0;
}

const struct op_row HEALTH_OPS[] = {
    {.name = "admin.health",
     .guards = GUARD_READ_ONLY,
     .run = op_admin_health,
     .flags = OP_ORG_ADMIN,
     .pool = POOL_SCAN,
     .does = "Checks the disks, backups, certificates and clocks of the cluster. For "
             "administrators of the organization.",
     .fields = NO_FIELDS,
     .answers = FIELDS(MAYBE("backup", "time", "when the newest verified backup was started"),
                       ALWAYS("conditions", "condition[]", "up to 100 problems, errors first")),
     .example = "{}",
     .answer = "{\"conditions\":[{\"name\":\"backup_old\",\"severity\":\"warning\","
               "\"title\":\"There is no recent backup\",\n           \"text\":\"there is no "
               "verified backup yet: see `parley backup --help`\"}]}"},
    {0},
};
