/* chatd/messages/op_mention.c -- mention.mark and mention.send: mentions that stay unread
 * regardless of the user's read positions (chatd/chat/kept.h). */
#include "chatd/db/conflicts.h"
#include "chatd/limits/rates.h"
#include "chatd/messages/late_mention.h"
#include "chatd/messages/read_privacy.h"

enum { USERS_MAX = 50 };

/* Run a query on the chat, wait until the cached chat state is as recent as the result, and check
 * the caller's permission. */
static int read_chat(struct rpc *rpc, struct store_query *query, struct room **room)
{
    int err = rpc_enter_chat(rpc, query->stream);
    if (err == 0) err = rpc_read_chat(rpc, query);
    if (err == 0) err = rpc_await_room(rpc, query->head.version, room);
    return err != 0 ? err : rpc_permit(rpc, room);
}

static int read_seqs(struct rpc *rpc, const char *field, seq_t head, struct slice *out)
{
    const struct value *list = arg_value(rpc->args, field);
    struct buf *seqs = task_buf(rpc->task);
    bool valid = list == NULL || (value_is(list, VALUE_ARRAY) && value_count(list) <= KEPT_MAX);
    for (const struct value *item = NULL; valid && (item = value_next(list, item)) != NULL;) {
        valid = value_integer(item) > 0 && (seq_t)value_integer(item) <= head;
        buf_u64(seqs, (seq_t)value_integer(item));
    }
    *out = buf_bytes(seqs);
    _Static_assert(KEPT_MAX == 99, "the refusal states the limit");
    return valid ? 0 : rpc_bad_field(rpc, field, "must be an array of at most 99 seqs of the chat");
}

static int op_mention_mark(struct rpc *rpc)
{
    struct store_query query = {.kind = STORE_HEAD, .stream = arg_text(rpc->args, "c")};
    struct kept_change change = {.from = (seq_t)arg_number(rpc->args, "from")};
    struct room *room;
    int err = read_chat(rpc, &query, &room);
    if (err == 0) err = read_seqs(rpc, "unread", query.head.last, &change.add);
    if (err == 0) err = read_seqs(rpc, "read", query.head.last, &change.drop);
    if (err != 0) return err;
    change.joined = room_member_find(room, rpc->user)->value.joined;
    err = read_privacy_sync(rpc);
    if (err != 0) return err;
    const struct thread_mark mark = {.chat = query.stream,
                                     .user = rpc->user,
                                     .change = &change,
                                     .done = task_wake,
                                     .arg = rpc->task};
    thread_reads_raise(&rpc->worker->rooms.thread_writers, rpc->task->client, &mark);
    err = task_wait(rpc->task);
    return err == ERR_REJECTED ? ERR_NO_STREAM : err;
}

static bool is_own_message(const struct rpc *rpc, struct slice rows, seq_t seq)
{
    struct record_view record;
    return next_record(&rows, &record) && record.seq == seq && record.kind == EVENT_MSG &&
           !(record.flags & RECORD_ERASED) && slice_equal(event_user(&record), rpc->user);
}

struct late_mention {
    struct slice chat;
    seq_t seq;
    bool alerts; /* The recipients also get notifications. */
    /* The body of the `told` event, or empty in a direct chat, where the message itself has
     * notified the recipient. The event is written even if it notifies nobody. A missing one would
     * reveal that the users have read the message or blocked its author. */
    struct slice notice;
    unsigned count;
    struct slice users[USERS_MAX];
    seq_t joined[USERS_MAX];
};

/* Store the unread mentions and the `told` event in one transaction, so that neither can be lost
 * without the other. */
static int try_store(struct rpc *rpc, const struct late_mention *mention)
{
    struct task *task = rpc->task;
    struct store_query *queries = task_alloc(task, USERS_MAX * sizeof(*queries));
    struct slice tags[USERS_MAX];
    uint8_t added[sizeof(seq_t)];
    int errs[USERS_MAX];
    unsigned tags_count = 0;
    put_u64(added, mention->seq);
    for (unsigned i = 0; i < mention->count; i++)
        queries[i] =
            query_attributes(mention->chat, db_name(task, CHAT_THREAD_READS, mention->users[i]), 1);
    if (mention->count > 0) db_query_all(task, queries, errs, mention->count);

    struct db_txn *txn = db_txn(task, mention->chat);
    db_if_present(txn, db_name(task, CHAT_MEMBER, rpc->user));
    for (unsigned i = 0; i < mention->count; i++)
        db_if_present(txn, db_name(task, CHAT_MEMBER, mention->users[i]));
    for (unsigned i = 0; i < mention->count; i++) {
        if (errs[i] != 0) return errs[i];
        const struct kept_change change = {mention->joined[i], .add = {added, sizeof(added)}};
        struct item_view item = find_item(buf_bytes(&queries[i].rows), queries[i].prefix);
        struct buf *value = task_buf(task);
        if (!thread_reads_apply(item.value, &change, value)) continue;
        db_if_version(txn, queries[i].prefix, item.version);
        db_set(txn, queries[i].prefix, buf_bytes(value));
        if (mention->alerts)
            tags[tags_count++] =
                late_mention_tag(task_alloc(task, CHAT_KEY_BYTES), mention->users[i]);
    }
    if (mention->notice.len > 0)
        db_append(txn, (struct txn_record){.kind = EVENT_TOLD,
                                           .ref = mention->seq,
                                           .payload = mention->notice,
                                           .tags = tags,
                                           .tags_count = tags_count});
    int err = txn->txn.sets_count + txn->txn.records_count > 0 ? db_commit(txn) : 0;
    /* Somebody has just left the chat. The response to a retry will omit that user. */
    return err == ERR_REJECTED && txn->outcome.failed <= mention->count ? ERR_BUSY : err;
}

