/* chatd/notify/keywords.h -- matches messages against a user's keywords, which are words and
 * phrases that notify the user like a mention.
 *
 * The matching rules are under "Keywords" in PROTOCOL.md. chatd/js/base/words.js implements the
 * same rules.
 * Thread: any; no state. */
#ifndef CHATD_NOTIFY_KEYWORDS_H_
#define CHATD_NOTIFY_KEYWORDS_H_

#include "log/base/codec.h"

enum {
    KEYWORDS_MAX = 30,
    KEYWORD_BYTES_MAX = 100,
    KEYWORDS_TEXT_BYTES_MAX = 8 * 1024, /* Only this much of a message is searched. */
};

/* A message's text, prepared for matching. The caller fills in `raw`, and keywords_match derives
 * the other fields on first use. */
struct keyword_text {
    struct buf raw;
    struct buf normalized, accents, boundaries; /* Private. */
};
void keyword_text_free(struct keyword_text *text); /* Leaves *text empty and reusable. */

/* Parse `json`, a USER_KEYWORDS value, into the form that keywords_match takes. The result replaces
 * the contents of *keywords. */
void keywords_load(struct buf *keywords, struct slice json);
/* Whether the text contains one of the loaded keywords. */
bool keywords_match(struct slice keywords, struct keyword_text *text);

#endif /* CHATD_NOTIFY_KEYWORDS_H_ */
