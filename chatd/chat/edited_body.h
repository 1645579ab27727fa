/* chatd/chat/edited_body.h -- builds a message that has the text of one of its edits.
 * Thread: any; no state. */
#ifndef CHATD_CHAT_EDITED_BODY_H_
#define CHATD_CHAT_EDITED_BODY_H_

#include "chatd/db/chat_codec.h"

/* Give a message the body of `edit`. Its new payload is written to `payload`. An encrypted message
 * stays as it is, because clients need its ciphertext to verify edits and to decrypt files. */
void message_replace_body(struct record_view *message, const struct record_view *edit,
                          struct buf *payload);

#endif /* CHATD_CHAT_EDITED_BODY_H_ */
