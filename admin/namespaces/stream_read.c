/* admin/namespaces/stream_read.c -- parley stream read and tail.
 *
 * Both commands read a page of records, write it to stdout, and only then save the consumer's
 * position. So even if stdout is drained slowly, only one page is held in memory, and no record is
 * skipped. */
#include <errno.h>
#include <poll.h>
#include <unistd.h>

#include "admin/cli/audit.h"
#include "admin/namespaces/stream_target.h"
#include "chatd/streams/consumer.h"
#include "chatd/streams/record_json.h"
#include "log/base/bytes.h"
#include "log/base/escape.h"

enum { TAIL_RECORDS = 10, PIPE_CHECK_MS = 200, COMMIT_TRIES = 3 };

struct stream_read_options {
    uint64_t from, to, last, limit;
    const char *consumer;
    bool raw;
};

static const struct command_option OPTIONS[] = {
    {"from", "SEQ", "Start at this record; a consumer's position does not move back",
     OPTION_NUMBER(stream_read_options, from, 1, INT64_MAX, "records", 0)},
    {"last", "N", "Start with the last N records",
     OPTION_NUMBER(stream_read_options, last, 0, INT64_MAX, "records", OPTION_UNSET)},
    {"to", "SEQ", "Stop after this record",
     OPTION_NUMBER(stream_read_options, to, 1, INT64_MAX, "records", OPTION_UNSET)},
    {"limit", "N", "Stop after N records",
     OPTION_NUMBER(stream_read_options, limit, 1, INT64_MAX, "records", OPTION_UNSET)},
    {"consumer", "NAME",
     "Resume after this consumer's position, and advance it past what is printed",
     OPTION_NONEMPTY(stream_read_options, consumer)},
    {"raw", NULL, "Write the exact bytes of the records, with nothing between them",
     OPTION_FLAG(stream_read_options, raw)},
    {0},
};

struct stream_reader {
    const struct stream_read_options *options;
    struct cli_link *link;
    struct stream_target target;
    struct stream_head head; /* The stream's head, as of the latest read. */
    uint64_t epoch;
    seq_t next, to; /* The range to read. A `next` of 0 means the oldest retained record. */
    uint64_t left;
    struct buf *out;
    int write_errno, tail_err;
    bool changed, warned;
};

/* ---- output ---- */

static void format_json(const struct record_view *record, struct buf *out)
{
    struct buf line = {0};
    app_record_json(&line, record, false);
    escape_json(buf_bytes(&line), out);
    buf_free(&line);
}

/* Format a record as a line of text. Control characters are escaped even if stdout is a pipe,
 * because piped output often reaches a terminal. Tabs are kept, for cut and awk. */
static void format_line(struct stream_reader *reader, const struct record_view *record)
{
    size_t start = reader->out->len;
    for (struct slice rest = record->payload; rest.len > 0;) {
        size_t len = rest.len;
        struct slice cell = slice_split(&rest, '\t');
        escape_text(cell, reader->out);
        if (cell.len < len) buf_u8(reader->out, '\t');
    }
    if (reader->warned || reader->out->len - start == record->payload.len) return;
    reader->warned = true;
    output_note(
        "parley: record %" PRIu64
        " is not a line of text, so it is escaped; use --json or --raw for the exact bytes\n",
        record->seq);
}

static void format_record(struct stream_reader *reader, const struct record_view *record)
{
    if (reader->options->raw) {
        buf_append(reader->out, record->payload);
        return;
    }
    if (output_is_json())
        format_json(record, reader->out);
    else
        format_line(reader, record);
    buf_u8(reader->out, '\n');
}

/* This runs on another thread, so that a full pipe does not stall the cluster connection. */
static void write_output(void *arg)
{
    struct stream_reader *reader = arg;
    for (size_t at = 0; at < reader->out->len && reader->write_errno == 0;) {
        ssize_t count = write(STDOUT_FILENO, reader->out->data + at, reader->out->len - at);
        if (count >= 0)
            at += (size_t)count;
        else if (errno == EAGAIN)
            (void)poll(&(struct pollfd){.fd = STDOUT_FILENO, .events = POLLOUT}, 1, -1);
        else if (errno != EINTR)
            reader->write_errno = errno;
    }
    reader->out->len = 0;
}

/* ---- reading ---- */

