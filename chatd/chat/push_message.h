/* chatd/chat/push_message.h -- building a message {"<name>":{...}} that is pushed to clients. */
#ifndef CHATD_CHAT_PUSH_MESSAGE_H_
#define CHATD_CHAT_PUSH_MESSAGE_H_

#include "chatd/net/transport.h"
#include "chatd/proto/out.h"

/* Start a push message. The caller appends its fields to the returned buffer. */
static inline struct buf push_message_begin(const char *name)
{
    struct buf out = {0};
    out_object(&out);
    out_key(&out, name);
    out_object(&out);
    return out;
}

/* Finish the push message and free `out`. The caller unrefs the result. */
static inline struct message *push_message_end(struct buf *out)
{
    out_object_end(out);
    out_object_end(out);
    struct message *message = message_text(buf_bytes(out));
    buf_free(out);
    return message;
}

#endif /* CHATD_CHAT_PUSH_MESSAGE_H_ */
