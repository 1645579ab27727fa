/* chatd/proto/charset.h -- converts text from a declared charset to UTF-8.
 *
 * Nothing here guesses: text is in the charset that its sender declared, or else in UTF-8.
 * Borrows: all arguments until return. Thread: any; no state.
 * Tests: webhook_test, preview_test, sources_test, slack_fuzz, page_fuzz. */
#ifndef CHATD_PROTO_CHARSET_H_
#define CHATD_PROTO_CHARSET_H_

#include "log/base/codec.h"

enum { CHARSET_NAME_BYTES = 48 }; /* IANA's names have at most 40 characters. */

#define UTF8_BOM "\xef\xbb\xbf"

/* A charset that ICU knows. */
struct charset {
    char name[CHARSET_NAME_BYTES];
    bool wide; /* ASCII characters take more than one byte, as in UTF-16. */
};

#define CHARSET_UTF8 ((struct charset){.name = "UTF-8"})

/* Look up a name such as "windows-1251". Returns false, and leaves *out alone, if it is unknown. */
MUST_CHECK bool charset_named(struct slice name, struct charset *out);

/* Return the charset that an HTTP body declares. As in browsers, a byte order mark takes precedence
 * over "charset=NAME" in `type`, which is the body's Content-Type. Returns `otherwise` if there is
 * no declaration, or if the name is unknown. */
struct charset charset_declared(struct slice body, struct slice type, struct charset otherwise);
/* The same for JSON or a form, with UTF-8 as the default. A body without zero bytes cannot be
 * either of those in a wide charset, so such a declaration is ignored. */
struct charset charset_of_payload(struct slice body, struct slice type);

/* Append `bytes` to `out` as UTF-8, without a byte order mark. Each invalid sequence becomes
 * U+FFFD. Returns false if there was one. */
bool charset_decode(struct slice bytes, struct charset charset, struct buf *out);

#endif /* CHATD_PROTO_CHARSET_H_ */