static int save_position(struct stream_reader *reader)
{
    int err = reader->options->consumer[0] == '\0' ? 0 : ERR_UNKNOWN;
    for (unsigned tries = 0; tries < COMMIT_TRIES && err == ERR_UNKNOWN; tries++) {
        struct app_consumer consumer = {.name = slice_str(reader->options->consumer),
                                        .seq = reader->next - 1};
        err = app_stream_commit(reader->link->task, reader->target.stream, APP_COMMIT_ADVANCE, 0,
                                &consumer);
    }
    return err;
}

static int copy_page(struct stream_reader *reader)
{
    struct task *task = reader->link->task;
    struct txn_check exists = {.kind = TXN_IF_ABSENT, .key = slice_str(APP_REMOVED)};
    struct store_query query =
        query_records(reader->target.path, reader->next,
                      reader->left < APP_BATCH_MAX ? (uint32_t)reader->left : APP_BATCH_MAX);
    query.to = reader->to == OPTION_UNSET ? 0 : reader->to;
    query.checks = &exists;
    query.checks_count = 1;
    int err = db_query(task, &query);
    reader->head = query.head;
    if (client_epoch(task->client) != reader->epoch) return ERR_FOREIGN;
    if (err != 0 && err != ERR_NO_STREAM) return err == ERR_REJECTED ? ERR_PERM : err;
    if (reader->next == 0) reader->next = err == 0 ? query.head.first : 1;
    struct slice rows = buf_bytes(&query.rows);
    if (rows.len == 0) return 0;
    for (struct record_view record; next_record(&rows, &record); reader->left--) {
        format_record(reader, &record);
        reader->next = record.seq + 1;
    }
    task_offload(task, NULL, ENV_CLASS_REMOTE, write_output, reader);
    return reader->write_errno == 0 ? save_position(reader) : 0;
}

static void head_changed(void *arg, const struct stream_head *head)
{
    struct stream_reader *reader = arg;
    reader->changed |= head->version != reader->head.version;
}

static void tail_ended(void *arg, int err)
{
    struct stream_reader *reader = arg;
    /* Ignore ERR_RESET here, because the next read detects and reports its cause. */
    reader->tail_err = err == ERR_RESET ? 0 : err;
    reader->changed = true;
}

/* Wait until the stream changes, or the other end of stdout is closed. */
static int await_change(struct stream_reader *reader)
{
    static const struct tail_handlers HANDLERS = {
        .started = head_changed, .head = head_changed, .ended = tail_ended};
    struct tail_position from = {reader->head.last, reader->head.version};
    reader->changed = false;
    struct client_tail *tail = client_tail_open(reader->link->client, reader->target.path,
                                                TAIL_HEADS, from, false, &HANDLERS, reader);
    while (reader->write_errno == 0 && !cli_run(reader->link, &reader->changed, PIPE_CHECK_MS))
        if (poll(&(struct pollfd){.fd = STDOUT_FILENO}, 1, 0) > 0) reader->write_errno = EPIPE;
    client_tail_close(tail);
    return reader->tail_err;
}

static int choose_range(struct stream_reader *reader, bool follow)
{
    const struct stream_read_options *options = reader->options;
    struct store_query query = app_info_query(reader->link->task, reader->target.stream);
    int err = db_query(reader->link->task, &query);
    if (err != 0 && (err != ERR_NO_STREAM || !follow)) return err;
    if (err != 0) output_note("parley: waiting for the first record of %s\n", reader->target.text);
    struct app_info info = app_info_of(reader->link->task, &query);
    uint64_t last = options->last;
    if (last == OPTION_UNSET && follow && options->consumer[0] == '\0') last = TAIL_RECORDS;
    if (last <= info.last + 1 - info.first) reader->next = info.last + 1 - last;
    for (size_t i = 0; i < info.consumers_count; i++)
        if (slice_is(info.consumers[i].name, options->consumer))
            reader->next = info.consumers[i].seq + 1;
    if (options->from > 0) reader->next = options->from;
    reader->to = follow || options->to < info.last ? options->to : info.last;
    reader->left = reader->to == 0 ? 0 : options->limit;
    reader->epoch = client_epoch(reader->link->client);
    if (options->consumer[0] == '\0' || last == OPTION_UNSET) return 0;
    /* With --consumer and --last, save the starting position now. Otherwise, if this run prints
     * nothing, the next run would apply --last again and could skip records appended in between. */
    if (reader->next == 0) reader->next = info.first;
    err = app_stream_create(reader->link->task, reader->target.stream);
    return err != 0 ? err : save_position(reader);
}

