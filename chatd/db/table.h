/* chatd/db/table.h -- uthash, with tables that begin small: a front-end has hundreds of
 * thousands, most of them with some entries. Names are hashed by XXH3, several times as fast. */
#ifndef CHATD_DB_TABLE_H_
#define CHATD_DB_TABLE_H_

#include <uthash.h>

#include "log/base/pack.h"

#undef HASH_INITIAL_NUM_BUCKETS
#undef HASH_INITIAL_NUM_BUCKETS_LOG2
#define HASH_INITIAL_NUM_BUCKETS 4U
#define HASH_INITIAL_NUM_BUCKETS_LOG2 2U
#undef HASH_FUNCTION
#define HASH_FUNCTION(key, bytes, hash) ((hash) = (unsigned)hash64((struct slice){(key), (bytes)}))

#endif /* CHATD_DB_TABLE_H_ */
