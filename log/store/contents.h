/* log/store/contents.h -- decodes everything in one of a node's files, including obsolete data and
 * files that no manifest references. Used to check whether data is still on disk.
 *
 * Thread: any. The functions block, and write nothing. Tests: traces_test. */
#ifndef LOG_STORE_CONTENTS_H_
#define LOG_STORE_CONTENTS_H_

#include "log/crypt/cipher.h"
#include "log/stream/piece.h"

/* `bytes` is a row key, a row value or an encoded transaction of `stream`. Both slices are valid
 * only during the call. */
typedef void contents_cb(void *arg, struct slice stream, struct slice bytes);

/* Call `each` for everything in a run or WAL file, and ignore other files. `file` holds the full
 * contents of `path`. Returns ERR_CORRUPT, ERR_VERSION or ERR_IO if a run cannot be read
 * completely, and ERR_DATA_KEY if the file's key is not in `keys`. */
MUST_CHECK int contents_unpack(struct env *env, const char *path, struct slice file,
                               const struct data_keys *keys, contents_cb *each, void *arg);

/* Callbacks for contents_visit, which is like contents_unpack but also reports cold history. It
 * calls `piece` (optional) for every piece whose encryption key is in the file. */
struct contents_visitor {
    contents_cb *each;
    void *arg;
    void (*piece)(void *arg, struct slice stream, const struct cold_piece *piece);
};
MUST_CHECK int contents_visit(struct env *env, const char *path, struct slice file,
                              const struct data_keys *keys, const struct contents_visitor *visitor);

/* Append the decrypted bytes of any of a node's files to `out`. An unencrypted file is copied. A
 * run yields the equivalent unencrypted run, and a WAL file keeps its layout. Torn and damaged
 * parts are decrypted as far as possible. Returns ERR_DATA_KEY if `keys` lacks the file's key. */
MUST_CHECK int contents_decrypt(const struct data_keys *keys, struct slice file, struct buf *out);
/* Whether the file is encrypted and has an intact header. If so, *out has its key id and salt. */
bool contents_key_header(struct slice file, struct key_header *out);

#endif /* LOG_STORE_CONTENTS_H_ */
