/* chatd/slack/chars.h -- character classes and bare URLs, as the web client's renderer sees them.
 *
 * Borrows: every argument until return. Thread: any; no state. */
#ifndef CHATD_SLACK_CHARS_H_
#define CHATD_SLACK_CHARS_H_

#include "log/base/bytes.h"

/* The byte at i, or 0 if there is none. */
static inline char byte_at(struct slice text, size_t i)
{
    return i < text.len ? ((const char *)text.data)[i] : '\0';
}

static inline bool is_one_of(char c, const char *set)
{
    return c != '\0' && strchr(set, c) != NULL;
}

static inline bool is_continuation(char c)
{
    return (c & 0xc0) == 0x80;
}

/* CommonMark's classes. Symbols and emoji count as punctuation, and both ends of a text as space.
 */
enum char_class { CHAR_SPACE, CHAR_PUNCTUATION, CHAR_WORD };
enum char_class class_at(struct slice text, size_t i);
enum char_class class_before(struct slice text, size_t i);

/* The length of the http://, https:// or www. address that starts at i, without the punctuation of
 * the sentence around it. 0: none starts there. */
size_t bare_url_bytes(struct slice text, size_t i);

/* Whether the renderer accepts this as the destination of a link. */
bool is_linkable(struct slice url);
/* Whether text starts with a URL scheme and a colon. */
bool has_scheme(struct slice text);

/* Whether label is the URL without its scheme, as when Slack has linked a host name or an email
 * address that somebody typed. */
bool is_autolink(struct slice url, struct slice label);

/* The text without ASCII white space at either end. */
struct slice trimmed(struct slice text);

/* The length of the longest prefix, up to bytes_max, that splits no character or emoji sequence. */
size_t whole_graphemes(struct slice text, size_t bytes_max);

#endif /* CHATD_SLACK_CHARS_H_ */
