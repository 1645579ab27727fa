/* chatd/rpc/form.h -- what somebody asks for who is not signed in: a request over HTTP whose
 * body has the fields of a table.
 *
 * Owns: the request and its fields, until it is answered. Thread: the worker's. */
#ifndef CHATD_RPC_FORM_H_
#define CHATD_RPC_FORM_H_

#include "chatd/live/access.h"
#include "chatd/net/transport.h"
#include "chatd/proto/args.h"

struct worker;

struct form {
    struct worker *worker;
    struct request *request;
    struct buf line;
    struct op op;
    uint64_t address; /* Of who asks. */
    char agent[AGENT_BYTES_MAX + 1];
};

/* What a browser says it is, cut to what is kept of it, with an end mark. */
void form_agent(struct slice agent, char out[AGENT_BYTES_MAX + 1]);
/* Read the body of a request named name. False: it was refused, and answered. args: as args_of. */
MUST_CHECK bool form_open(struct form *form, struct worker *worker, struct request *request,
                          const struct asked *asked, const char *name, const struct field fields[],
                          struct args *args);
/* Answer with JSON text of an object, which is freed, or with a refusal; the form is empty then. */
void form_ok(struct form *form, struct buf *ok);
void form_fault(struct form *form, const struct fault *fault);
/* The refusal that an error of the log store stands for. */
void form_err(struct form *form, int err);

#endif /* CHATD_RPC_FORM_H_ */
