/* chatd/rpc/form.c -- see form.h. Calls visit and the connection. */
#include "chatd/rpc/form.h"

#include "chatd/live/visit.h"
#include "chatd/proto/out.h"
#include "chatd/worker.h"

static bool known(void *arg, const char *name)
{
    return strcmp(arg, name) == 0;
}

void form_agent(struct slice agent, char out[AGENT_BYTES_MAX + 1])
{
    if (agent.len > AGENT_BYTES_MAX) agent.len = AGENT_BYTES_MAX;
    agent.len = utf8_valid_bytes(agent);
    memcpy(out, agent.data == NULL ? "" : agent.data, agent.len);
    out[agent.len] = '\0';
}

bool form_open(struct form *form, struct worker *worker, struct request *request,
               const struct asked *asked, const char *name, const struct field fields[],
               struct args *args)
{
    struct slice body = asked->body.len > 0 ? asked->body : slice_str("{}");
    struct fault fault = {0};
    *form = (struct form){.worker = worker, .request = request, .address = asked->address};
    form_agent(asked->agent, form->agent);
    worker->signins.open++;
    if (worker->stop.under_way) {
        (void)fault_set(&fault, FAULT_NOLEADER, "this server is stopping: try again");
        form_fault(form, &fault);
        return false;
    }
    if (frame_line(1, name, body, &form->line, &fault) != 0 ||
        op_parse(buf_bytes(&form->line), known, (void *)(uintptr_t)name, &form->op, &fault) != 0) {
        form->op = (struct op){.name = NULL};
        form_fault(form, &fault);
        return false;
    }
    *args = args_of(&form->op, fields);
    args_must(args, &form->op);
    return true;
}

static void form_end(struct form *form)
{
    op_free(&form->op);
    buf_free(&form->line);
    form->request = NULL;
    form->worker->signins.open--;
}

void form_ok(struct form *form, struct buf *ok)
{
    request_json(form->request, 200, 0, buf_bytes(ok));
    buf_free(ok);
    form_end(form);
}

void form_fault(struct form *form, const struct fault *fault)
{
    form->worker->stats.faults[fault->kind]++;
    request_refuse(form->request, fault);
    form_end(form);
}

void form_err(struct form *form, int err)
{
    struct fault fault = fault_from_err(err);
    form_fault(form, &fault);
}
