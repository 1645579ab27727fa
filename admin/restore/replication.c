/* admin/restore/replication.c -- waits until the nodes of a restored cluster have copied the data
 * from each other; see restore.h. */
#include "admin/restore/restore.h"

enum {
    POLL_MS = 250,
    NODE_DOWN_MS = 15 * 1000, /* A node counts as down after this long without an answer. */
    /* The restore fails if some partition lacks a leader or a working majority for this long. */
    BLOCKED_MS = 60 * 1000,
    ADMIT_STEP_MS = 3000,
    ADMIT_TRIES = 40, /* Attempts to admit a node, POLL_MS apart. */
};

/* Return the number of a node that belongs to no cluster, or 0. */
static uint64_t find_unjoined_node(const struct survey *survey)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (json_is_null(json_object_get(survey->nodes[i].tree, "cluster")))
            return survey_number(survey->nodes[i].tree, "node");
    return 0;
}

struct admit_call {
    struct client_replace request;
    struct task *task;
    char why[256];
};

static void admitted(struct client_replace *request, int err, const char *why)
{
    struct admit_call *call = CONTAINER_OF(request, struct admit_call, request);
    snprintf(call->why, sizeof(call->why), "%s", why);
    task_wake(call->task, err);
}

/* Add a node that an interrupted restore had not yet added to the cluster. */
static int node_admit(struct restore_job *job, uint64_t node)
{
    struct admit_call call = {
        .request = {.node = (uint8_t)node, .deadline_ms = ADMIT_STEP_MS, .done = admitted},
        .task = job->link.task};
    int err = ERR_BUSY;
    for (unsigned i = 0; i < ADMIT_TRIES && (err == ERR_BUSY || err == ERR_NO_LEADER); i++) {
        if (i > 0) cli_sleep(&job->link, POLL_MS);
        client_replace(job->link.client, &call.request);
        err = task_wait(call.task);
    }
    if (err == 0) return 0;
    return cli_fail(EXIT_UNHEALTHY,
                    "node %" PRIu64 " has no data (%s): run `parley cluster replace %" PRIu64
                    "`, then run this command again",
                    node, call.why, node);
}

struct progress {
    /* When each node last responded and was connected to its peers. Indexed like cli->nodes. */
    uint64_t responded_ms[NODES_MAX];
    /* Why each node cannot copy data, or NULL. Indexed by node number. */
    const char *problems[IDENTITY_NODE_MAX + 1];
    /* The number of partitions in each state:
     * - `complete_count`: all replicas are voters.
     * - `ready_count`: all working replicas are voters, and they form a majority.
     * - `viable_count`: there is a leader, and a majority of the replicas are working. */
    unsigned complete_count, ready_count, viable_count;
};

static void problems_update(const struct restore_job *job, const struct survey *survey,
                            struct progress *progress)
{
    uint64_t now_ms = env_now_ms(job->link.env);
    for (unsigned i = 0; i < survey->cli->nodes_count; i++) {
        const json_t *status = survey->nodes[i].tree;
        const char **problem = &progress->problems[survey_node(survey, i)];
        bool alone = survey->cli->nodes_count == 1;
        bool linked = alone || survey_connected(survey, survey_node(survey, i));
        if ((status != NULL && linked) || progress->responded_ms[i] == 0)
            progress->responded_ms[i] = now_ms;
        const char *cause = status == NULL ? "is not responding" : "cannot reach the other nodes";
        *problem = now_ms - progress->responded_ms[i] > NODE_DOWN_MS ? cause : NULL;
        if (job->too_small[i] || json_is_true(json_object_get(status, "disk_tight")))
            *problem = "has too little disk space";
    }
}

static void problems_print(const struct progress *progress)
{
    for (unsigned node = 1; node <= IDENTITY_NODE_MAX; node++)
        if (progress->problems[node] != NULL)
            fprintf(stderr,
                    "parley: warning: node %u %s; it will copy its data once that is fixed\n", node,
                    progress->problems[node]);
}

static bool is_voter(const json_t *part, uint8_t node)
{
    const json_t *voters = json_object_get(part, "voters");
    for (size_t i = 0; i < json_array_size(voters); i++)
        if (survey_number(json_array_get(voters, i), "node") == node) return true;
    return false;
}

static void part_count(const struct survey *survey, unsigned number, struct progress *progress)
{
    const struct replicas *row = &survey->map.placement.parts[number];
    const json_t *part = survey_leader(survey, number);
    unsigned voting = 0, working = 0, copying = 0;
    for (unsigned i = 0; i < row->count; i++) {
        bool votes = is_voter(part, row->at[i].node);
        bool works = progress->problems[row->at[i].node] == NULL;
        voting += votes;
        working += works;
        copying += works && !votes;
    }
    bool viable = part != NULL && 2 * working > row->count;
    bool settled = !replicas_any_leaving(row) && json_is_false(json_object_get(part, "changing"));
    bool whole = settled && voting == row->count;
    progress->complete_count += whole;
    progress->ready_count += whole || (settled && viable && copying == 0);
    progress->viable_count += viable;
}

int restore_await_replicas(struct restore_job *job)
{
    struct env *env = job->link.env;
    struct progress progress = {0};
    for (uint64_t viable_ms = env_now_ms(env); env_now_ms(env) - viable_ms < BLOCKED_MS;) {
        struct survey survey;
        int rv = survey_ask(job->cli, &survey);
        if (rv != 0) return rv;
        uint64_t missed = find_unjoined_node(&survey);
        problems_update(job, &survey, &progress);
        progress.complete_count = progress.ready_count = progress.viable_count = 0;
        for (unsigned p = 0; p < survey.map.parts_count; p++)
            part_count(&survey, p, &progress);
        survey_free(&survey);
        if (progress.ready_count == job->parts_count) break;
        if (missed != 0 && job->cluster == 0) rv = node_admit(job, missed);
        if (rv != 0) return rv;
        if (progress.viable_count == job->parts_count) viable_ms = env_now_ms(env);
        output_progress("%u of %" PRIu64 " partition%s fully replicated", progress.complete_count,
                        PLURAL(job->parts_count));
        cli_sleep(&job->link, POLL_MS);
    }
    if (progress.complete_count < job->parts_count) problems_print(&progress);
    if (progress.ready_count == job->parts_count) return 0;
    return cli_fail(EXIT_UNHEALTHY,
                    "the restore did not finish, because too few nodes are working: check `parley "
                    "status`, and run the same command again");
}
