/* raft/node/folder_keys.h -- checks that a key ring can decrypt a node's whole data directory.
 *
 * Thread: any. The functions block, and write nothing. */
#ifndef RAFT_NODE_FOLDER_KEYS_H_
#define RAFT_NODE_FOLDER_KEYS_H_

#include "log/crypt/data_keys.h"
#include "log/env/env.h"
#include "raft/wire/part_set.h"

/* Find the partitions that have a directory in `dir`. On failure, `why` gets an error message. */
MUST_CHECK int folder_list_parts(struct env *env, const char *dir, struct part_set *out, char *why,
                                 size_t why_bytes);

/* Check that `keys` can decrypt the write-ahead log, the runs of all partitions and the file
 * "overwritten". `keys` may be NULL. If a key is missing, returns ERR_DATA_KEY and names the file
 * and the key in `why`. Transient errors (err_passes) are returned too. Missing and damaged files
 * are ignored until they are opened. */
MUST_CHECK int folder_keys_check(struct env *env, const char *dir, const struct data_keys *keys,
                                 char *why, size_t why_bytes);

#endif /* RAFT_NODE_FOLDER_KEYS_H_ */
