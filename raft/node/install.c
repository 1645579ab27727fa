/* raft/node/install.c -- see install.h.
 *
 * Happy path: OPEN {part, base, at least} -> the other side makes a delta -> OPENED {id, bytes,
 * facts} -> READ {id, offset} -> DATA, until all is there -> READ at the end gives the delta back
 * -> the store checks it -> done. install_fetch.c asks, install_source.c answers. */
#include "raft/node/install.h"

#include <stdlib.h>

#include "raft/node/install_impl.h"

static void install_free(struct install *install)
{
    env_undefer(install->env, &install->end);
    free(install->fetches.all);
    free(install);
}

static void install_end(struct env_task *task)
{
    struct install *install = CONTAINER_OF(task, struct install, end);
    if (install->exports.first != NULL) return; /* install_work_done comes here again. */
    void (*closed)(void *) = install->closed;
    void *arg = install->closed_arg;
    install_free(install);
    closed(arg);
}

void install_work_done(struct install *install)
{
    if (install->closing) env_defer(install->env, &install->end);
}

struct install *install_create(struct env *env, unsigned parts_count, struct diag *diag,
                               const struct install_host *host)
{
    struct install *install = mem_zero(sizeof(*install));
    *install =
        (struct install){.env = env, .diag = diag, .host = *host, .parts_count = parts_count};
    fetches_init(install);
    env_task_init(&install->end, ENV_PHASE_WORK, install_end);
    return install;
}

int install_receive(struct install *install, uint64_t from, uint8_t kind, struct slice bytes)
{
    struct reader r = reader_of(bytes);
    part_t part = read_u16(&r);
    if (r.failed || part >= install->parts_count) return ERR_CORRUPT;
    switch (kind) {
        case INSTALL_OPEN:
        case INSTALL_OPEN_PINNED:
        case INSTALL_READ:
            return export_receive(install, from, part, (enum install_item)kind, &r);
        case INSTALL_OPENED:
        case INSTALL_DATA:
        case INSTALL_REFUSED:
            return fetch_receive(install, from, part, (enum install_item)kind, &r);
        default:
            return ERR_CORRUPT;
    }
}

void install_tick(struct install *install)
{
    uint64_t now_ms = env_now_ms(install->env);
    fetches_tick(install, now_ms);
    exports_tick(install, now_ms);
}

void install_close(struct install *install, void (*closed)(void *arg), void *arg)
{
    CHECK(!install->closing);
    install->closing = true;
    install->closed = closed;
    install->closed_arg = arg;
    fetches_reset(install);
    exports_end(install);
    install_work_done(install);
}

void install_abandon(struct install *install)
{
    install->closing = true; /* Nothing is sent any more. */
    fetches_reset(install);
    exports_abandon(install);
    install_free(install);
}
