/* chatd/search/lookers.h -- the index as those who search see it: connections to its file, and
 * whether it is whole.
 *
 * Owns:   the connections. Borrows: the folder's name, while it lives.
 * Thread: lookers_create and _destroy: main's. lookers_look: any, it blocks. The atomics: any.
 * Bounds: LOOKERS_MAX connections. */
#ifndef CHATD_SEARCH_LOOKERS_H_
#define CHATD_SEARCH_LOOKERS_H_

#include "chatd/search/index_key.h"
#include "chatd/search/look.h"
#include "log/env/env_uv.h"

enum { LOOKERS_MAX = 16 }; /* A MiB or two each. Others wait for their turn elsewhere. */

struct lookers {
    const char *folder;
    atomic_bool whole;      /* It has everything up to a moment ago. indexer.c writes it. */
    atomic_bool damaged;    /* The index must be rebuilt. */
    atomic_ullong bytes;    /* Event bytes indexed since the start. indexer.c writes it. */
    atomic_ullong failures; /* Disk errors since the start. indexer.c writes it. */

    uv_mutex_t mutex; /* Guards what follows; private. */
    struct looker *idle[LOOKERS_MAX];
    unsigned idle_count, open_count;
    uv_cond_t changed; /* A pause has ended, or a search has ended during a pause. */
    bool paused, available;
    struct index_key key;
};

void lookers_init(struct lookers *lookers, const char *folder);
void lookers_close(struct lookers *lookers); /* Nobody searches any more. */

/* Wait for the searches under way and close all connections, so that the file can be replaced. New
 * searches wait until lookers_resume. Both are called on the indexer's lane. */
void lookers_pause(struct lookers *lookers);
/* key is the file's, and is copied. NULL means that there is no index to search. */
void lookers_resume(struct lookers *lookers, const struct index_key *key);

/* Do what look asks. Where there is no index yet nothing is found, and whole is false. ERR_BUSY: as
 * many search as may. */
MUST_CHECK int lookers_look(struct lookers *lookers, struct look *look);

#endif /* CHATD_SEARCH_LOOKERS_H_ */
