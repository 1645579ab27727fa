/* chatd/notify/unread.c -- see unread.h.
 *
 * A write updates the local list immediately. The subscription to the user's stream reports the
 * same write later. Whenever the subscription reports an unread chat, this code checks the user's
 * read position once. The user may have read the chat before the write, or while no worker was
 * watching. */
#include "chatd/notify/unread.h"

#include <stdlib.h>
#include <utlist.h>

struct unread_chat {
    struct unread_chat *next;
    struct unread_value first;
    /* The value that `first` had when the chat became unread. Older thread replies do not keep the
     * chat unread. */
    struct unread_value oldest;
    seq_t last;
    int64_t last_ms;
    bool checked;
    bool held; /* The channel is read, and only a thread keeps the chat unread. */
    uint8_t len;
    char name[];
};

struct unread {
    unsigned uses, count, requests_count;
    struct client *client;
    const struct unread_calls *calls;
    void *arg; /* The callbacks' argument; NULL after unread_close. */
    struct unread_chat *chats;
    char user[ID_BYTES_MAX];
    uint8_t user_len;
};

/* A pending log store read or write for one unread chat. */
struct chat_request {
    struct unread *unread;
    struct batch *batch;
    seq_t seq;
    struct client_txn txn;
    struct replies_query query;
    char chat[CHAT_BYTES_MAX];
    uint8_t chat_len;
};

int unread_decode(struct slice value, struct unread_value *out)
{
    struct reader r = reader_of(value);
    struct unread_value made = {.seq = read_varint(&r)};
    made.time_ms = (int64_t)read_bounded(&r, INT64_MAX);
    if (r.failed) return ERR_CORRUPT;
    *out = made;
    return 0;
}

static struct slice user_of(const struct unread *unread)
{
    return (struct slice){unread->user, unread->user_len};
}

/* ---- the list of unread chats ---- */

static struct unread_chat *chat_find(const struct unread *unread, struct slice name)
{
    struct unread_chat *chat = unread->chats;
    while (chat != NULL && !slice_equal((struct slice){chat->name, chat->len}, name))
        chat = chat->next;
    return chat;
}

static struct unread_chat *chat_add(struct unread *unread, struct slice name)
{
    struct unread_chat *chat = mem_zero(sizeof(*chat) + name.len);
    memcpy(chat->name, name.data, name.len);
    chat->len = (uint8_t)name.len;
    LL_PREPEND(unread->chats, chat);
    unread->count++;
    return chat;
}

static void chat_remove(struct unread *unread, struct unread_chat *chat)
{
    if (chat == NULL) return;
    LL_DELETE(unread->chats, chat);
    unread->count--;
    free(chat);
}

void unread_reset(struct unread *unread)
{
    while (unread->chats != NULL)
        chat_remove(unread, unread->chats);
}

void unread_item(struct unread *unread, const struct item_view *item)
{
    struct unread_value first;
    struct slice name;
    if (key_strip(item->key, USER_CHAT, &name)) { /* Recheck, in case the user left the chat. */
        struct unread_chat *chat = chat_find(unread, name);
        if (chat != NULL) chat->checked = false;
    } else if (key_strip(item->key, USER_UNREAD, &name) && name.len <= CHAT_BYTES_MAX) {
        struct unread_chat *chat = chat_find(unread, name);
        if (item->dropped || unread_decode(item->value, &first) != 0) {
            chat_remove(unread, chat);
            return;
        }
        if (chat == NULL) chat = chat_add(unread, name);
        if (chat->last < first.seq) {
            chat->last = first.seq;
            chat->last_ms = first.time_ms;
        }
        chat->first = first;
        if (chat->oldest.seq == 0) chat->oldest = first;
        chat->checked = false;
    }
}

/* ---- writing ---- */

static struct chat_request *request_create(struct unread *unread, struct slice chat)
{
    struct chat_request *request = mem_zero(sizeof(*request));
    request->unread = unread;
    unread->requests_count++;
    unread_retain(unread);
    memcpy(request->chat, chat.data, chat.len);
    request->chat_len = (uint8_t)chat.len;
    return request;
}

static struct slice request_chat(const struct chat_request *request)
{
    return (struct slice){request->chat, request->chat_len};
}

static void request_free(struct chat_request *request)
{
    if (request->batch != NULL) batch_release(request->batch);
    request->unread->requests_count--;
    unread_release(request->unread);
    replies_query_free(&request->query);
    free(request);
}

/* Set the chat's USER_UNREAD attribute to `first`. If `drop` is set, remove the attribute instead,
 * provided that it still equals `first`. */
static void request_write(struct chat_request *request, struct unread_value first, bool drop)
{
    char stream[USER_STREAM_BYTES], key[CHAT_KEY_BYTES];
    struct buf value = {0};
    buf_varint(&value, first.seq);
    buf_varint(&value, (uint64_t)first.time_ms);
    const struct txn_check same = {.kind = TXN_IF_EQUALS,
                                   .key = KEY_IN(key, USER_UNREAD, request_chat(request)),
                                   .value = buf_bytes(&value)};
    const struct txn_set set = {.key = same.key, .value = same.value},
                         unset = {.key = same.key, .flags = TXN_SET_DROP};
    const struct txn txn = {.stream = user_stream(stream, user_of(request->unread)),
                            .checks = &same,
                            .checks_count = drop,
                            .sets = drop ? &unset : &set,
                            .sets_count = 1};
    request->txn.txn = &txn;
    client_txn(request->unread->client, &request->txn);
    buf_free(&value);
}

