/* admin/cluster/replace.c -- parley cluster replace N: a node that lost its disk comes back.
 *
 * Asks the cluster again and again for what raft/client/client.h's client_replace can do next,
 * until the node votes in every partition. Whoever runs it again goes on where it was. */
#include <stdio.h>

#include "admin/cli/audit.h"
#include "admin/cluster/advice.h"

enum {
    STEP_MS = 3000,
    LOOK_MS = 200,
    REFUSED_MS = 30000,    /* What may pass is waited for this long. */
    STUCK_MS = 10 * 60000, /* A partition takes this long at most: 35 GB at full speed. */
    WORDS_BYTES = 256,
};

struct replacing {
    struct client_replace request;
    bool done;
    int err;
    char why[WORDS_BYTES];
};

static void replace_done(struct client_replace *request, int err, const char *why)
{
    struct replacing *r = CONTAINER_OF(request, struct replacing, request);
    r->done = true;
    r->err = err;
    snprintf(r->why, sizeof(r->why), "%s", why);
}

static int refused(const struct replacing *r)
{
    int code = EXIT_FAILED;
    if (r->err == ERR_CONNECT || r->err == ERR_TIMEOUT || r->err == ERR_NAME) code = EXIT_NO_NODE;
    if (r->err == ERR_NO_LEADER || r->err == ERR_UNKNOWN) code = EXIT_UNHEALTHY;
    return cli_fail(code, "node %u: %s", (unsigned)r->request.node, r->why);
}

static void tell(const struct cli *cli, const struct client_replace *now)
{
    if (cli->json) return;
    printf("node %u, incarnation %u: votes in %u of %u partitions\n", (unsigned)now->node,
           (unsigned)now->incarnation, now->voting_count, now->partitions_count);
    fflush(stdout);
}

/* What keeps it, once. */
static void tell_why(const struct cli *cli, const struct replacing *r, char told[WORDS_BYTES])
{
    if (r->err == 0 || cli->json || strcmp(r->why, told) == 0) return;
    printf("node %u: waiting: %s\n", (unsigned)r->request.node, r->why);
    fflush(stdout);
    snprintf(told, WORDS_BYTES, "%s", r->why);
}

/* Until it is done, or does not go on. */
static int replace(const struct cli *cli, struct cli_link *link, struct replacing *r)
{
    const bool never = false;
    uint64_t moved_ms = env_now_ms(link->env);
    unsigned voting_count = UINT32_MAX;
    char told[WORDS_BYTES] = "";
    for (;;) {
        r->done = false;
        client_replace(link->client, &r->request);
        CHECK(cli_run(link, &r->done, 10 * STEP_MS));
        uint64_t now_ms = env_now_ms(link->env);
        if (r->err == ERR_NOT_FOUND || r->err == ERR_EXISTS || r->err == ERR_VERSION)
            return refused(r);
        tell_why(cli, r, told);
        if (r->err != 0 && now_ms - moved_ms > REFUSED_MS) return refused(r);
        if (r->err == 0 && r->request.voting_count != voting_count) {
            voting_count = r->request.voting_count;
            moved_ms = now_ms;
            tell(cli, &r->request);
        }
        if (r->err == 0 && voting_count == r->request.partitions_count) return EXIT_FINE;
        if (now_ms - moved_ms > STUCK_MS)
            return cli_fail(EXIT_UNHEALTHY,
                            "node %u gets no further: see `parley status`, then run this again",
                            (unsigned)r->request.node);
        (void)cli_run(link, &never, LOOK_MS);
    }
}

int command_replace(struct cli *cli)
{
    struct cli_link link;
    struct replacing r = {0};
    struct audit *audit;
    uint64_t node;
    char on[16];
    const char *allowed;
    if (option_number(cli->words[0], 1, UINT8_MAX, &node, &allowed) != 0)
        return cli_fail(EXIT_USAGE, "%s is no node: a number from 1 to 255", cli->words[0]);
    int rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    snprintf(on, sizeof(on), "node %u", (unsigned)node);
    r.request = (struct client_replace){
        .node = (uint8_t)node, .at = cli->cluster.at, .deadline_ms = STEP_MS, .done = replace_done};
    rv = advice_await_majority(cli, &link);
    if (rv == 0) rv = record_begin(cli, &link, "cluster.replace", on, "", &audit);
    if (rv == 0) {
        rv = replace(cli, &link, &r);
        record_end(&link, audit, rv == EXIT_FINE ? 0 : r.err == 0 ? ERR_TIMEOUT : r.err);
    }
    cli_close(&link);
    if (rv == EXIT_FINE && cli->json)
        printf("{\"node\":%u,\"incarnation\":%u,\"partitions\":%u}\n", (unsigned)r.request.node,
               (unsigned)r.request.incarnation, r.request.partitions_count);
    return rv;
}
