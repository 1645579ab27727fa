/* chatd/slack/chars.h -- character classes and bare URLs, as the web client's renderer sees them.
 *
 * Borrows: every argument until return. Thread: any; no state. */
#ifndef CHATD_SLACK_CHARS_H_
#define CHATD_SLACK_CHARS_H_

#include "log/base/bytes.h"

/* Return the byte at offset `i`, or 0 if `i` is out of range. */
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

/* Whether the first character of `text` is one that can be escaped. */
static inline bool starts_with_sign(struct slice text)
{
    return is_one_of(byte_at(text, 0), "*_~`[]>+#|:@-0123456789") || slice_starts(text, "\u2022") ||
           slice_starts(text, "\uff20");
}

/* CommonMark's character classes. Symbols and emoji count as punctuation, and the start and end of
 * the text count as spaces. */
enum char_class { CHAR_SPACE, CHAR_PUNCTUATION, CHAR_WORD };
enum char_class class_at(struct slice text, size_t i);
enum char_class class_before(struct slice text, size_t i);

/* Return the length of the http://, https:// or www. address at offset `i`, excluding trailing
 * sentence punctuation. Returns 0 if no address starts there. */
size_t bare_url_bytes(struct slice text, size_t i);

/* Whether the web client's Markdown renderer accepts `url` as a link destination. */
bool is_linkable(struct slice url);
/* Whether `text` starts with a URL scheme and a colon. */
bool has_scheme(struct slice text);

/* Whether `label` is just `url`, with or without its scheme. Slack creates such links automatically
 * when a user types a host name or an email address. */
bool is_autolink(struct slice url, struct slice label);

/* The text without ASCII white space at either end. */
struct slice trimmed(struct slice text);

/* Return the length of the longest prefix of `text` that fits in `bytes_max` without splitting a
 * character or an emoji sequence. */
size_t whole_graphemes(struct slice text, size_t bytes_max);

#endif /* CHATD_SLACK_CHARS_H_ */