/* Handle the result of marking a chat unread. The chat's next message retries a failed write. */
static void added(struct client_txn *txn, int err, const struct outcome *outcome, uint32_t after_ms)
{
    struct chat_request *request = CONTAINER_OF(txn, struct chat_request, txn);
    struct unread *unread = request->unread;
    (void)after_ms;
    bool failed = err != 0 || outcome->status != 0;
    if (failed && request->batch != NULL) ++*request->batch->failed_count;
    if (failed)
        chat_remove(unread, chat_find(unread, request_chat(request)));
    else if (unread->arg != NULL)
        unread->calls->added(unread->arg, request->batch);
    request_free(request);
}

/* Write the chat's unread attribute, so the next digest includes the chat. `batch` may be NULL. */
static void chat_write(struct unread *unread, struct unread_chat *chat, seq_t first,
                       struct batch *batch)
{
    chat->first = (struct unread_value){first, chat->last_ms};
    if (chat->oldest.seq == 0) chat->oldest = chat->first;
    chat->held = false;
    /* Postpone checking the user's read position. `checked` is cleared when the subscription to the
     * user's stream reports this write. */
    chat->checked = true;
    struct chat_request *request = request_create(unread, (struct slice){chat->name, chat->len});
    request->batch = batch;
    if (batch != NULL) batch_retain(batch);
    request->txn.done = added;
    request_write(request, chat->first, false);
}

bool unread_add(struct unread *unread, struct news *news)
{
    struct unread_chat *chat = chat_find(unread, news_chat(news));
    bool write = chat == NULL || (chat->held && chat->last < news->seq);
    if (chat == NULL && unread->count >= UNREAD_CHATS_MAX) return false;
    if (chat == NULL) chat = chat_add(unread, news_chat(news));
    if (chat->last < news->seq) {
        chat->last = news->seq;
        chat->last_ms = news->time_ms;
    }
    if (write) chat_write(unread, chat, news->seq, news->batch);
    return write;
}

/* Handle the result of dropping the USER_UNREAD attribute. Withdraw the chat's notifications from
 * the user's devices, unless the chat has become unread again. If the drop failed, the chat is
 * checked again when the subscription to the user's stream restarts. */
static void dropped(struct client_txn *txn, int err, const struct outcome *outcome,
                    uint32_t after_ms)
{
    struct chat_request *request = CONTAINER_OF(txn, struct chat_request, txn);
    struct unread *unread = request->unread;
    (void)after_ms;
    if (err == 0 && outcome->status == 0 && unread->arg != NULL &&
        chat_find(unread, request_chat(request)) == NULL)
        unread->calls->withdrawn(unread->arg, request_chat(request), request->seq);
    request_free(request);
}

static void chat_withdraw(struct unread *unread, struct unread_chat *chat, seq_t seq)
{
    struct chat_request *request = request_create(unread, (struct slice){chat->name, chat->len});
    request->seq = seq;
    request->txn.done = dropped;
    request_write(request, chat->first, true);
    chat_remove(unread, chat);
}

/* ---- checking read positions ---- */

seq_t unread_thread_mention(const struct replies_query *loaded)
{
    seq_t oldest = 0;
    for (unsigned i = 0; i < loaded->replies.count; i++) {
        const struct unread_reply *reply = &loaded->replies.all[i];
        bool recent = reply->time_ms > loaded->head.time_ms - UNREAD_THREAD_MS;
        if (reply->mention && recent && !reply->deleted && (oldest == 0 || reply->seq < oldest))
            oldest = reply->seq;
    }
    return oldest;
}

seq_t unread_latest_reply(const struct replies_query *loaded)
{
    seq_t latest = 0;
    for (unsigned i = 0; i < loaded->replies.count; i++) {
        const struct unread_reply *reply = &loaded->replies.all[i];
        /* A reply with a mention can be listed twice, the second time as its thread's latest reply,
         * so check all entries with this seq. */
        bool mention = false;
        for (unsigned j = 0; j < loaded->replies.count && reply->seq > latest; j++)
            mention |= loaded->replies.all[j].mention && loaded->replies.all[j].seq == reply->seq;
        if (!mention && reply->seq > latest) latest = reply->seq;
    }
    return latest;
}

/* Whether the last notification was for an uncounted event, such as a thread reply. This is
 * inferred from two facts: the user has read all counted messages, and their read position is still
 * before the event. */
static bool is_uncounted(const struct unread_chat *chat, const struct replies_query *loaded)
{
    return loaded->probe == chat->last && loaded->reads.channel < chat->last &&
           loaded->read_ordinal >= loaded->head.ordinal;
}

