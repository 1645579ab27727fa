/* chatd/health/recipient_cache.h -- the file that lets a front-end email the administrators even if
 * it starts during an outage.
 *
 * The file is in systemd's cache directory, or else in the `index` folder. A front-end that has
 * neither keeps no file. Format: log/FORMAT.md, "Health". Thread: the worker's. */
#ifndef CHATD_HEALTH_RECIPIENT_CACHE_H_
#define CHATD_HEALTH_RECIPIENT_CACHE_H_

#include <jansson.h>

#include "chatd/worker.h"

/* Return the file's JSON, which the caller frees. It is empty if the file is missing or damaged. */
json_t *recipient_cache_read(struct task *task, struct worker *worker);
/* Replace the file with `content`, which is borrowed. Logs a failure, and returns false. */
bool recipient_cache_write(struct task *task, struct worker *worker, json_t *content);

#endif /* CHATD_HEALTH_RECIPIENT_CACHE_H_ */
