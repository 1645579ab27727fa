/* jepsen/check/status_probe.c -- see status_probe.h. */
#include "jepsen/check/status_probe.h"

#include <stdlib.h>

#include "admin/cluster/health.h"

static void answered(struct survey *survey)
{
    struct status_probe *probe = CONTAINER_OF(survey, struct status_probe, survey);
    char why[STATUS_WHY_BYTES];
    bool unhealthy = status_is_unhealthy(survey, why);
    survey_free(survey);
    free(survey->cli);
    survey->cli = NULL;
    probe->done(probe, unhealthy ? why : NULL);
}

void status_probe_ask(struct status_probe *probe, struct client *client, uint64_t nodes,
                      status_probe_cb done)
{
    struct cli *cli = mem_zero(sizeof(*cli));
    unsigned places[NODES_MAX];
    CHECK(!status_probe_busy(probe));
    for (unsigned place = 0; place < NODES_MAX; place++) {
        if ((nodes >> place & 1) == 0) continue;
        places[cli->nodes_count] = place;
        cli->nodes[cli->nodes_count++] = client_address(client, place);
    }
    probe->done = done;
    survey_begin(&probe->survey, cli, client, places, answered);
}

bool status_probe_busy(const struct status_probe *probe)
{
    return probe->survey.cli != NULL;
}
