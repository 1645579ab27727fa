/* chatd/db/welcome_sent.h -- the record that a user has been sent a welcome email.
 *
 * The record names the address by its hash, so that a corrected address gets an email of its own.
 * Thread: the task's. Format: log/FORMAT.md, "Email addresses". */
#ifndef CHATD_DB_WELCOME_SENT_H_
#define CHATD_DB_WELCOME_SENT_H_

#include "chatd/db/schema.h"
#include "log/base/pack.h"

/* The key follows USER_ACCOUNT, so that one query reads both. */
#define USER_WELCOMED USER_ACCOUNT ".welcomed"

static inline void welcome_sent_encode(struct buf *out, int64_t time_ms, struct slice address)
{
    buf_u64(out, (uint64_t)time_ms);
    buf_u64(out, hash64(address));
}

/* Return when the email was sent to `address`, or 0 if it was not. `value` may be empty. */
static inline int64_t welcome_sent_ms(struct slice value, struct slice address)
{
    struct reader reader = reader_of(value);
    int64_t time_ms = (int64_t)read_u64(&reader);
    return read_u64(&reader) == hash64(address) && !reader.failed ? time_ms : 0;
}

#endif /* CHATD_DB_WELCOME_SENT_H_ */
