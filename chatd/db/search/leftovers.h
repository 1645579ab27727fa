/* chatd/db/search/leftovers.h -- remembers unused OpenSearch indexes until they are seen to be
 * gone.
 *
 * Every attribute under SEARCH_INDEXES names indexes and their server. The health checks warn about
 * those that no front-end maintains, even after the `opensearch` setting has been removed.
 * Thread: the task's. Errors: those of chatd/db/db.h. Format: log/FORMAT.md, "Search". */
#ifndef CHATD_DB_SEARCH_LEFTOVERS_H_
#define CHATD_DB_SEARCH_LEFTOVERS_H_

#include "chatd/db/cluster.h"
#include "chatd/opensearch/settings.h"

/* Read the attributes, for the functions below. */
MUST_CHECK int leftovers_read(struct task *task, struct slice *rows);
/* Whether `server` is one of the configured URLs. An empty one is unknown, and counts as such. */
bool leftovers_same_server(const struct opensearch_settings *settings, const char *server);
/* Record an index, unless `rows` has it already or is full. */
MUST_CHECK int leftovers_add(struct task *task, struct slice rows, const char *index,
                             const char *server);
/* Drop an attribute, unless it has changed. */
MUST_CHECK int leftovers_drop(struct task *task, const struct item_view *item);
/* Drop the attributes whose indexes would be in `listed` if they still existed. `listed` is keyed
 * by index name, and must be newer than `rows`. The catalog of `family` is kept. */
MUST_CHECK int leftovers_prune(struct task *task, struct slice rows,
                               const struct opensearch_settings *settings, const char *family,
                               const json_t *listed);

#endif /* CHATD_DB_SEARCH_LEFTOVERS_H_ */
