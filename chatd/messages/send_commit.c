/* chatd/messages/send_commit.c -- what became of a send, in the protocol's words.
 *
 * used tells whether the number has its outcome, n the last one that is known to be used. A
 * duplicate gets the answer that it got the first time. */
#include "chatd/live/block.h"
#include "chatd/messages/forward.h"
#include "chatd/messages/send.h"
#include "chatd/proto/out.h"

enum { SEND_KEY_TRIES_MAX = 8 }; /* Each but the last met a refusal under the same key. */

/* Its answer is in reply. fault NULL: that is an ok. */
static void send_decided(struct send *send, const struct fault *fault)
{
    struct seat *seat = send_seat(send);
    const struct answered answered = {.id = send->call.id,
                                      .chat = send_chat(send),
                                      .fault = fault,
                                      .begun_us = send->call.begun_us,
                                      .proposed_us = send->end.proposed_us};
    if (send->call.session != NULL) journal_answered(send->call.session, &answered);
    sends_decided(seat == NULL ? NULL : &seat->sends, &send->sending);
}

void send_refuse(struct send *send, const struct fault *fault, bool used)
{
    struct seat *seat = send_seat(send);
    struct buf more = {0};
    if (send->paced && seat != NULL)
        pace_forget(seat->room, send_user(send), send_producer(send), send->n);
    /* Not known: at least what came before this one was used, or is under way. */
    uint64_t before = send->n > 0 ? send->n - 1 : 0; /* 0: n itself could not be read. */
    uint64_t n = seat != NULL && seat->sends.n > 0 ? seat->sends.n : before;
    if (send->end.judged) n = send->end.outcome.last_n;
    if (send->key_tries == 0) {
        out_key_bool(&more, "used", used);
        out_key_uint(&more, "n", n);
    }
    reply_err(&send->reply, send->call.id, fault, buf_bytes(&more));
    buf_free(&more);
    send_decided(send, fault);
}

void send_ok(struct send *send)
{
    const struct outcome *outcome = &send->end.outcome;
    struct buf ok = {0};
    out_object(&ok);
    if (outcome->last != 0) out_key_uint(&ok, "s", outcome->last);
    if (outcome->last != 0 && !send->end.trimmed) {
        char h[CHAIN_TEXT_BYTES];
        chain_text(outcome->chain, h);
        out_key_uint(&ok, "o", outcome->ordinal);
        out_key_uint(&ok, "ts", (uint64_t)outcome->time_ms);
        out_key_string(&ok, "h", (struct slice){h, sizeof(h)});
    }
    if (outcome->duplicate) out_key_bool(&ok, "dup", true);
    out_object_end(&ok);
    if (send->call.id.given) reply_ok(&send->reply, send->call.id, buf_bytes(&ok));
    buf_free(&ok);
    send_decided(send, NULL);
}

static void send_reused(struct send *send)
{
    struct fault fault = {.kind = FAULT_REUSED};
    if (send->key_tries > 0)
        (void)fault_set(&fault, FAULT_REUSED, "key was used before, for another message");
    send_refuse(send, &fault, true);
}

/* A duplicate tells the same as the first time: its record knows. */
static void again_done(struct client_query *request, int err)
{
    struct send *send = CONTAINER_OF(request, struct send, again);
    struct reader r = reader_of(buf_bytes(&request->query.rows));
    struct record_view record;
    if (err == ERR_RESET) {
        send->end.trimmed = true;
        send_ok(send);
        return;
    }
    if (err == 0) record_decode(&r, &record);
    if (err == 0 && !r.failed && send->look.forwards && !forward_is(send, &record)) {
        send_reused(send);
        return;
    }
    if (err == 0 && !r.failed && record.seq == send->end.outcome.last) {
        send->end.outcome.ordinal = record.ordinal;
        send->end.outcome.time_ms = record.time_ms;
        memcpy(send->end.outcome.chain, record.chain, sizeof(record.chain));
        /* The first attempt may have been cut off before it stored the read position. */
        if (record.kind == EVENT_MSG && (record.flags & RECORD_LISTED) != 0)
            send_reply_ok(send, record.ref);
        else
            send_ok(send);
        return;
    }
    struct fault fault = fault_from_err(ERR_UNKNOWN); /* Sent again, it is answered again. */
    send_refuse(send, &fault, false);
}

static void again_ask(struct send *send)
{
    buf_free(&send->again.query.rows);
    send->again = (struct client_query){
        .query = {.kind = STORE_RECORDS,
                  .stream = send_chat(send),
                  .from = send->end.outcome.last,
                  .limit_count = 1,
                  .limit_bytes = PAYLOAD_BYTES_MAX},
        .done = again_done,
    };
    client_query(send->call.worker->client, &send->again);
}

/* Who blocked whom is told to who did it alone. */
struct fault send_block_fault(const struct send *send)
{
    const struct session *session = send->call.session;
    struct fault fault = {0};
    struct slice a, b;
    CHECK(chat_parse(send_chat(send), &a, &b) == CHAT_DIRECT);
    if (session != NULL && session->person != NULL &&
        (block_known(session->person, a) || block_known(session->person, b)))
        (void)fault_set(&fault, FAULT_DENIED, "you have blocked this user: unblock them to write");
    else
        (void)fault_set(&fault, FAULT_DENIED, "you cannot write to this user");
    return fault;
}

