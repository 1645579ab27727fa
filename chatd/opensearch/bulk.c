/* chatd/opensearch/bulk.c -- see bulk.h. */
#include "chatd/opensearch/bulk.h"

#include "chatd/proto/scan.h"

enum {
    /* The maximum actions per request. It keeps the response within its size limit, even if every
     * action fails. */
    ACTIONS_MAX = 1000,
    RETRY_MS = 100,
};

static struct slice take_action(struct slice *actions)
{
    struct slice all = *actions;
    for (int line = 0; line < 2 && actions->len > 0; line++) {
        const char *start = actions->data, *end = memchr(start, '\n', actions->len);
        *actions = slice_from(*actions, end == NULL ? actions->len : (size_t)(end + 1 - start));
    }
    return slice_range(all, 0, all.len - actions->len);
}

int bulk_check(struct slice actions, struct slice response, struct buf *retry,
               char error[OPENSEARCH_ERROR_BYTES])
{
    struct slice errors;
    if (scan_member(response, "errors", &errors) && slice_is(errors, "false")) return 0;
    json_t *tree = json_loadb(response.data, response.len, JSON_ALLOW_NUL, NULL);
    int err = 0;
    for (size_t i = 0; actions.len > 0 && (err == 0 || err == ERR_BUSY); i++) {
        struct slice action = take_action(&actions);
        json_t *item = json_array_get(json_object_get(tree, "items"), i);
        const json_t *result = json_object_iter_value(json_object_iter(item));
        int status = (int)(opensearch_number(result, "status") % 1000);
        if (status / 100 == 2 || (status == 409 && json_object_get(item, "index") != NULL))
            continue;
        err = opensearch_error(status, json_object_get(result, "error"), error);
        if (status == 400 &&
            !json_is_text(json_object_get(json_object_get(result, "error"), "type"),
                          "index_closed_exception"))
            err = ERR_REJECTED;
        if (err == ERR_BUSY) buf_put(retry, action.data, action.len);
    }
    json_decref(tree);
    return err;
}

/* Return as many leading actions as fit in bytes_max, up to ACTIONS_MAX. The first action is always
 * included. */
static struct slice first_actions(struct slice actions, size_t bytes_max)
{
    struct slice rest = actions;
    size_t bytes = take_action(&rest).len;
    for (unsigned count = 1; count < ACTIONS_MAX && rest.len > 0; count++) {
        size_t next = take_action(&rest).len;
        if (bytes + next > bytes_max) break;
        bytes += next;
    }
    return slice_range(actions, 0, bytes);
}

/* Whether a proxy, such as a web application firewall, has refused the request. */
static bool is_filtered(const struct opensearch_request *request)
{
    static const char OWN[] = "_exception"; /* All of OpenSearch's error types end like this. */
    struct slice text = request->response;
    return (request->status == 400 || request->status == 403 || request->status == 406) &&
           (text.len == 0 || memmem(text.data, text.len, OWN, strlen(OWN)) == NULL);
}

int bulk_send(const struct opensearch *client, struct task *task, const char *target,
              struct buf *actions)
{
    const struct task_block *mark = task_mark(task);
    size_t bytes_max = BULK_BYTES;
    int err = 0;
    for (; actions->len > 0 && err == 0; task_free_since(task, mark)) {
        struct buf *left = task_buf(task);
        struct slice body = first_actions(buf_bytes(actions), bytes_max);
        struct opensearch_request request = {
            .method = "POST",
            .path = task_format(
                task,
                "%s&timeout=20s&filter_path=error,errors,items.*.status,items.*.error.type,"
                "items.*.error.reason",
                target),
            .body = body};
        err = opensearch_send(client, task, &request);
        if (err == 0) err = bulk_check(body, request.response, left, client->error);
        if (err == ERR_TOO_BIG || is_filtered(&request)) err = ERR_REJECTED;
        if (err == ERR_REJECTED && first_actions(body, 0).len < body.len) {
            bytes_max = body.len / 2;
            err = 0;
            continue;
        }
        if (err != 0 && (err != ERR_BUSY || left->len == 0)) continue;
        if (err == ERR_BUSY && left->len < body.len) err = task_sleep(task, RETRY_MS);
        buf_put(left, actions->data + body.len, actions->len - body.len);
        buf_keep(actions, buf_bytes(left));
    }
    return err;
}
