/* log/base/escape.h -- makes untrusted text safe to show in a terminal.
 *
 * Control characters (C0, DEL and C1), line and paragraph separators and bidirectional controls
 * become \uXXXX, and each byte that is not valid UTF-8 becomes \ufffd. Everything else is copied,
 * backslashes included, so escaping a text twice changes nothing more.
 * Borrows: all arguments until return. Thread: any. Errors: none. */
#ifndef LOG_BASE_ESCAPE_H_
#define LOG_BASE_ESCAPE_H_

#include "log/base/codec.h"

/* Append the escaped text to `out`. The result is a single line. */
void escape_text(struct slice text, struct buf *out);

/* Append `json`, which must be valid JSON, to `out` as one line that parses to the same value. */
void escape_json(struct slice json, struct buf *out);

#endif /* LOG_BASE_ESCAPE_H_ */
