/* admin/backup/cut/cut.h -- takes a consistent cut of all partitions, and fetches its rows.
 *
 * If a write is in the cut, so is every write that was acknowledged or read before that one was
 * submitted. raft/wire/cut.h explains the protocol. A link has one cut at a time.
 *
 * Borrows: the link. Nothing is allocated from its task.
 * Thread: the functions block, and run the link's event loop.
 * Errors: 0 or an ERR_*. Nothing is printed. */
#ifndef ADMIN_BACKUP_CUT_CUT_H_
#define ADMIN_BACKUP_CUT_CUT_H_

#include "admin/cli/cli.h"
#include "log/store/backup.h"
#include "raft/client/client_cut.h"
#include "raft/wire/window.h"

/* Starts as zeroes, and can be reused for later cuts. */
struct cut {
    unsigned parts_count; /* Output. */
    int64_t time_ms;      /* Output: the cut has every write that was acknowledged before this. */
    struct cut_part parts[PARTITIONS_MAX]; /* The caller sets each `from`. */
    bool pinned;                           /* Private: the nodes may still have pins. */
    struct window windows[UINT8_MAX + 1];  /* Private: flow control, by node number. */
};

/* Take a cut, which replaces the previous one. Retries for a few seconds. Returns ERR_ROLE without
 * an operator's rights. */
MUST_CHECK int cut_take(struct cli_link *link, struct cut *cut);
/* Fetch the rows of a partition whose `index` is above its `from`. Calls `begin` once, and then
 * `take` with the run's bytes in order. Their arguments are valid only during the call, and an
 * error from either ends the fetch. Returns ERR_NOT_FOUND if the node has released the pin: after
 * CUT_PIN_MS, if it retained too much memory or disk space, or if it was fetched before. */
MUST_CHECK int cut_fetch(struct cli_link *link, struct cut *cut, part_t part,
                         int (*begin)(void *arg, const struct backup_rows *head),
                         int (*take)(void *arg, struct slice bytes), void *arg);
/* Release the remaining pins. Call this after every cut, even if all partitions were fetched. */
void cut_release(struct cli_link *link, struct cut *cut);

#endif /* ADMIN_BACKUP_CUT_CUT_H_ */
