/* chatd/search/opensearch_engine.h -- implements engine.h for one OpenSearch index.
 *
 * A delayed write must not restore deleted or edited text. Two mechanisms prevent that. First, a
 * partition's writer writes through its own index alias. A new writer removes that alias, so the
 * old writer's requests fail. Second, each message has an external version. OpenSearch forgets a
 * deleted document's version after index.gc_deletes, so a deleted message stays as a tombstone
 * without text.
 *
 * A new index has a small second index for the indexing progress, which changes with every message.
 * Each change leaves a deleted document behind. Among the messages, those would make every purge
 * rewrite almost all segments.
 *
 * Thread: the indexer's loop. Errors: see engine.h. Format: log/FORMAT.md, "Search". */
#ifndef CHATD_SEARCH_OPENSEARCH_ENGINE_H_
#define CHATD_SEARCH_OPENSEARCH_ENGINE_H_

#include "chatd/opensearch/client.h"
#include "chatd/search/engine.h"
#include "log/env/diag.h"

#define OPENSEARCH_PROGRESS "-progress" /* The suffix of the second index's name. */

enum {
    /* The version of the mappings and terms. It is hashed into index names. */
    OPENSEARCH_FORMAT = 1,
    OPENSEARCH_NAME_BYTES = OPENSEARCH_PREFIX_BYTES_MAX + 32,
};

struct opensearch_engine {
    struct engine engine;
    struct opensearch client;
    struct diag *diag;
    char name[OPENSEARCH_NAME_BYTES];
    uint64_t cluster; /* The fields from here on are private. */
    bool split;       /* The progress is in a second index. `acquire` sets this. */
    struct opensearch_writer {
        uint64_t alias; /* The random suffix of the write alias. */
        struct index_progress stored;
        bool refreshed; /* The index has been refreshed since the partition became complete. */
    } writers[PARTITIONS_MAX];
};

/* Initialize the engine for the index `name`. `client` and `name` are copied. */
void opensearch_engine_init(struct opensearch_engine *engine, const struct opensearch *client,
                            const char *name, uint64_t cluster, struct diag *diag);

/* Create an empty index. */
MUST_CHECK int opensearch_index_create(const struct opensearch *client, struct task *task,
                                       const char *name, unsigned partitions_count);
/* Check that an index responds. Returns ERR_CORRUPT if it was deleted or emptied. */
MUST_CHECK int opensearch_index_probe(const struct opensearch *client, struct task *task,
                                      const char *name, uint32_t limit_ms);
/* Like opensearch_index_probe, but also return ERR_CORRUPT if the index was restored from a
 * snapshot, and may therefore lack messages that its second index counts as indexed. */
MUST_CHECK int opensearch_index_verify(const struct opensearch *client, struct task *task,
                                       const char *name, uint32_t limit_ms);
/* Store the current time in the index, as `_meta.used_ms` of its mappings. */
MUST_CHECK int opensearch_index_touch(const struct opensearch *client, struct task *task,
                                      const char *name);
/* Count the messages and titles that OpenSearch has rejected, and that are stored without text. */
MUST_CHECK int opensearch_index_rejected(const struct opensearch *client, struct task *task,
                                         const char *name, uint64_t *count);

#endif /* CHATD_SEARCH_OPENSEARCH_ENGINE_H_ */
