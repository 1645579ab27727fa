/* chatd/notify/digest_due.c -- see digest_due.h. */
#include "chatd/notify/digest_due.h"

#include "chatd/accounts/email.h"
#include "chatd/accounts/login.h"
#include "chatd/db/user_codec.h"

enum { QUIET_AGAIN_MS = 15 * 60000 }; /* In their quiet hours: then it is asked again. */

void mailed_encode(const struct mailed *mailed, struct buf *out)
{
    buf_varint(out, mailed->version);
    buf_varint(out, (uint64_t)mailed->sent_ms);
    buf_varint(out, (uint64_t)mailed->claimed_ms);
    buf_varint(out, mailed->tries);
}

static struct mailed mailed_of(struct slice value)
{
    struct reader r = reader_of(value);
    struct mailed mailed = {.version = read_varint(&r)};
    mailed.sent_ms = (int64_t)read_bounded(&r, INT64_MAX);
    mailed.claimed_ms = (int64_t)read_bounded(&r, INT64_MAX);
    mailed.tries = (unsigned)read_bounded(&r, UINT8_MAX);
    return r.failed ? (struct mailed){0} : mailed;
}

bool away_query(unsigned at, struct slice stream, struct store_query *out)
{
    static const struct {
        const char *prefix;
        uint32_t count;
    } PARTS[] = {{USER_DIGEST_SENT, 1}, /* First: the chats are judged by it. */
                 {USER_UNREAD, 2 * UNREAD_CHATS_MAX},
                 {USER_PUSH, 2}, /* And USER_DIGEST, which is the next key. */
                 {LOGIN_STREAMS, LOGIN_ROWS_MAX},
                 {USER_SEEN, 1},
                 {USER_OFF, 1},
                 {USER_QUIET, 1}};
    if (at >= ARRAY_COUNT(PARTS)) return false;
    *out = (struct store_query){.kind = STORE_ATTRIBUTES,
                                .stream = stream,
                                .prefix = slice_str(PARTS[at].prefix),
                                .limit_count = PARTS[at].count,
                                .limit_bytes = VALUE_BYTES_MAX};
    return true;
}

static void chat_read(struct away *away, struct slice name, const struct item_view *item)
{
    struct away_chat chat = {.name = name};
    if (unread_decode(item->value, &chat.first) != 0) return;
    if (item->version <= away->mailed.version) {
        away->mailed_unread = true;
        return;
    }
    if (away->chats_version < item->version) away->chats_version = item->version;
    if (away->chats_count == UNREAD_CHATS_MAX) return;
    unsigned at = away->chats_count++;
    for (; at > 0 && away->chats[at - 1].first.time_ms > chat.first.time_ms; at--)
        away->chats[at] = away->chats[at - 1];
    away->chats[at] = chat;
}

void away_read(struct slice rows, struct away *out)
{
    struct reader r = reader_of(rows);
    *out = (struct away){.address = email_address(rows)};
    while (reader_left(&r) > 0) {
        struct item_view item;
        struct slice name;
        item_decode(&r, &item);
        if (r.failed) break;
        if (key_strip(item.key, USER_UNREAD, &name)) {
            chat_read(out, name, &item);
        } else if (slice_equal(item.key, slice_str(USER_DIGEST_SENT))) {
            out->mailed = mailed_of(item.value);
            out->mailed_version = item.version;
        } else if (slice_equal(item.key, slice_str(USER_PUSH))) {
            (void)!wish_decode(item.value, &out->wish);
        } else if (slice_equal(item.key, slice_str(USER_DIGEST))) {
            out->secret = item.value;
        } else if (slice_equal(item.key, slice_str(USER_SEEN))) {
            out->seen_ms = wish_time(item.value);
        } else if (slice_equal(item.key, slice_str(USER_QUIET))) {
            out->quiet_ms = wish_time(item.value);
        } else if (slice_equal(item.key, slice_str(USER_OFF))) {
            out->off = true;
        }
    }
}

static int64_t later(int64_t a_ms, int64_t b_ms)
{
    return a_ms > b_ms ? a_ms : b_ms;
}

int64_t away_due_ms(const struct away *away, int64_t after_ms, int64_t now_ms)
{
    /* An app that asks over HTTP is never seen, but it reads. */
    bool back = away->seen_ms >= away->mailed.sent_ms || !away->mailed_unread;
    if (away->off || away->address.len == 0 || away->secret.len == 0) return AWAY_NEVER;
    if (away->chats_count == 0 || !back) return AWAY_NEVER;
    int64_t due_ms = later(away->chats[0].first.time_ms, away->seen_ms) + after_ms;
    due_ms = later(due_ms, away->mailed.claimed_ms);
    if (due_ms > now_ms) return due_ms;
    bool quiet = away->quiet_ms > now_ms || wish_quiet(&away->wish, now_ms);
    return quiet ? now_ms + QUIET_AGAIN_MS : due_ms;
}
