/* log/wal/wal_entries.h -- lists all entries in one write-ahead log file, including those that
 * recovery would ignore.
 *
 * Thread: any; touches no file. Tests: traces_test. */
#ifndef LOG_WAL_WAL_ENTRIES_H_
#define LOG_WAL_WAL_ENTRIES_H_

#include "log/base/codec.h"
#include "log/crypt/data_keys.h"

/* Call `each` with the data of every entry. The data is valid only during the call. Returns
 * ERR_NOT_FOUND if `file` is not a WAL file, and ERR_DATA_KEY if its key is not in `keys`. `keys`
 * may be NULL. */
MUST_CHECK int wal_entries(struct slice file, const struct data_keys *keys,
                           void (*each)(void *arg, struct slice entry), void *arg);
/* Append a copy of `file` to `out` with all batches decrypted, including torn batches. Errors are
 * those of wal_entries. */
MUST_CHECK int wal_decrypt(struct slice file, const struct data_keys *keys, struct buf *out);
/* Return the key header of an encrypted WAL file, or an empty slice for any other file. */
struct slice wal_key_header(struct slice file);

#endif /* LOG_WAL_WAL_ENTRIES_H_ */
