/* chatd/polls/result.c -- see result.h. */
#include "chatd/polls/result.h"

#include "chatd/db/changes.h"
#include "chatd/db/cluster.h"
#include "chatd/messages/reaction_reads.h"
#include "chatd/proto/poll.h"

static int read_chat(void *arg, struct store_query *query)
{
    const struct edit_reader *chat = arg;
    query->stream = chat->chat;
    query->with_hidden = chat->with_hidden;
    return db_query(chat->task, query);
}

/* Write the votes to `out`, or nothing if the message expires meanwhile. */
static int read_votes(struct edit_reader chat, seq_t poll, unsigned options_count, struct buf *out)
{
    const struct reaction_reader reader = {chat.task, .read = read_chat, .arg = &chat};
    struct store_query query = query_latest_changes(chat.task, chat.chat, poll);
    int err = read_chat(&chat, &query);
    if (err != 0) return err;
    struct reactions_cache cache = {0};
    struct message_reactions votes = {poll, latest_change(&query, EVENT_REACT),
                                      reactions_get(&cache, chat.chat, poll, 0)};
    seq_t before;
    do {
        before = reactions_last(votes.list);
        err = reactions_read(&reader, (struct message_reactions *[]){&votes}, 1, 1);
    } while (err == 0 && reactions_last(votes.list) != before);
    if (reactions_complete(&votes))
        reactions_write_votes(votes.list, votes.last, options_count, out);
    reactions_release(votes.list);
    reactions_cache_clear(&cache);
    return err;
}

int poll_result_read(const struct edit_reader *chat, const struct record_view *message,
                     struct poll_result *out)
{
    struct slice origin;
    *out = (struct poll_result){0};
    if (message->kind != EVENT_MSG || event_encrypted(message)) return 0;
    if (poll_body_options_count(event_body(message)) == 0) return 0;
    /* Version 0.5 kept an edited message's original text, and let an edit change the options. */
    struct record_view current = *message;
    int err = edit_make_current(chat, &current);
    if (err != 0 || (current.flags & RECORD_ERASED)) return err == ERR_COLD_LOST ? 0 : err;
    unsigned count = poll_body_options_count(event_body(&current));
    /* A forwarded poll is only text. */
    if (count == 0 || event_beside(&current, "fwd", &origin)) return 0;
    struct buf *votes = task_buf(chat->task);
    err = read_votes(*chat, message->seq, count, votes);
    if (err != 0 || votes->len == 0) return err == ERR_COLD_LOST ? 0 : err;
    *out = (struct poll_result){
        count, db_json(chat->task, json_loadb((const char *)votes->data, votes->len, 0, NULL))};
    return 0;
}

unsigned poll_result_count(const struct poll_result *result, unsigned option)
{
    const char *user;
    json_t *vote;
    unsigned count = 0;
    json_object_foreach(result->votes, user, vote) count += json_integer_value(vote) == option;
    return count;
}
