/* chatd/doctor/probe.c -- see probe.h. Calls outgoing. */
#include "chatd/doctor/probe.h"

#include "chatd/accounts/text.h"
#include "log/base/bytes.h"

enum { TIMEOUT_MS = 8000 }; /* A reverse proxy may first wait for a front-end that is down. */

bool probe_request(struct task *task, struct probe *probe)
{
    struct egress reach = EGRESS_ALL;
    struct outgoing_request request = {.reach = &reach,
                                       .url = probe->url,
                                       .method = probe->method,
                                       .headers = probe->headers,
                                       .limit_ms = TIMEOUT_MS,
                                       .trace = &probe->trace};
    reach.proxy = probe->proxy;
    probe->task = task;
    probe->trace.headers = task_buf(task);
    outgoing_perform(&request);
    probe->status = request.status;
    probe->body = task_copy(task, buf_bytes(&request.answer)).data;
    probe->error = task_copy(task, slice_str(request.why)).data;
    buf_free(&request.answer);
    return request.status >= 0;
}

const char *probe_header(const struct probe *probe, const char *name)
{
    for (struct slice lines = buf_bytes(probe->trace.headers); lines.len > 0;) {
        struct slice value = slice_split(&lines, '\n'), key = slice_split(&value, ':');
        if (key.len == strlen(name) && slice_starts_nocase(key, name))
            return task_copy(probe->task, text_trim(value)).data;
    }
    return "";
}