static bool wants_more(const struct stream_reader *reader)
{
    return reader->left > 0 && reader->next <= reader->to && reader->write_errno == 0;
}

/* ---- the commands ---- */

static int check_options(const struct stream_read_options *options)
{
    if (options->from > 0 && options->last != OPTION_UNSET)
        return cli_fail(EXIT_USAGE, "--from cannot be combined with --last");
    if (options->from > options->to) return cli_fail(EXIT_USAGE, "--to is before --from");
    if (options->consumer[0] != '\0' && !app_name_valid(slice_str(options->consumer)))
        return cli_fail(EXIT_USAGE, "--consumer " APP_NAME_RULE);
    if (options->raw && output_is_json())
        return cli_fail(EXIT_USAGE, "--raw cannot be combined with --json");
    if (options->raw && isatty(STDOUT_FILENO))
        return cli_fail(EXIT_USAGE,
                        "--raw could garble the terminal: redirect it to a file or a pipe");
    return 0;
}

static int report(const struct stream_reader *reader, int err)
{
    const char *name = reader->target.text;
    if (reader->write_errno == EPIPE) return EXIT_FAILED;
    if (reader->write_errno != 0)
        return cli_fail(EXIT_FAILED, "the output is incomplete: %s", strerror(reader->write_errno));
    if (err == ERR_RESET)
        return cli_fail(EXIT_FAILED,
                        "%s: record %" PRIu64
                        " is no longer retained; to skip the deleted records, pass --from %" PRIu64,
                        name, reader->next, reader->head.first);
    if (err == ERR_FOREIGN)
        return cli_fail(EXIT_FAILED, "%s: the cluster was restored, so positions may have changed",
                        name);
    if (err == ERR_TOO_BIG)
        return cli_fail(EXIT_FAILED,
                        "%s: the position was not saved: the stream already has %d consumers", name,
                        APP_CONSUMERS_MAX);
    return err == 0 ? EXIT_FINE : stream_fail(&reader->target, err);
}

static int run(struct cli *cli, bool follow)
{
    struct stream_reader reader = {.options = cli->options};
    struct audit *audit;
    bool saves = reader.options->consumer[0] != '\0';
    int rv = check_options(reader.options);
    if (rv == 0)
        rv = stream_target_open(cli, saves ? cli_connect_to_change : cli_connect, &reader.target);
    if (rv == 0)
        rv = record_begin_copy(cli, cli->link, "stream.read", reader.target.path.data,
                               reader.options->consumer, &audit);
    if (rv != 0) return rv;
    struct task *task = cli->link->task;
    reader.link = cli->link;
    reader.out = task_buf(task);
    int err = choose_range(&reader, follow);
    if (audit != NULL) record_end(cli->link, audit, err);
    task->deadline_ms = STREAM_DEADLINE_MS;
    const struct task_block *mark = task_mark(task);
    while (err == 0 && wants_more(&reader)) {
        err = copy_page(&reader);
        task_free_since(task, mark);
        if (err == 0 && wants_more(&reader) && reader.next > reader.head.last)
            err = await_change(&reader);
    }
    return report(&reader, err);
}

static int run_read(struct cli *cli)
{
    return run(cli, false);
}

static int run_tail(struct cli *cli)
{
    return run(cli, true);
}

const struct command COMMAND_STREAM_READ = {
    .name = "stream read",
    .arguments = "NAMESPACE/STREAM",
    .summary = "Print a stream's records, one per line",
    .details =
        "Control characters other than tabs are escaped. With --json, each line has seq, ts, and "
        "the exact record as data or base64. A consumer advances once its records are written to "
        "the output, even if the next program in a pipe never handles them. The audit log records "
        "that the stream was read.",
    .example =
        "parley stream read shop/orders --from 100 --limit 10\n"
        "parley stream read shop/orders --consumer archive >>orders.txt",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(stream_read_options, OPTIONS),
    .run = run_read,
};

const struct command COMMAND_STREAM_TAIL = {
    .name = "stream tail",
    .arguments = "NAMESPACE/STREAM",
    .summary = "Print a stream's last 10 records, and wait for new ones",
    .details =
        "The output is that of `parley stream read`. A new consumer starts at the oldest record.",
    .example = "parley stream tail shop/orders --json",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(stream_read_options, OPTIONS),
    .run = run_tail,
};
