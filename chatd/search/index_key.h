/* chatd/search/index_key.h -- the file header and the key of an encrypted search index.
 *
 * Thread: index_key_create runs on an event loop. The other functions block, and may run on any
 * thread.
 * Format: "parlindx", a key header (log/crypt/cipher.h), and zeros up to XTS_HEADER_BYTES. The XTS
 * key is derived with that key header as the context. An index without encryption has no header. */
#ifndef CHATD_SEARCH_INDEX_KEY_H_
#define CHATD_SEARCH_INDEX_KEY_H_

#include "chatd/search/xts.h"
#include "log/crypt/cipher.h"

/* All zeros stands for an index that is not encrypted. */
struct index_key {
    key_id_t id;
    uint8_t header[KEY_HEADER_BYTES];
    uint8_t bytes[XTS_KEY_BYTES];
};

/* Create the key of a new file, with a fresh salt, as file_key_create does. */
void index_key_create(struct env *env, const struct data_keys *keys, struct index_key *out);
/* Create an empty database file with this key's header. An existing file is truncated. */
MUST_CHECK int index_key_write(const char *path, const struct index_key *key);
/* Read a database's key. This process must not have the database open, because closing any
 * descriptor of the file would drop SQLite's locks.
 *
 * Returns ERR_NOT_FOUND if the file is missing or empty, ERR_CORRUPT if its header is damaged, and
 * ERR_VERSION if it is too new. Returns ERR_DATA_KEY, and sets out->id, if `keys` lacks the key. */
MUST_CHECK int index_key_read(const char *path, const struct data_keys *keys,
                              struct index_key *out);

#endif /* CHATD_SEARCH_INDEX_KEY_H_ */