static struct fault refused_fault(const struct send *send, enum send_refused refused)
{
    struct fault fault = {.kind = FAULT_MUTED, .until_ms = send->may.silent_ms};
    if (refused == SEND_NO_ORIGINAL)
        (void)fault_set(&fault, FAULT_GONE, "the message to be forwarded is deleted");
    if (refused == SEND_NOT_READ)
        (void)fault_set(&fault, FAULT_NOCHAT, "you cannot read the message to be forwarded");
    if (refused == SEND_NO_EVENT)
        (void)fault_set(&fault, FAULT_FIELD, "re must be the seq of a message");
    if (refused == SEND_NO_THREAD)
        (void)fault_set(&fault, FAULT_FIELD, "th must be the seq of a message");
    if (refused == SEND_NO_FILE)
        (void)fault_set(&fault, FAULT_FIELD,
                        "media names a file that is not there, not whole, or not of this chat");
    return fault;
}

static void send_rejected(struct send *send)
{
    struct fault fault = {.kind = FAULT_NOCHAT};
    unsigned failed = send->end.outcome.failed;
    if (failed >= SEND_SILENCED && failed < SEND_REFUSED_END)
        fault = refused_fault(send, failed);
    else if (send->may.at != 0 && failed >= send->may.at &&
             failed < send->may.at + send->may.count && !send_is_direct(send))
        fault = right_fault(send->may.right);
    else if (send->may.at != 0 && failed == send->may.at && send_is_direct(send))
        fault = send_block_fault(send);
    else if (send_about(send) != 0)
        fault = about_fault(send->kind, failed);
    else if (failed == SEND_CHECK_HEAD) /* Perhaps of an earlier try, to which a void belongs. */
        fault.kind = FAULT_HEAD;
    else if (failed != SEND_CHECK_MEMBER && send->kind == EVENT_NONE)
        (void)fault_set(&fault, FAULT_GONE, "what was sent under this number was refused");
    else if (failed != SEND_CHECK_MEMBER)
        (void)fault_set(&fault, FAULT_FIELD, "re must be the seq of an event");
    if (fault.kind == FAULT_HEAD && send->head_given)
        (void)fault_set(&fault, FAULT_HEAD, "the chat's head is not %llu any more",
                        (unsigned long long)send->if_head);
    send_refuse(send, &fault, true);
}

/* A key is a producer of its own, and its message number 1. A refusal does not last: after it comes
 * the next number, which nobody tries who does not know of the refusal. So there is one message. */
static bool send_key_again(struct send *send, const struct outcome *outcome)
{
    bool refused = outcome->duplicate && outcome->status == ERR_REJECTED;
    if (send->key_tries == 0 || send->key_tries == SEND_KEY_TRIES_MAX) return false;
    if (outcome->last_n <= send->n && !refused) return false;
    send->key_tries++;
    send->n = outcome->last_n > send->n ? outcome->last_n : send->n + 1;
    send_go(&send->sending);
    return true;
}

/* Who is no member hears that, whatever number they use. */
static void gap_known(struct client_query *request, int err)
{
    struct send *send = CONTAINER_OF(request, struct send, again);
    struct fault fault = {.kind = FAULT_GAP};
    if (err == ERR_REJECTED || err == ERR_NO_STREAM) fault.kind = FAULT_NOCHAT;
    send_refuse(send, &fault, false);
}

static void gap_ask(struct send *send)
{
    char member[CHAT_KEY_BYTES];
    struct txn_check check = {.kind = TXN_IF_PRESENT,
                              .key = KEY_IN(member, CHAT_MEMBER, send_user(send))};
    buf_free(&send->again.query.rows);
    send->again = (struct client_query){.query = {.kind = STORE_HEAD,
                                                  .stream = send_chat(send),
                                                  .checks = &check,
                                                  .checks_count = 1},
                                        .done = gap_known};
    client_query(send->call.worker->client, &send->again);
}

void send_done(struct client_txn *request, int err, const struct outcome *outcome,
               uint32_t after_ms)
{
    struct send *send = CONTAINER_OF(request, struct send, request);
    struct seat *seat = send_seat(send);
    struct fault fault = {0};
    if (err != 0) {
        fault = fault_from_err(err);
        if (after_ms > 0) fault.after_ms = after_ms;
        send_refuse(send, &fault, false);
        return;
    }
    if (send_key_again(send, outcome)) return;
    send->end.outcome = *outcome;
    send->end.judged = true;
    if (seat != NULL && send->key_tries == 0) sends_used(&seat->sends, outcome->last_n);
    switch (outcome->status) {
        case 0:
            if (outcome->duplicate && !outcome->details) {
                fault.kind = FAULT_USED;
                send_refuse(send, &fault, true);
            } else if (outcome->duplicate && outcome->last != 0)
                again_ask(send);
            else if (outcome->duplicate && send->look.forwards) /* A void. */
                send_reused(send);
            else if (!outcome->duplicate && send->look.followers.client != NULL)
                send_said(send);
            else
                send_ok(send);
            return;
        case ERR_REJECTED:
            send_rejected(send);
            return;
        case ERR_GAP:
            gap_ask(send);
            return;
        case ERR_REUSED:
            send_reused(send);
            return;
        default:
            fault.kind = FAULT_NOCHAT; /* ERR_NO_STREAM: a void into nothing. */
            send_refuse(send, &fault, false);
    }
}
