/* chatd/rpc/epoch.c -- see epoch.h. */
#include "chatd/rpc/epoch.h"

#include "chatd/worker.h"

enum { FIRST_EPOCH = 1 };

static bool names_a_record(const struct field *field, const struct value *value)
{
    if (value_count(value) > 0) /* A list of seqs, or one of the two fields that contain some. */
        return strstr(field->type, "seq") != NULL || strcmp(field->name, "fwd") == 0 ||
               strcmp(field->name, "pages") == 0;
    /* These two name the record after the last one that the caller has seen. */
    bool is_next = strcmp(field->name, "from") == 0 || strcmp(field->name, "trim") == 0;
    return strstr(field->type, "seq") != NULL && value_integer(value) > is_next;
}

static bool has_bare_seq(const struct op_row *row, const struct args *args)
{
    bool found = false;
    for (const struct field *field = row->fields; field->name != NULL; field++) {
        const struct value *value = value_member(args->object, field->name);
        if (!value_given(value)) continue;
        if (strcmp(field->name, "epoch") == 0) return false;
        found |= names_a_record(field, value);
    }
    return found;
}

/* Returns an empty slice for the server's own requests, and for its own pages. */
static struct slice application_of(const struct session *session)
{
    if (session->errand) return slice_str("");
    if (session->who.tenant != NULL || id_is_bot(session_user(session)))
        return session_user(session);
    return slice_str(session->access.credential.kind == CREDENTIAL_TOKEN ? SIGNED_TOKENS : "");
}

bool epoch_check_bare(const struct session *session, struct fault *fault, const char **reason)
{
    const struct worker *worker = session->worker;
    struct slice application = application_of(session);
    if (application.len == 0 || client_epoch(worker->client) == FIRST_EPOCH) return true;
    if (!worker->org.known) {
        *fault = fault_from_err(ERR_NO_LEADER);
        return false;
    }
    if (!org_is_unconfirmed(worker, application)) return true;
    *reason = "unconfirmed";
    (void)fault_set(fault, FAULT_GONE,
                    "the cluster was restored, and this number has no epoch: reset the "
                    "application, then run `parley restore confirm %.*s`",
                    (int)application.len, (const char *)application.data);
    return false;
}

bool epoch_check(const struct session *session, const struct op_row *row, const struct op *op,
                 struct fault *fault, const char **reason)
{
    static const struct field FIELDS[] = {OPTIONAL("if_epoch", INT, "the `epoch` from `hello`"),
                                          {0}};
    struct args args = args_of(op, FIELDS);
    uint64_t epoch = client_epoch(session->worker->client);
    if (!arg_given(&args, "if_epoch"))
        return epoch == FIRST_EPOCH || !session->open || !has_bare_seq(row, &args) ||
               epoch_check_bare(session, fault, reason);
    uint64_t wanted = (uint64_t)arg_number(&args, "if_epoch");
    if (args_failed(&args)) {
        *fault = args.fault;
    } else if (epoch == 0) { /* It is not known yet. */
        *fault = fault_from_err(ERR_NO_LEADER);
    } else if (epoch != wanted) {
        *reason = "restored";
        (void)fault_set(fault, FAULT_GONE,
                        "the cluster was restored, so another message may have this number now");
    } else {
        return true;
    }
    return false;
}
