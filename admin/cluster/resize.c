/* admin/cluster/resize.c -- parley cluster add, remove, drain, undrain, replicas, balance.
 *
 * Happy path: ask what would be done (raft/client/resize.h) -> print the plan ->
 * record it -> ask again and again for the next step, until it is over.
 * Failure modes: a refusal before the plan changes nothing. Afterwards, what may pass is waited
 * for; run again, the command goes on where it was. */
#include <stdio.h>
#include <strings.h>

#include "admin/cli/audit.h"
#include "admin/cluster/plan.h"

enum {
    STEP_MS = 2000,
    LOOK_MS = 100,
    PLAN_MS = 3000,        /* A leadership may just be moving: a refusal counts after this long. */
    QUIET_MS = 1000,       /* What passes sooner is not worth a line. */
    KEPT_MS = 60000,       /* A node that is down is waited for this long. */
    STUCK_MS = 30 * 60000, /* For one more partition: 100 GB at full speed. */
    WORDS_BYTES = 256,
};

static const char *const kind_words[] = {
    [RESIZE_ADD] = "add",         [RESIZE_REMOVE] = "remove",     [RESIZE_DRAIN] = "drain",
    [RESIZE_UNDRAIN] = "undrain", [RESIZE_REPLICAS] = "replicas", [RESIZE_BALANCE] = "balance"};

struct resizing {
    struct cli *cli;
    struct cli_link link;
    struct client_resize request;
    bool done;
    int err;
    char why[WORDS_BYTES];
    uint64_t why_ms; /* Since when it is the same. */
    char object[64]; /* Of the command: "nodes 4, 5", "3", "". */
};

static void step_done(struct client_resize *request, int err, const char *why)
{
    struct resizing *r = CONTAINER_OF(request, struct resizing, request);
    r->done = true;
    r->err = err;
    if (strcmp(r->why, why) != 0) r->why_ms = env_now_ms(r->link.env);
    snprintf(r->why, sizeof(r->why), "%s", why);
}

static void step(struct resizing *r)
{
    r->done = false;
    client_resize(r->link.client, &r->request);
    CHECK(cli_run(&r->link, &r->done, 30 * STEP_MS));
}

static void rest(struct resizing *r)
{
    const bool never = false;
    (void)cli_run(&r->link, &never, LOOK_MS);
}

static bool is_final(int err)
{
    return err == ERR_INVAL || err == ERR_NOT_FOUND || err == ERR_EXISTS || err == ERR_LEVEL ||
           err == ERR_VERSION || err == ERR_ROLE;
}

static int exit_of(int err)
{
    if (is_final(err)) return EXIT_FAILED;
    return err == ERR_CONNECT || err == ERR_NOT_FORMED ? EXIT_NO_NODE : EXIT_UNHEALTHY;
}

/* ---- the plan ---- */

static int plan_make(struct resizing *r)
{
    const struct client_resize *request = &r->request;
    uint64_t since_ms = env_now_ms(r->link.env);
    r->request.dry = true;
    for (step(r); r->err != 0; step(r)) {
        if (is_final(r->err) || env_now_ms(r->link.env) - since_ms > PLAN_MS)
            return cli_fail(exit_of(r->err), "nothing was done: %s%s", r->why,
                            is_final(r->err) ? "" : "; `parley status` says what to do");
        rest(r);
    }
    r->request.dry = false;
    if (request->count == 0) return 0;
    int len = snprintf(r->object, sizeof(r->object), "node%s", request->count == 1 ? "" : "s");
    for (unsigned i = 0; i < request->count; i++)
        len += snprintf(r->object + len, sizeof(r->object) - (size_t)len, "%s %u",
                        i == 0 ? "" : ",", (unsigned)request->numbers[i]);
    return 0;
}

static void plan_tell(const struct resizing *r)
{
    printf("plan: %s%s%s%s\n", kind_words[r->request.kind], r->object[0] != '\0' ? " " : "",
           r->object,
           r->request.begun && (!r->request.over || r->request.kind == RESIZE_ADD)
               ? ", which was begun before"
               : "");
    plan_print(&r->request);
    fflush(stdout);
}

/* ---- carrying it out ---- */

static void progress_print(const struct resizing *r)
{
    if (r->cli->json) return;
    printf("%u of %u partitions are in place\n", r->request.done_count,
           r->request.partitions_count);
    fflush(stdout);
}

/* What keeps it, once. */
static void why_print(const struct resizing *r, char told[WORDS_BYTES])
{
    if (r->cli->json || r->why[0] == '\0' || strcmp(r->why, told) == 0) return;
    if (env_now_ms(r->link.env) - r->why_ms < QUIET_MS) return;
    printf("waiting: %s\n", r->why);
    fflush(stdout);
    snprintf(told, WORDS_BYTES, "%s", r->why);
}

