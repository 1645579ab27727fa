/* chatd/messages/metadata.h -- what stands beside the body of a message: who is mentioned, and
 * media.
 *
 * Servers understand these fields; the body they need not, so that clients may encrypt it.
 * Thread: any; no state. */
#ifndef CHATD_MESSAGES_METADATA_H_
#define CHATD_MESSAGES_METADATA_H_

#include "chatd/db/chat_codec.h"
#include "chatd/proto/args.h"

enum {
    MEDIA_MAX = 10,
    MEDIA_BYTES_MAX = 16 * 1024, /* It makes one record with the largest body. */
};
/* Like MENTION_ALL, but for clients: they disturb only who is online. */
#define MENTION_HERE "@here"

/* Who it concerns; borrowed from the op. */
struct mentions {
    struct slice tags[RECORD_TAGS_MAX]; /* Users, each once. */
    unsigned count;
    bool all; /* And everybody else. */
};

/* Unless it is there, or RECORD_TAGS_MAX are. tag: borrowed. */
void mentions_add(struct mentions *mentions, struct slice tag);
void mentions_drop(struct mentions *mentions, struct slice tag); /* If it is there. */

/* Append to out, where the body stands, `ment` and `media` as they go on behind it. What is wrong
 * is refused in args. b.mentions counts as well. */
struct mentions beside_read(struct op *op, struct args *args, struct buf *out);

#endif /* CHATD_MESSAGES_METADATA_H_ */
