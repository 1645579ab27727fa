/* chatd/polls/op_poll.c -- the `poll.get` operation, which lists the votes in a poll.
 *
 * A vote is an ordinary reaction, so voting needs no operation of its own. The rule of one vote per
 * person applies when they are counted (chatd/chat/reactions.h). Tests: actions_test. */
#include "chatd/db/changes.h"
#include "chatd/messages/fetch.h"
#include "chatd/messages/reaction_reads.h"

static int read_chat(void *rpc, struct store_query *query)
{
    query->stream = arg_text(((struct rpc *)rpc)->args, "c");
    return rpc_read_chat(rpc, query);
}

static int op_poll_get(struct rpc *rpc)
{
    struct message_fetch fetch = {.call = rpc->call,
                                  .chat = arg_text(rpc->args, "c"),
                                  .user = rpc->user,
                                  .seq = (seq_t)arg_number(rpc->args, "s"),
                                  .field = "s"};
    struct reaction_reader reader = {.task = rpc->task, .read = read_chat, .arg = rpc};
    struct fault fault = {0};
    int err = rpc_enter_chat(rpc, fetch.chat);
    if (err != 0) return err;
    if (!message_fetch(rpc->task, &fetch, &fault)) return rpc_refuse(rpc, fault);
    if (event_encrypted(&fetch.message))
        return rpc_fail(rpc, FAULT_ENCRYPTED, "polls do not work in an encrypted chat");

    struct store_query query = query_latest_changes(rpc->task, fetch.chat, fetch.seq);
    err = read_chat(rpc, &query);
    if (err == 0) err = rpc_await_room(rpc, query.head.version, &reader.room);
    if (err != 0) return err;
    struct message_reactions votes = {.message = fetch.seq,
                                      .last = latest_change(&query, EVENT_REACT)};
    err = reactions_read(&reader, (struct message_reactions *[]){&votes}, 1, 1);
    if (err != 0) return err;
    if (!reactions_complete(&votes)) return ERR_BUSY;
    out_key(rpc->reply, "votes");
    reactions_write_votes(votes.list, query.head.last, rpc->reply);
    out_key_uint(rpc->reply, "head", query.head.last);
    return 0;
}

const struct op_row POLL_OPS[] = {
    {.name = "poll.get",
     .guards = GUARD_READ_ONLY,
     .run = op_poll_get,
     .flags = OP_LARGE,
     .allow = ALLOW_MEMBERS,
     .does = "Lists the votes in a [poll](PROTOCOL.md#polls).",
     .fields = FIELDS(REQUIRED("c", CHAT, "the chat"), REQUIRED("s", SEQ, "the poll", .min = 1)),
     .answers = FIELDS(
         ALWAYS("votes", "object", "for each voter's id, the number of their option, from 1 to 10"),
         ALWAYS("head", "seq", "the last event that the result includes")),
     .example = "{\"c\":\"<CHAT>\",\"s\":1}",
     .answer = "{\"votes\":{\"alice\":2},\"head\":2}"},
    {0},
};
