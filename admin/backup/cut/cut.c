/* admin/backup/cut/cut.c -- see cut.h. */
#include "admin/backup/cut/cut.h"

#include "admin/backup/transfer.h"
#include "admin/cli/sync.h"

enum {
    TAKE_MS = 3000, /* No attempt begins after this time, which is enough for an election. */
    TAKE_PAUSE_MS = 25,
    TAKE_PAUSE_MS_MAX = 400,
    REQUEST_TIMEOUT_MS = 5000,
    OPEN_PAUSE_MS_MAX = 256,
};

SYNC_FUNCTION(ask_cut, client_cut)
SYNC_FUNCTION(ask_rows, client_rows)

int cut_take(struct cli_link *link, struct cut *cut)
{
    struct client_cut request = {.parts = cut->parts};
    uint64_t until_ms = env_now_ms(link->env) + TAKE_MS, pause_ms = TAKE_PAUSE_MS;
    int err;
    cut->pinned = false;
    cut->parts_count = client_partitions(link->client);
    while ((err = ask_cut(link->task, client_cut, &request)) != 0) {
        if (err == ERR_ROLE || env_now_ms(link->env) >= until_ms) return err;
        /* The pause is random, because two backups can spoil each other's attempts. */
        cli_sleep(link, pause_ms + env_random_below(link->env, pause_ms));
        if (pause_ms < TAKE_PAUSE_MS_MAX) pause_ms *= 2;
    }
    cut->time_ms = request.time_ms;
    for (unsigned i = 0; i < cut->parts_count; i++)
        cut->pinned |= cut->parts[i].index > cut->parts[i].from;
    return 0;
}

/* The node is busy until it has applied the cut's last entry, and while it generates the rows. It
 * ends that state when the pin expires, so the time limit matters only for a node that hangs. */
static int pin_open(struct cli_link *link, struct client_rows *rows)
{
    uint64_t until_ms = env_now_ms(link->env) + CUT_PIN_MS, pause_ms = 1;
    for (;;) {
        int err = ask_rows(link->task, client_rows_open, rows);
        if ((err != ERR_BUSY && err != ERR_TIMEOUT) || env_now_ms(link->env) >= until_ms)
            return err;
        cli_sleep(link, pause_ms);
        if (pause_ms < OPEN_PAUSE_MS_MAX) pause_ms *= 2;
    }
}

int cut_fetch(struct cli_link *link, struct cut *cut, part_t part,
              int (*begin)(void *arg, const struct backup_rows *head),
              int (*take)(void *arg, struct slice bytes), void *arg)
{
    const struct cut_part *pin = &cut->parts[part];
    CHECK(pin->index > pin->from);
    struct client_rows rows = {.node = pin->node,
                               .pinned = true,
                               .part = part,
                               .from = pin->from,
                               .at_least = pin->index,
                               .deadline_ms = REQUEST_TIMEOUT_MS};
    int err = pin_open(link, &rows);
    if (err == ERR_INVAL) err = ERR_CONNECT; /* The client has no connection to that node. */
    if (err == 0) {
        struct backup_rows head = {.cluster = client_cluster(link->client),
                                   .part = part,
                                   .from = pin->from,
                                   .run_bytes = rows.run_bytes};
        struct reader r = reader_of(buf_bytes(&rows.answer));
        facts_decode(&r, &head.facts);
        err = reader_done(&r) && head.facts.index == pin->index ? begin(arg, &head) : ERR_CORRUPT;
    }
    if (err == 0) err = transfer_fetch(link->task, &cut->windows[pin->node], &rows, take, arg);
    buf_free(&rows.answer);
    return err;
}

void cut_release(struct cli_link *link, struct cut *cut)
{
    struct client_cut request = {.parts = cut->parts};
    if (cut->pinned) (void)ask_cut(link->task, client_cut_release, &request);
    cut->pinned = false;
}
