/* chatd/previews/decode.h -- decompresses a web page.
 *
 * Thread: any; no state. Tests: preview_test, page_fuzz. */
#ifndef CHATD_PREVIEWS_DECODE_H_
#define CHATD_PREVIEWS_DECODE_H_

#include "log/base/codec.h"

/* If `body` is a gzip or zlib stream, decompress up to `bytes_max` bytes into `storage`, which must
 * be empty, and return them. Otherwise return `body` unchanged. */
struct slice decode_compressed(struct slice body, size_t bytes_max, struct buf *storage);

#endif /* CHATD_PREVIEWS_DECODE_H_ */
