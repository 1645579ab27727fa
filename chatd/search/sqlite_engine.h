/* chatd/search/sqlite_engine.h -- implements engine.h for the SQLite index (index_store.h).
 *
 * Owns: a lane (a serial work queue), on which all disk access runs. Thread: the indexer's loop. */
#ifndef CHATD_SEARCH_SQLITE_ENGINE_H_
#define CHATD_SEARCH_SQLITE_ENGINE_H_

#include "chatd/search/engine.h"
#include "chatd/search/index_store.h"

struct sqlite_engine {
    struct engine engine;
    struct env_lane *lane;
    struct index_store *store;     /* The engine's owner opens and closes the store, on `lane`. */
    struct sqlite_call *gathering; /* Private. The pending write that others may still join. */
};

/* Initialize the engine without opening its store. `folder` is borrowed. */
void sqlite_engine_init(struct sqlite_engine *sqlite, struct env *env, const char *folder);
void sqlite_engine_close(struct sqlite_engine *sqlite, struct env *env); /* Closes the store too. */
/* If `err` is not 0, describe it in engine.error. Returns `err`. */
int sqlite_engine_result(struct sqlite_engine *sqlite, int err);

#endif /* CHATD_SEARCH_SQLITE_ENGINE_H_ */
