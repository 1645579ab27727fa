/* chatd/messages/media.h -- puts the server's file metadata into a message's `media` list, and
 * preserves the sender's other fields exactly.
 *
 * Values are copied as raw JSON text, because encoding them again would change numbers, and could
 * make the list five times as long. Thread: any; no state. */
#ifndef CHATD_MESSAGES_MEDIA_H_
#define CHATD_MESSAGES_MEDIA_H_

#include "chatd/files/file.h"

struct media_edit {
    /* An optional callback that returns the server's metadata for a file, or NULL if Parley does
     * not store the file. The metadata replaces the item's name, mime, sha256 and size. */
    const struct file *(*file_of)(void *arg, struct slice id);
    void *arg;
    /* Shorten the list, so that it fits in a record with the largest possible body. A file that
     * Parley stores keeps only its id, name, mime, sha256 and size. Other items lose all their
     * fields. */
    bool brief;
};

/* Append `payload` to `out`, rewriting `media`, which must point into `payload`. */
void media_rewrite(struct slice payload, struct slice media, const struct media_edit *edit,
                   struct buf *out);

#endif /* CHATD_MESSAGES_MEDIA_H_ */