static int op_mention_send(struct rpc *rpc)
{
    seq_t seq = (seq_t)arg_number(rpc->args, "s");
    struct store_query query = query_records(arg_text(rpc->args, "c"), seq, 1);
    struct room *room;
    struct fault fault;
    struct slice users[USERS_MAX];
    enum addable wanted[USERS_MAX];
    size_t count = arg_user_list(rpc->args, "users", users);
    int err = block_check(rpc->task, rpc->user, users, count, wanted);
    struct item_view blocked = {0};
    if (err == 0 && chat_parse(query.stream, NULL, NULL) == CHAT_DIRECT)
        err = db_get(rpc->task, query.stream, slice_str(CHAT_BLOCKED), &blocked);
    if (err == 0) err = read_chat(rpc, &query, &room);
    if (err != 0) return err;
    if (blocked.version != 0)
        return rpc_fail(rpc, FAULT_DENIED, "you cannot send messages to this user");
    if (seq < room_first_visible(room, rpc->user) ||
        !is_own_message(rpc, buf_bytes(&query.rows), seq))
        return rpc_bad_field(rpc, "s", "must be the seq of one of your own messages");
    if (!rate_message(rpc->worker, query.stream, &fault)) return rpc_refuse(rpc, fault);

    struct late_mention mention = {.chat = query.stream, .seq = seq};
    unsigned reached = 0;
    /* In slow mode, only admins trigger notifications. Otherwise members could get around the limit
     * by adding mentions to old messages. */
    mention.alerts = room->about.rules.pace_s == 0 || room_role(room, rpc->user) >= ROLE_ADMIN;
    out_key(rpc->reply, "users");
    out_array(rpc->reply);
    for (size_t i = 0; i < count; i++) {
        if (room_role(room, users[i]) == ROLE_NONE || room_first_visible(room, users[i]) > seq ||
            slice_equal(users[i], rpc->user))
            continue;
        out_string(rpc->reply, users[i]);
        reached++;
        /* Skip users who are erased or have blocked the sender. The list of unread mentions has a
         * size limit, so a blocked sender's mention could push out a wanted one. */
        if (wanted[i] != ADD_ALLOWED || slice_in(users[i], mention.users, mention.count)) continue;
        mention.joined[mention.count] = room_member_find(room, users[i])->value.joined;
        mention.users[mention.count++] = users[i];
    }
    out_array_end(rpc->reply);
    if (reached == 0) return 0;
    if (chat_parse(mention.chat, NULL, NULL) != CHAT_DIRECT) {
        struct buf *notice = task_buf(rpc->task);
        notice_encode(notice, rpc->user, slice_str(LATE_MENTION_BODY));
        mention.notice = buf_bytes(notice);
        audience_charge(room, notice->len);
    }
    return RETRY_CONFLICTS(rpc->task, try_store(rpc, &mention));
}

const struct op_row MENTION_OPS[] = {
    {.name = "mention.mark",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_mention_mark,
     .allow = ALLOW_MEMBERS,
     .does = "Reports what the user has [actually seen](PROTOCOL.md#mentions-that-stay-unread), "
             "where the read positions do not show it.",
     .fields = FIELDS(
         REQUIRED("c", CHAT, "the chat"),
         OPTIONAL("unread", CUSTOM("seq[]"),
                  "keep these messages unread, even after a read position has passed them",
                  .max = KEPT_MAX),
         OPTIONAL("read", CUSTOM("seq[]"), "stop keeping these messages unread", .max = KEPT_MAX),
         OPTIONAL("from", SEQ, "the earliest event from before their join that the user has seen")),
     .answers = NO_FIELDS,
     .example = "{\"c\":\"<CHAT>\",\"read\":[1]}",
     .answer = "{}"},

    {.name = "mention.send",
     .run = op_mention_send,
     .allow = ALLOW_WRITERS,
     .does = "Makes one of the caller's messages an unread mention for members whom it did not "
             "reach: those who were added later, or named in an edit. In a group, it also "
             "notifies them by push and email.",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat"), REQUIRED("s", SEQ, "the message", .min = 1),
                      REQUIRED("users", USERS, "whom to mention", .max = USERS_MAX)),
     .answers =
         FIELDS(ALWAYS("users", "user[]", "those of them who are allowed to read the message")),
     .example = "{\"c\":\"<CHAT>\",\"s\":1,\"users\":[\"<USER>\"]}",
     .answer = "{\"users\":[\"bob\"]}"},
    {0},
};
