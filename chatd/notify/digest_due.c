/* chatd/notify/digest_due.c -- see digest_due.h. */
#include "chatd/notify/digest_due.h"

#include "chatd/accounts/email.h"
#include "chatd/accounts/login.h"
#include "log/base/bytes.h"

enum { QUIET_AGAIN_MS = 15 * 60000 }; /* During quiet hours, check again after this. */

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

static void add_chat(struct away *away, struct slice name, const struct item_view *item)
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

int away_read(struct task *task, struct slice user, struct away *out)
{
    struct slice stream = db_name(task, USER_STREAM, user), unread, push, logins, name;
    struct item_view sent, seen, off, quiet;
    /* This is read first, because the unread chats are compared with it. */
    int err = db_get(task, stream, slice_str(USER_DIGEST_SENT), &sent);
    if (err == 0)
        err = db_list(task, stream, slice_str(USER_UNREAD), 2 * UNREAD_CHATS_MAX, &unread);
    if (err == 0)
        err = db_list(task, stream, slice_str(USER_PUSH), 2, &push); /* And USER_DIGEST. */
    if (err == 0) err = db_list(task, stream, slice_str(LOGIN_STREAMS), LOGIN_ROWS_MAX, &logins);
    if (err == 0) err = db_get(task, stream, slice_str(USER_SEEN), &seen);
    if (err == 0) err = db_get(task, stream, slice_str(USER_OFF), &off);
    if (err == 0) err = db_get(task, stream, slice_str(USER_QUIET), &quiet);
    if (err != 0) return err;
    *out = (struct away){.address = email_address(logins),
                         .secret = find_item(push, slice_str(USER_DIGEST)).value,
                         .off = off.version != 0,
                         .wish = wish_of(find_item(push, slice_str(USER_PUSH)).value),
                         .quiet_ms = slice_integer(quiet.value),
                         .seen_ms = slice_integer(seen.value),
                         .mailed = mailed_of(sent.value),
                         .mailed_version = sent.version};
    for (struct item_view item; next_item(&unread, &item);)
        if (key_strip(item.key, USER_UNREAD, &name)) add_chat(out, name, &item);
    return 0;
}

static int64_t later(int64_t a_ms, int64_t b_ms)
{
    return a_ms > b_ms ? a_ms : b_ms;
}

int64_t away_due_ms(const struct away *away, int64_t after_ms, int64_t now_ms)
{
    /* An app that uses only HTTP is never online, but it does mark chats as read. */
    bool back = away->seen_ms >= away->mailed.sent_ms || !away->mailed_unread;
    if (away->off || away->address.len == 0 || away->secret.len == 0) return AWAY_NEVER;
    if (away->chats_count == 0 || !back) return AWAY_NEVER;
    int64_t due_ms = later(away->chats[0].first.time_ms, away->seen_ms) + after_ms;
    due_ms = later(due_ms, away->mailed.claimed_ms);
    if (due_ms > now_ms) return due_ms;
    bool quiet = away->quiet_ms > now_ms || wish_quiet(&away->wish, now_ms);
    return quiet ? now_ms + QUIET_AGAIN_MS : due_ms;
}
