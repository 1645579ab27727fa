/* chatd/rpc/ops.h -- the operations that clients may ask for: one row each.
 *
 * A row has the fields of the request and of its answer, what it does and an example; the reference
 * in PROTOCOL.md is written from these rows (chatd --protocol). Tests: reference_test. */
#ifndef CHATD_RPC_OPS_H_
#define CHATD_RPC_OPS_H_

#include "chatd/live/session.h"
#include "chatd/live/visit.h"
#include "chatd/proto/args.h"

/* Reads its fields from args, answers by a call now or later. op and args end with the call. */
typedef void (*op_run)(struct session *session, struct op *op, struct args *args);

struct op_row {
    const char *name;
    op_run run;
    const char *does;
    const char *example;         /* A request's object, as sent. */
    const struct field *fields;  /* Of requests; the last one has no name. */
    const char *answer;          /* The ok of the example. */
    const struct field *answers; /* Of its ok, likewise. */
};

/* An object in answers and pushes: a type that fields may have. */
struct op_object {
    const char *name;
    const char *does;
    const struct field *fields;
};

/* The row of name, or NULL. */
const struct op_row *op_row_find(const char *name);
/* All of them, in the order of the reference. "push" and "error" are objects, too. */
const struct op_row *op_rows(size_t *count);
const struct op_object *op_objects(size_t *count);
/* Append the reference: the last chapters of PROTOCOL.md. */
void ops_reference(struct buf *out);

/* One per row, each as its `does` says: answers op at once or later, exactly once. args: borrowed
 * until return. */
void op_hello(struct session *session, struct op *op, struct args *args);
void op_auth(struct session *session, struct op *op, struct args *args);
void op_send(struct session *session, struct op *op, struct args *args);
void op_open(struct session *session, struct op *op, struct args *args);
void op_close(struct session *session, struct op *op, struct args *args);
void op_hist(struct session *session, struct op *op, struct args *args);
void op_mark(struct session *session, struct op *op, struct args *args);
void op_seen(struct session *session, struct op *op, struct args *args);
void op_note(struct session *session, struct op *op, struct args *args);
void op_turn(struct session *session, struct op *op, struct args *args);
void op_call_join(struct session *session, struct op *op, struct args *args);
void op_call_leave(struct session *session, struct op *op, struct args *args);
void op_pres_watch(struct session *session, struct op *op, struct args *args);
void op_pres_unwatch(struct session *session, struct op *op, struct args *args);
void op_pres_set(struct session *session, struct op *op, struct args *args);
void op_chat_new(struct session *session, struct op *op, struct args *args);
void op_chat_get(struct session *session, struct op *op, struct args *args);
void op_chat_set(struct session *session, struct op *op, struct args *args);
void op_chat_members(struct session *session, struct op *op, struct args *args);
void op_chat_add(struct session *session, struct op *op, struct args *args);
void op_chat_kick(struct session *session, struct op *op, struct args *args);
void op_chat_leave(struct session *session, struct op *op, struct args *args);
void op_chat_role(struct session *session, struct op *op, struct args *args);
void op_chat_owner(struct session *session, struct op *op, struct args *args);
void op_chat_ban(struct session *session, struct op *op, struct args *args);
void op_chat_unban(struct session *session, struct op *op, struct args *args);
void op_chat_bans(struct session *session, struct op *op, struct args *args);
void op_chat_find(struct session *session, struct op *op, struct args *args);
void op_search(struct session *session, struct op *op, struct args *args);
void op_user_find(struct session *session, struct op *op, struct args *args);
void op_chat_join(struct session *session, struct op *op, struct args *args);
void op_chat_mine(struct session *session, struct op *op, struct args *args);
void op_chat_thread(struct session *session, struct op *op, struct args *args);
void op_pins(struct session *session, struct op *op, struct args *args);
void op_thread_mark(struct session *session, struct op *op, struct args *args);
void op_threads(struct session *session, struct op *op, struct args *args);
void op_report(struct session *session, struct op *op, struct args *args);
void op_hook_new(struct session *session, struct op *op, struct args *args);
void op_bot_add(struct session *session, struct op *op, struct args *args);
void op_bot_adopt(struct session *session, struct op *op, struct args *args);
void op_bot_remove(struct session *session, struct op *op, struct args *args);
void op_link_get(struct session *session, struct op *op, struct args *args);
void op_command(struct session *session, struct op *op, struct args *args);
void op_commands(struct session *session, struct op *op, struct args *args);
void op_reports(struct session *session, struct op *op, struct args *args);
void op_report_close(struct session *session, struct op *op, struct args *args);
void op_user_reset(struct session *session, struct op *op, struct args *args);
void op_audit(struct session *session, struct op *op, struct args *args);
void op_user_silence(struct session *session, struct op *op, struct args *args);
void op_file_new(struct session *session, struct op *op, struct args *args);
void op_file_put(struct session *session, struct op *op, struct args *args);
void op_file_get(struct session *session, struct op *op, struct args *args);
void op_me_files(struct session *session, struct op *op, struct args *args);
void op_inbox(struct session *session, struct op *op, struct args *args);
void op_me_set(struct session *session, struct op *op, struct args *args);
void op_me_get(struct session *session, struct op *op, struct args *args);
void op_user_get(struct session *session, struct op *op, struct args *args);
void op_me_devices(struct session *session, struct op *op, struct args *args);
void op_me_device_drop(struct session *session, struct op *op, struct args *args);
void op_me_password(struct session *session, struct op *op, struct args *args);
void op_me_passkey_new(struct session *session, struct op *op, struct args *args);
void op_me_passkeys(struct session *session, struct op *op, struct args *args);
void op_me_passkey_drop(struct session *session, struct op *op, struct args *args);
void op_me_sessions(struct session *session, struct op *op, struct args *args);
void op_me_session_end(struct session *session, struct op *op, struct args *args);
void op_invite_new(struct session *session, struct op *op, struct args *args);
void op_invites(struct session *session, struct op *op, struct args *args);
void op_invite_end(struct session *session, struct op *op, struct args *args);
void op_push_get(struct session *session, struct op *op, struct args *args);
void op_push_add(struct session *session, struct op *op, struct args *args);
void op_push_drop(struct session *session, struct op *op, struct args *args);
void op_push_set(struct session *session, struct op *op, struct args *args);
void op_me_block(struct session *session, struct op *op, struct args *args);
void op_me_unblock(struct session *session, struct op *op, struct args *args);
void op_me_blocks(struct session *session, struct op *op, struct args *args);

/* What worker_create wants: do what a line of a client's frame asks for, or refuse it. */
void ops_line(struct session *session, struct slice line);
/* Likewise: a request under /v1/. */
void ops_request(struct worker *worker, struct request *request, const struct asked *asked);
/* Likewise: anything under /v1/files. visitor: who asks, unless it is for OPTIONS. */
void files_request(struct worker *worker, struct request *request, const struct asked *asked,
                   const struct visitor *visitor);

/* The operation open for a chat of hello's pos, from that seq on: there is no request to answer. */
void open_resume(struct session *session, struct slice chat, seq_t from);

#endif /* CHATD_RPC_OPS_H_ */
