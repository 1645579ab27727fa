/* log/store/remover.h -- deletes files that nobody needs any more, however large, without a delay
 * for anybody.
 *
 * To unlink a file of some GB takes a second, and holds up the file system's journal, for which the
 * log's own syncs wait. So a worker cuts a piece off its end, again and again, before the name
 * goes.
 *
 * Owns:   nothing but what is under way. Borrows: env. Thread: the loop's.
 * Errors: none. A file that cannot be deleted is tried again by remover_retry, and otherwise its
 *         owner finds it at the next start. */
#ifndef LOG_STORE_REMOVER_H_
#define LOG_STORE_REMOVER_H_

#include "log/env/job.h"

struct remover { /* All zeroes: closed. */
    struct env *env;
    struct job_list jobs;
    /* Called when a file is durably gone; path is borrowed. May be NULL. Set it after remover_open.
     */
    void (*removed)(struct remover *remover, const char *path);
    struct buf failed; /* Private: paths that could not be deleted, each with its NUL. */
    uint64_t retry_ms; /* Private. */
};

void remover_open(struct remover *remover, struct env *env);
/* Nobody has the file open, and none of this name is made until it is gone. path: copied. When the
 * remover is closed the file stays. */
void remove_file(struct remover *remover, const char *path);
/* Retry the files that could not be deleted, if that is due. Call it regularly. */
void remover_retry(struct remover *remover);
bool remover_is_busy(const struct remover *remover); /* Some file has yet to be deleted. */
/* Waits for one step at most; files that were not gone by then stay. */
void remover_close(struct remover *remover);
void remover_abandon(struct remover *remover); /* The same when env is gone: touches no file. */

#endif /* LOG_STORE_REMOVER_H_ */
