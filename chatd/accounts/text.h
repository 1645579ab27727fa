/* chatd/accounts/text.h -- normalizes user input for comparison and storage.
 *
 * Supports all scripts. Arguments are borrowed for the call. Thread: any; no state. */
#ifndef CHATD_ACCOUNTS_TEXT_H_
#define CHATD_ACCOUNTS_TEXT_H_

#include "log/base/codec.h"

/* Trim surrounding white space and invisible characters, which pasted text often has. */
struct slice text_trim(struct slice text);
/* Like text_trim, but for text that is displayed. It keeps a trailing variation selector or tag
 * characters, which are invisible parts of emoji such as the red heart or the flag of Scotland. */
struct slice text_trim_name(struct slice text);
/* Append `text` to `out` in Unicode NFKC form, so that its bytes do not depend on the keyboard that
 * it was typed on. */
void text_nfkc(struct slice text, struct buf *out);
/* Like text_nfkc, with case folding. */
void text_fold(struct slice text, struct buf *out);
/* Append `text` to `out`, replacing control characters and bidirectional controls with U+FFFD, for
 * use in a file name. For terminal output, use log/base/escape.h instead. */
void text_replace_controls(struct slice text, struct buf *out);
/* Whether all letters belong to one script, which guards against look-alike names. Chinese,
 * Japanese and Korean characters may be mixed with any script. */
bool text_one_alphabet(struct slice text);
/* Whether `text` consists of visible letters, digits and combining marks, optionally separated by a
 * single '-', '_' or '.'. */
bool text_is_word(struct slice text);
size_t text_letters(struct slice text); /* The number of code points. */
size_t text_width(struct slice text);   /* The width in terminal columns. */

#endif /* CHATD_ACCOUNTS_TEXT_H_ */
