/* chatd/notify/keywords.h -- the words and phrases that notify a user as a mention does.
 *
 * They are compared like search terms (chatd/proto/normalize.h), and must not be part of a longer
 * word, except in scripts that put no spaces around words. chatd/js/users/prefs.js does the same.
 * Thread: any; no state. */
#ifndef CHATD_NOTIFY_KEYWORDS_H_
#define CHATD_NOTIFY_KEYWORDS_H_

#include "log/base/codec.h"

enum {
    KEYWORDS_MAX = 30,
    KEYWORD_BYTES_MAX = 100,
    KEYWORDS_TEXT_BYTES_MAX = 8 * 1024, /* Only this much of a message is searched. */
};

/* Replace *keywords with those of a USER_KEYWORDS value, each as a slice of normalized text. */
void keywords_load(struct buf *keywords, struct slice json);
/* Whether the normalized text contains one of the loaded keywords. */
bool keywords_match(struct slice keywords, struct slice text);

#endif /* CHATD_NOTIFY_KEYWORDS_H_ */