/* Whether one seen range has all of the notified messages that the read position has not passed. */
static bool is_in_seen_range(const struct unread_chat *chat, const struct replies_query *loaded)
{
    struct seen_ranges ranges;
    thread_reads_ranges(&loaded->reads, &ranges);
    const struct seen_range *range = seen_ranges_find(&ranges, 0, chat->last);
    return range != NULL && range->from <= chat->first.seq;
}

/* Whether the chat counts as read. A recent unread mention or reply in a thread keeps the chat
 * unread. Otherwise, the answer depends on the event of the last notification. The chat is read if
 * the main read position or a seen range has reached that event. If nothing else is unread, the
 * chat is also read in these cases:
 * - The event is a reply, and the user has read its thread that far.
 * - The event came from mention.send, and no skipped mentions remain (chatd/chat/kept.h). */
static bool chat_is_read(const struct unread_chat *chat, const struct replies_query *loaded)
{
    if (unread_thread_mention(loaded) != 0) return false;
    bool recent = chat->oldest.time_ms > loaded->head.time_ms - UNREAD_THREAD_MS;
    if (recent && unread_latest_reply(loaded) >= chat->oldest.seq) return false;
    if (loaded->reads.channel >= chat->last || is_in_seen_range(chat, loaded)) return true;
    if (!is_uncounted(chat, loaded) || loaded->replies.count > 0) return false;
    if (loaded->probe_thread != 0)
        return thread_reads_cover(&loaded->reads, loaded->probe_thread, chat->last);
    struct kept kept;
    kept_decode(thread_reads_kept(loaded->reads.stored), loaded->reads.joined, &kept);
    return kept.count == 0;
}

/* How much of the user's state a check loads; see `brief` in struct replies_query. */
enum depth { DEPTH_BRIEF, DEPTH_RANGES, DEPTH_FULL };

static void chat_check(struct unread *unread, struct unread_chat *chat, enum depth depth);

static void checked(struct replies_query *query, int err)
{
    struct chat_request *request = CONTAINER_OF(query, struct chat_request, query);
    struct unread *unread = request->unread;
    struct unread_chat *chat =
        unread->arg == NULL ? NULL : chat_find(unread, request_chat(request));
    bool left = err == ERR_REJECTED || err == ERR_NO_STREAM;
    seq_t read = query->reads.channel;
    /* A `brief` query may omit the user's list of unread mentions (chatd/chat/kept.h). If the
     * decision depends on that list, repeat the query in full. */
    bool partial = err == 0 && query->brief && query->reads.since == 0;
    if (chat != NULL && partial && is_uncounted(chat, query))
        chat_check(unread, chat, DEPTH_FULL);
    else if (chat != NULL && (left || (err == 0 && chat_is_read(chat, query))))
        chat_withdraw(unread, chat, read > chat->last ? read : chat->last);
    else if (chat != NULL && err != 0)
        chat->checked = false;
    else if (chat != NULL && read >= chat->last)
        chat->held = true;
    else if (chat != NULL && read >= chat->first.seq)
        chat_write(unread, chat, read + 1, NULL); /* A newer message is still unread. */
    request_free(request);
}

static void chat_check(struct unread *unread, struct unread_chat *chat, enum depth depth)
{
    struct chat_request *request = request_create(unread, (struct slice){chat->name, chat->len});
    chat->checked = true;
    request->query = (struct replies_query){.client = unread->client,
                                            .chat = request_chat(request),
                                            .user = user_of(unread),
                                            .brief = depth != DEPTH_FULL,
                                            .wants_ranges = depth == DEPTH_RANGES,
                                            .probe = chat->last,
                                            .done = checked};
    replies_query_start(&request->query);
}

void unread_read(struct unread *unread, struct slice name, seq_t seq)
{
    struct unread_chat *chat = chat_find(unread, name);
    if (chat != NULL && seq >= chat->first.seq)
        chat_check(unread, chat, seq == UNREAD_THREAD_READ ? DEPTH_RANGES : DEPTH_BRIEF);
}

void unread_check(struct unread *unread)
{
    for (struct unread_chat *chat = unread->chats; chat != NULL; chat = chat->next)
        if (!chat->checked) chat_check(unread, chat, DEPTH_BRIEF);
}

/* ---- opening and closing ---- */

struct unread *unread_open(struct client *client, struct slice user,
                           const struct unread_calls *calls, void *arg)
{
    struct unread *unread = mem_zero(sizeof(*unread));
    *unread = (struct unread){
        .uses = 1, .client = client, .calls = calls, .arg = arg, .user_len = (uint8_t)user.len};
    memcpy(unread->user, user.data, user.len);
    return unread;
}

void unread_close(struct unread *unread)
{
    unread->arg = NULL;
    unread_release(unread);
}

void unread_retain(struct unread *unread)
{
    unread->uses++;
}

void unread_release(struct unread *unread)
{
    if (--unread->uses > 0) return;
    unread_reset(unread);
    free(unread);
}

bool unread_is_busy(const struct unread *unread)
{
    return unread->requests_count > 0;
}

unsigned unread_count(const struct unread *unread)
{
    return unread->count < UNREAD_CHATS_MAX ? unread->count : UNREAD_CHATS_MAX;
}
