/* chatd/messages/media.h -- rewrite the `media` of a message without changing what the sender
 * wrote.
 *
 * Values are copied as text: encoding them again would change numbers, and could make the list five
 * times as long. Thread: any; no state. */
#ifndef CHATD_MESSAGES_MEDIA_H_
#define CHATD_MESSAGES_MEDIA_H_

#include "chatd/files/file.h"

struct media_edit {
    /* What the server knows of a file, which replaces what the item says; NULL if it is none of
     * ours. The function itself may be NULL. */
    const struct file *(*file_of)(void *arg, struct slice id);
    void *arg;
    /* Keep only what identifies our files, so that the list fits into a record beside any body. */
    bool brief;
};

/* Append payload to out with media, a part of it, rewritten. */
void media_rewrite(struct slice payload, struct slice media, const struct media_edit *edit,
                   struct buf *out);

#endif /* CHATD_MESSAGES_MEDIA_H_ */
