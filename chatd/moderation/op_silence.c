/* chatd/moderation/op_silence.c -- user.silence: an administrator of the organisation silences a
 * user.
 *
 * Administrators are left out, which is checked at the commit point: two of them who disagree would
 * silence each other, and an operator decides better. */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/user_codec.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/admin_call.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"
#include "raft/program/cert.h"

struct silencing {
    struct admin_call asked;
    struct client_txn txn;
    int64_t until_ms;
    char stream[USER_STREAM_BYTES];
    uint8_t stream_len;
};

static void silence_written(struct client_txn *txn, int err, const struct outcome *outcome,
                            uint32_t after_ms)
{
    struct silencing *silencing = CONTAINER_OF(txn, struct silencing, txn);
    struct call *call = &silencing->asked.call;
    struct fault fault = {0};
    struct buf ok = {0};
    (void)after_ms;
    if (err == 0) err = outcome->status;
    audit_end(silencing->asked.audit, err, NULL, NULL);
    if (err != 0 && err != ERR_REJECTED) {
        call_err(call, err);
    } else if (err != 0) {
        (void)fault_set(&fault, FAULT_DENIED, "operators alone silence administrators");
        call_fault(call, &fault);
    } else {
        out_object(&ok);
        out_object_end(&ok);
        call_ok(call, &ok);
    }
    free(silencing);
}

static void silence_write(struct admin_call *asked)
{
    struct silencing *silencing = CONTAINER_OF(asked, struct silencing, asked);
    struct buf value = {0};
    buf_u64(&value, (uint64_t)silencing->until_ms);
    struct txn_check check = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_RANK)};
    struct txn_set set = {.key = slice_str(USER_SILENCE), .value = buf_bytes(&value)};
    struct txn txn = {.stream = {silencing->stream, silencing->stream_len},
                      .checks = &check,
                      .checks_count = 1,
                      .sets = &set,
                      .sets_count = 1};
    silencing->txn = (struct client_txn){.txn = &txn, .done = silence_written};
    client_txn(asked->call.worker->client, &silencing->txn);
    buf_free(&value);
}

static void op_user_silence(struct session *session, struct op *op, struct args *args)
{
    struct silencing *silencing = mem_zero(sizeof(*silencing));
    struct slice user = arg_user(args, "user", ARG_REQUIRED);
    char until[CERT_DATE_BYTES] = "", how[8 + CERT_DATE_BYTES];
    silencing->until_ms = arg_int(args, "until", 0, INT_MAX_53 - 1);
    silencing->stream_len = (uint8_t)user_stream(silencing->stream, user).len;
    if (silencing->until_ms > 0) cert_date(silencing->until_ms, until);
    snprintf(how, sizeof(how), silencing->until_ms > 0 ? "until %s" : "no longer", until);
    silencing->asked.audit = admin_act(session, RIGHT_SILENCE, user, how);
    admin_call_begin(&silencing->asked, session, op, args, RIGHT_SILENCE, silence_write);
}

const struct op_row SILENCE_OPS[] = {
    {.name = "user.silence",
     .start = op_user_silence,
     .flags = OP_ORG_ADMIN,
     .does = "Silences a user until a time: they write, react and call nowhere, on no device. For "
             "administrators of the organisation; whom operators named one, operators silence.",
     .fields = FIELDS(REQUIRED("user", USER, "whom"),
                      REQUIRED("until", TIME, "then it ends by itself; 0: now")),
     .answers = NO_FIELDS,
     .example = "{\"user\":\"mallory\",\"until\":4000000000000}",
     .answer = "{}"},
    {0},
};
