/* admin/namespaces/stream_info.c -- parley stream info and list: streams and their consumers. */
#include "admin/cli/dates.h"
#include "admin/cli/size_text.h"
#include "admin/namespaces/stream_target.h"
#include "log/base/bytes.h"

enum { PAGE_STREAMS = 128 };

static json_t *json_of_info(const char *name, const struct app_info *info)
{
    json_t *consumers = json_array();
    for (size_t i = 0; i < info->consumers_count; i++) {
        const struct app_consumer *one = &info->consumers[i];
        json_array_append_new(consumers,
                              json_pack("{s:o, s:o, s:o}", "name", json_of_text(one->name), "seq",
                                        json_of_uint(one->seq), "lag", json_of_uint(one->lag)));
    }
    return json_pack("{s:s, s:o, s:o, s:o*, s:o, s:o, s:o}", "stream", name, "first",
                     json_of_uint(info->first), "last", json_of_uint(info->last), "ts",
                     info->time_ms > 0 ? json_integer(info->time_ms) : NULL, "max_age_ms",
                     json_of_uint(info->max_age_ms), "max_bytes", json_of_uint(info->max_bytes),
                     "consumers", consumers);
}

static void print_info(const struct app_info *info)
{
    struct output_table table = {0};
    char date[DATE_TEXT_BYTES];
    output_row(&table, NULL, "records\t%" PRIu64, info->last + 1 - info->first);
    output_row(&table, NULL, "first\t%" PRIu64, info->first);
    output_row(&table, NULL, "last\t%" PRIu64, info->last);
    if (info->time_ms > 0) output_row(&table, NULL, "appended\t%s", date_text(info->time_ms, date));
    if (info->max_age_ms > 0)
        output_row(&table, NULL, "max age\t%g hours", (double)info->max_age_ms / 3600000);
    if (info->max_bytes > 0) output_row(&table, NULL, "max size\t%s", SIZE_TEXT(info->max_bytes));
    json_decref(output_table_finish(&table));
    if (info->consumers_count == 0) return;
    output_text("\n");
    output_row(&table, NULL, "consumer\tposition\tlag");
    for (size_t i = 0; i < info->consumers_count; i++) {
        const struct app_consumer *one = &info->consumers[i];
        output_row(&table, NULL, "%.*s\t%" PRIu64 "\t%" PRIu64 "\t%s", (int)one->name.len,
                   (const char *)one->name.data, one->seq, one->lag,
                   one->seq + 1 < info->first ? "its next record has been deleted" : "");
    }
    json_decref(output_table_finish(&table));
}

static int run_info(struct cli *cli)
{
    struct stream_target target;
    int rv = stream_target_open(cli, cli_connect, &target);
    if (rv != 0) return rv;
    struct store_query query = app_info_query(cli->link->task, target.stream);
    int err = db_query(cli->link->task, &query);
    if (err != 0) return stream_fail(&target, err);
    struct app_info info = app_info_of(cli->link->task, &query);
    print_info(&info);
    json_t *json = json_of_info(target.text, &info);
    json_object_set_new(json, "epoch", json_of_uint(client_epoch(cli->link->client)));
    output_json(json);
    return EXIT_FINE;
}

const struct command COMMAND_STREAM_INFO = {
    .name = "stream info",
    .arguments = "NAMESPACE/STREAM",
    .summary = "Show a stream's range, its retention policy and each consumer's lag",
    .details = "The lag is the number of retained records after the consumer's position.",
    .example = "parley stream info shop/orders",
    .shared = CLI_CLUSTER,
    .run = run_info,
};

/* ---- list ---- */

/* The table is printed a page at a time, so that a long list needs little memory. */
struct stream_listing {
    struct task *task;
    struct output_table table;
    uint64_t count;
};

static void list_stream(struct stream_listing *listing, const char *name, uint64_t bytes,
                        const struct app_info *info)
{
    uint64_t lag = 0;
    for (size_t i = 0; i < info->consumers_count; i++)
        if (info->consumers[i].lag > lag) lag = info->consumers[i].lag;
    json_t *json = json_of_info(name, info);
    json_object_set_new(json, "bytes", json_of_uint(bytes));
    output_json(json);
    output_row(&listing->table, NULL, "%s\t%" PRIu64 "\t%" PRIu64 "\t%s\t%zu\t%" PRIu64, name,
               info->first, info->last, SIZE_TEXT(bytes), info->consumers_count, lag);
    if (++listing->count % PAGE_STREAMS == 0) json_decref(output_table_finish(&listing->table));
}

static int list_page(struct stream_listing *listing, const char *namespace, struct app_list *page)
{
    struct task *task = listing->task;
    int errs[PAGE_STREAMS], err = app_stream_list(task, slice_str(namespace), page);
    if (err != 0) return err;
    struct store_query *queries = task_alloc(task, page->count * sizeof(*queries));
    for (size_t i = 0; i < page->count; i++)
        queries[i] =
            app_info_query(task, (struct app_stream){slice_str(namespace), page->streams[i].name});
    db_query_all(task, queries, errs, page->count);
    for (size_t i = 0; i < page->count; i++) {
        if (errs[i] != 0 && errs[i] != ERR_NO_STREAM) return errs[i];
        struct app_info info = app_info_of(task, &queries[i]);
        struct slice name = task_copy(task, slice_from(queries[i].stream, strlen(APP_STREAM)));
        list_stream(listing, name.data, page->streams[i].bytes, &info);
    }
    return 0;
}

static int list_namespace(struct stream_listing *listing, const char *namespace,
                          struct slice prefix)
{
    struct buf *after = task_buf(listing->task);
    const struct task_block *mark = task_mark(listing->task);
    int err = 0;
    for (bool more = true; more && !ferror(stdout); task_free_since(listing->task, mark)) {
        struct app_list page = {.prefix = prefix, .after = buf_bytes(after), .limit = PAGE_STREAMS};
        err = list_page(listing, namespace, &page);
        more = err == 0 && page.more && page.count > 0;
        if (more) buf_keep(after, page.streams[page.count - 1].name);
    }
    return err;
}

static int run_list(struct cli *cli)
{
    struct stream_target target = {.stream.name = slice_str("")};
    int rv =
        cli->words[0] != NULL ? stream_prefix_open(cli, cli_connect, &target) : cli_connect(cli);
    if (rv != 0) return rv;
    struct slice only = target.stream.namespace;
    struct stream_listing listing = {.task = cli->link->task};
    struct namespace *all = NULL;
    size_t count = 0;
    int err = namespace_list(listing.task, &all, &count);
    output_row(&listing.table, NULL, "stream\tfirst\tlast\tsize\tconsumers\tmax lag");
    for (size_t i = 0; i < count && err == 0; i++)
        if (!all[i].removed && (only.len == 0 || slice_is(only, all[i].name)))
            err = list_namespace(&listing, all[i].name, target.stream.name);
    json_decref(output_table_finish(&listing.table));
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "the list is incomplete: %s", err_text(err));
}

const struct command COMMAND_STREAM_LIST = {
    .name = "stream list",
    .arguments = "[NAMESPACE]",
    .summary = "List the streams of one namespace or of all",
    .details =
        "NAMESPACE/PREFIX lists only the streams whose names start with PREFIX. With --json, each "
        "stream is one line. `parley stream consumers` shows the consumers of prefixes.",
    .example = "parley stream list shop",
    .shared = CLI_CLUSTER,
    .run = run_list,
};