/* Until it is over, or does not go on. */
static int carry_out(struct resizing *r)
{
    uint64_t moved_ms = env_now_ms(r->link.env);
    unsigned done_count = 0; /* The most so far: a leader that moves is not counted for a moment. */
    char told[WORDS_BYTES] = "";
    for (;; rest(r)) {
        step(r);
        uint64_t now_ms = env_now_ms(r->link.env);
        if (r->err == 0 && r->request.done_count > done_count) {
            done_count = r->request.done_count;
            moved_ms = now_ms;
            progress_print(r);
        }
        if (r->err == 0 && r->request.over) return EXIT_FINE;
        why_print(r, told);
        bool kept =
            r->why[0] != '\0' && now_ms - r->why_ms > KEPT_MS && now_ms - moved_ms > KEPT_MS;
        if (is_final(r->err) || kept || now_ms - moved_ms > STUCK_MS)
            return cli_fail(exit_of(r->err),
                            "not finished: %s; see `parley status`, then run this again",
                            r->why[0] != '\0' ? r->why : "it gets no further");
    }
}

static void end_tell(const struct resizing *r)
{
    const struct client_resize *request = &r->request;
    if (request->kind == RESIZE_ADD || request->kind == RESIZE_REMOVE)
        printf("the cluster has %u node%s: name %s in `nodes` of chatd.ini and parley.ini\n",
               request->nodes_count, request->nodes_count == 1 ? "" : "s",
               request->nodes_count == 1 ? "it" : "them");
    else if (request->kind == RESIZE_DRAIN)
        printf("%s: drained; may be stopped, removed, or undrained\n", r->object);
    else if (request->kind == RESIZE_UNDRAIN && r->why[0] != '\0')
        printf("%s: undrained; %s: drain or remove it, or balance when it is back\n", r->object,
               r->why);
    else
        printf("done\n");
}

static int plan_run(struct resizing *r)
{
    struct audit *audit;
    char what[32];
    snprintf(what, sizeof(what), "cluster.%s", kind_words[r->request.kind]);
    int rv = record_begin(r->cli, &r->link, what, r->object, "", &audit);
    if (rv != 0) return rv;
    rv = carry_out(r);
    record_end(&r->link, audit, rv == EXIT_FINE ? 0 : r->err == 0 ? ERR_TIMEOUT : r->err);
    if (rv == EXIT_FINE && !r->cli->json) end_tell(r);
    return rv;
}

static int resize(struct resizing *r)
{
    struct cli *cli = r->cli;
    r->request.deadline_ms = STEP_MS;
    r->request.done = step_done;
    int rv = cli_acts(cli);
    if (rv == 0) rv = cli_open(cli, &r->link, true);
    if (rv != 0) return rv;
    rv = plan_make(r);
    if (rv == 0 && !cli->json) plan_tell(r);
    if (rv == 0 && !cli->json && r->request.over) printf("nothing is to be moved\n");
    if (rv == 0 && !cli->cluster.plan && !r->request.over) rv = plan_run(r);
    if (rv == 0 && cli->json) plan_print_json(&r->request, kind_words[r->request.kind]);
    cli_close(&r->link);
    return rv;
}

int command_add(struct cli *cli)
{
    struct resizing r = {.cli = cli, .request = {.kind = RESIZE_ADD}};
    for (const char *allowed; cli->words[r.request.count] != NULL; r.request.count++) {
        const char *word = cli->words[r.request.count];
        if (option_address(word, &r.request.at[r.request.count], &allowed) != 0)
            return cli_fail(EXIT_USAGE, "%s: %s", word, allowed);
    }
    return resize(&r);
}

static int resize_numbered(struct cli *cli, enum resize_kind kind)
{
    struct resizing r = {.cli = cli, .request = {.kind = kind}};
    for (const char *allowed; cli->words[r.request.count] != NULL; r.request.count++) {
        const char *word = cli->words[r.request.count];
        uint64_t node;
        if (option_number(word, 1, UINT8_MAX, &node, &allowed) != 0)
            return cli_fail(EXIT_USAGE, "%s is no node: a number from 1 to 255", word);
        if (memchr(r.request.numbers, (int)node, r.request.count) != NULL)
            return cli_fail(EXIT_USAGE, "node %s is named twice", word);
        r.request.numbers[r.request.count] = (uint8_t)node;
    }
    return resize(&r);
}

int command_remove(struct cli *cli)
{
    return resize_numbered(cli, RESIZE_REMOVE);
}

int command_drain(struct cli *cli)
{
    return resize_numbered(cli, RESIZE_DRAIN);
}

int command_undrain(struct cli *cli)
{
    return resize_numbered(cli, RESIZE_UNDRAIN);
}

/* An even number bears no more failures than the odd one below it. */
int command_replicas(struct cli *cli)
{
    struct resizing r = {.cli = cli, .request = {.kind = RESIZE_REPLICAS}};
    const char *word = cli->words[0];
    if (strcmp(word, "3") != 0 && strcmp(word, "5") != 0 && strcasecmp(word, "all") != 0)
        return cli_fail(EXIT_USAGE, "%s: each partition is on 3 nodes, on 5, or on all", word);
    r.request.replicas_count = word[1] == '\0' ? (unsigned)(word[0] - '0') : 0;
    snprintf(r.object, sizeof(r.object), "%s", word);
    return resize(&r);
}

int command_balance(struct cli *cli)
{
    return resize(&(struct resizing){.cli = cli, .request = {.kind = RESIZE_BALANCE}});
}
