/* admin/bench/free_space.c -- see free_space.h. */
#include "admin/bench/free_space.h"

#include "admin/cli/survey.h"

struct node_status {
    struct client_status request;
    struct task *task;
    json_t *json;
};

static void status_done(struct client_status *request, int err, struct slice text)
{
    struct node_status *status = CONTAINER_OF(request, struct node_status, request);
    if (err == 0) status->json = json_loadb(text.data, text.len, 0, NULL);
    task_wake(status->task, err);
}

uint64_t free_space_per_node(struct task *task)
{
    uint8_t numbers[NODES_MAX];
    struct node_status nodes[NODES_MAX];
    unsigned count = client_members(task->client, numbers);
    for (unsigned i = 0; i < count; i++) {
        nodes[i] = (struct node_status){
            {.node = numbers[i], .deadline_ms = SURVEY_ASK_MS, .done = status_done}, .task = task};
        client_member_status(task->client, &nodes[i].request);
    }
    (void)task_wait_all(task, count);

    uint64_t least = UINT64_MAX;
    for (unsigned i = 0; i < count; i++) {
        if (!json_is_integer(json_object_get(nodes[i].json, "disk_free_bytes"))) continue;
        unsigned sharing = 1;
        for (unsigned k = 0; k < count; k++)
            sharing += k != i && survey_same(nodes[i].json, nodes[k].json, "disk_id");
        uint64_t share = survey_number(nodes[i].json, "disk_free_bytes") / sharing;
        if (share < least) least = share;
    }
    for (unsigned i = 0; i < count; i++)
        json_decref(nodes[i].json);
    return least;
}
