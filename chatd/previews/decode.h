/* chatd/previews/decode.h -- decompresses a web page and converts it to UTF-8.
 *
 * Thread: any; no state. Tests: preview_test, page_fuzz. */
#ifndef CHATD_PREVIEWS_DECODE_H_
#define CHATD_PREVIEWS_DECODE_H_

#include "log/base/codec.h"

enum { CHARSET_BYTES = 32 };

/* If `body` is a gzip or zlib stream, decompress up to `bytes_max` bytes into `storage`, which must
 * be empty, and return them. Otherwise return `body` unchanged. */
struct slice decode_compressed(struct slice body, size_t bytes_max, struct buf *storage);

/* Find "charset=LABEL" in `text`, and write the encoding's name to `out`, for use with decode_text.
 * Labels are interpreted as in browsers: for example, "iso-8859-1" means Windows-1252. Returns
 * false if the label is missing or unknown. */
bool decode_find_charset(const char *text, char out[CHARSET_BYTES]);

/* Convert `text` from `charset` to UTF-8 and append it to `out`. Each invalid byte becomes
 * U+FFFD. */
void decode_text(struct slice text, const char *charset, struct buf *out);

#endif /* CHATD_PREVIEWS_DECODE_H_ */
