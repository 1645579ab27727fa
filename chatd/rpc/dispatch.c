/* chatd/rpc/dispatch.c -- a line of a client's frame reaches its operation. */
#include <stdlib.h>

#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

static bool known(void *arg, const char *name)
{
    (void)arg;
    return op_row_find(name) != NULL;
}

/* Nothing was done. Of a send, which may be no JSON at all, that is said as in its other refusals:
 * with the last number that is surely used, or under way. */
static void refuse(struct session *session, struct slice line, struct op_id id,
                   const struct fault *fault)
{
    struct slice send, n;
    struct buf more = {0};
    uint64_t number = 0;
    if (scan_member(line, "send", &send)) {
        if (scan_member(send, "n", &n)) number = (uint64_t)slice_integer(n);
        out_key_bool(&more, "used", false);
        out_key_uint(&more, "n", number > 0 && number < (uint64_t)INT_MAX_53 ? number - 1 : 0);
    }
    session_refuse(session, id, fault, buf_bytes(&more));
    buf_free(&more);
}

/* What others read, or hear: a user who is silenced does none of it. A send looks for itself
 * (chatd/messages/op_send.c). */
static bool says(const struct op_row *row)
{
    static const op_run SAYING[] = {op_note,      op_chat_new, op_chat_set, op_chat_add,
                                    op_call_join, op_command,  op_hook_new};
    for (size_t i = 0; i < ARRAY_COUNT(SAYING); i++)
        if (row->run == SAYING[i]) return true;
    return false;
}

void ops_line(struct session *session, struct slice line)
{
    struct op op;
    struct fault fault = {0};
    if (op_parse(line, known, NULL, &op, &fault) != 0) {
        refuse(session, line, op.id, &fault);
        return;
    }
    if (op.name == NULL) goto out; /* {}: a sign of life. */
    const struct op_row *row = op_row_find(op.name);
    op.id.name = row->name;
    struct args args = args_of(&op, row->fields);
    args_must(&args, &op);
    if (args_failed(&args))
        refuse(session, line, op.id, &args.fault);
    else if (!session->open && row->run != op_hello)
        conn_close(session->conn, CLOSE_HELLO, "hello comes first");
    else if (session->open && !session->admitted) {
        fault = fault_from_err(ERR_NO_LEADER);
        refuse(session, line, op.id, &fault);
    } else if (session->calls.count >= SESSION_CALLS_MAX)
        refuse(session, line, op.id, &(struct fault){.kind = FAULT_RATE});
    else if (says(row) && !silence_over(session, &fault))
        refuse(session, line, op.id, &fault);
    else if (row->run == op_send || row->run == op_hello || rate_request(session, &fault))
        row->run(session, &op, &args); /* A send asks for itself: its refusal keeps its place. */
    else
        refuse(session, line, op.id, &fault);
out:
    op_free(&op);
}
