/* chatd/sync/op_hist_batch.c -- hist.batch: folded history pages of several chats in one request.
 *
 * The pages are read one after another. A page that fails does not fail the others. The request
 * stops early when its response is large or slow, and the client then asks for the rest. */
#include "chatd/messages/hist_fold.h"

enum {
    PAGES_MAX = 50,
    PAGE_EVENTS_MAX = 500,
    PAGE_EVENTS_DEFAULT = 50,
    /* No further page is started after this many bytes, or after this much time. */
    REPLY_BYTES = 64 * 1024,
    REPLY_MS = 500,
    READ_DEADLINE_MS = 2000, /* One unavailable partition must not hold up the other pages. */
};

static const struct field PAGE_FIELDS[] = {
    REQUIRED("c", CHAT, ""),
    OPTIONAL("from", SEQ, ""),
    OPTIONAL("to", SEQ, ""),
    OPTIONAL("limit", INT, "", .min = 1, .max = PAGE_EVENTS_MAX, .absent = PAGE_EVENTS_DEFAULT),
    OPTIONAL("back", BOOL, ""),
    OPTIONAL("replies", BOOL, ""),
    OPTIONAL("th", SEQ, "", .min = 1),
    {0},
};

static int parse_page(struct rpc *rpc, const struct value *value, struct hist_request *page)
{
    if (!value_is(value, VALUE_OBJECT)) return rpc_bad_field(rpc, "pages", "must contain objects");
    struct args args = args_of(&(struct op){.args = value}, PAGE_FIELDS);
    *page = (struct hist_request){.chat = arg_text(&args, "c"), .fold = true};
    page->from = (seq_t)arg_number(&args, "from");
    page->to = (seq_t)arg_number(&args, "to");
    page->limit = (unsigned)arg_number(&args, "limit");
    page->back = arg_flag(&args, "back");
    page->replies = arg_flag(&args, "replies");
    page->thread = (seq_t)arg_number(&args, "th");
    if (page->thread > 0 && page->to > 0) args_refuse(&args, "th", "cannot be combined with to");
    return args_failed(&args) ? rpc_fail(rpc, FAULT_FIELD, "pages: %s", fault_text(&args.fault))
                              : 0;
}

static void write_page(struct rpc *rpc, struct hist_request page)
{
    const struct task_block *mark = task_mark(rpc->task);
    out_object(rpc->reply);
    int err = rpc_enter_chat(rpc, page.chat);
    if (err == 0) err = hist_fold(rpc, page);
    if (err != 0)
        out_key_string(rpc->reply, "error", slice_str(fault_name(rpc_fault(rpc, err).kind)));
    out_object_end(rpc->reply);
    task_free_since(rpc->task, mark);
    rpc_leave_chat(rpc);
}

static int op_hist_batch(struct rpc *rpc)
{
    const struct value *list = arg_value(rpc->args, "pages"), *item = NULL;
    size_t count = value_count(list);
    if (!value_is(list, VALUE_ARRAY) || count == 0 || count > PAGES_MAX)
        return rpc_bad_field(rpc, "pages", "must be an array of 1 to 50 objects");
    struct hist_request *pages = task_alloc(rpc->task, count * sizeof(*pages));
    for (size_t i = 0; i < count; i++) {
        item = value_next(list, item);
        int err = parse_page(rpc, item, &pages[i]);
        if (err != 0) return err;
    }

    rpc->call->hot_only = true;
    rpc->task->deadline_ms = READ_DEADLINE_MS;
    uint64_t until_ms = env_now_ms(rpc->task->env) + REPLY_MS;
    out_key(rpc->reply, "pages");
    out_array(rpc->reply);
    for (size_t i = 0; i < count; i++) {
        write_page(rpc, pages[i]);
        if (rpc->reply->len > REPLY_BYTES || env_now_ms(rpc->task->env) > until_ms) break;
    }
    out_array_end(rpc->reply);
    return 0;
}

const struct op_row HIST_BATCH_OPS[] = {
    {.name = "hist.batch",
     .guards = GUARD_READ_ONLY,
     .run = op_hist_batch,
     .flags = OP_LARGE,
     .does = "Returns several pages of folded [history](PROTOCOL.md#history), of any of the user's "
             "chats. It does not wait for cold history: request such a page with `hist`.",
     .fields = FIELDS(REQUIRED("pages", CUSTOM("object[]"),
                               "1 to 50 requests, each with these fields of `hist`: `c`, and "
                               "optionally `from`, `to`, `limit`, `back`, `replies` and `th`")),
     .answers = FIELDS(
         ALWAYS("pages", "object[]",
                "in the order of the requests: the response of `hist` with `fold`, or an object "
                "whose `error` is the name of an error. If the response is large or slow, it has "
                "only the first pages, but at least one")),
     .example = "{\"pages\":[{\"c\":\"<CHAT>\",\"from\":1,\"limit\":1}]}",
     .answer = "{\"pages\":[{\"ev\":[{\"c\":\"d/alice/bob\",\"s\":1,\"ts\":1790000000123,\"u\":"
               "\"alice\",\"k\":\"msg\",\"o\":1,\n"
               "           \"b\":{\"text\":\"hello\"}}],\"next\":2,\"first\":1,\"head\":1,"
               "\"more\":false}]}"},
    {0},
};
