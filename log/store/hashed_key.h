/* log/store/hashed_key.h -- a row key with its hash, so that one lookup can search all memtables
 * and the row cache without hashing the key again. The hash is never stored on disk. */
#ifndef LOG_STORE_HASHED_KEY_H_
#define LOG_STORE_HASHED_KEY_H_

#include "log/base/pack.h"

struct hashed_key {
    struct slice bytes; /* Borrowed. */
    uint32_t hash;
};

static inline struct hashed_key hashed_key_of(struct slice bytes)
{
    return (struct hashed_key){bytes, (uint32_t)hash64(bytes)};
}

#endif /* LOG_STORE_HASHED_KEY_H_ */
