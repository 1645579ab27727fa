/* raft/node/install_impl.h -- private declarations for install*.c.
 *
 * Each source file owns one struct within struct install. Other files change that struct only
 * through the owner's functions. install.c owns the remaining fields. */
#ifndef RAFT_NODE_INSTALL_IMPL_H_
#define RAFT_NODE_INSTALL_IMPL_H_

#include "raft/node/install.h"
#include "raft/wire/window.h"

/* ---- install_fetch.c: the replica that needs rows ---- */

struct install_fetches {
    struct fetch *all; /* The fetch state of each partition. */
    unsigned next;     /* Round-robin position among waiting fetches. */
    uint64_t tokens;   /* Rate limit: the bytes that may still be requested in this tick. */
    struct window windows[UINT8_MAX + 1]; /* Flow control, indexed by source node number. */
};

void fetches_init(struct install *install);
void fetches_tick(struct install *install, uint64_t now_ms);
void fetches_reset(struct install *install); /* Cancel all fetches without calling host.done. */
/* Handle an OPENED, DATA or REFUSED response. */
MUST_CHECK int fetch_receive(struct install *install, uint64_t from, part_t part,
                             enum install_item kind, struct reader *r);

/* ---- install_source.c: the node that sends the rows ---- */

struct install_exports {
    struct delta_export *first;
};

void exports_tick(struct install *install, uint64_t now_ms);
/* Release each outgoing delta once its pending work is done. */
void exports_end(struct install *install);
void exports_abandon(struct install *install); /* Free all outgoing deltas immediately. */
/* Handle an OPEN, OPEN_PINNED or READ request. */
MUST_CHECK int export_receive(struct install *install, uint64_t from, part_t part,
                              enum install_item kind, struct reader *r);

/* ---- install.c ---- */

struct install {
    struct env *env;
    struct diag *diag;
    struct install_host host;
    unsigned parts_count;
    struct install_fetches fetches;
    struct install_exports exports;
    struct env_task end;
    bool closing;
    void (*closed)(void *arg);
    void *closed_arg;
};

/* Report that work on an outgoing delta has ended, so that a pending install_close can finish. */
void install_work_done(struct install *install);

#endif /* RAFT_NODE_INSTALL_IMPL_H_ */
