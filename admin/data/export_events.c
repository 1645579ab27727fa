/* admin/data/export_events.c -- export one chat, event by event: see export.h. */
#include "admin/data/export.h"
#include "admin/data/file_transfer.h"
#include "admin/data/page.h"
#include "chatd/chat/edits.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/hold.h"
#include "chatd/db/imported.h"
#include "chatd/db/roster.h"
#include "chatd/db/timers.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum { ALREADY_EXPORTED = 1 }; /* file_begin returns this to skip a download. It is not an error. */

struct chat_out {
    struct export *export;
    struct slice id;
    char folder[32]; /* Empty until the first event is written. */
    struct buf *title, *line, *html;
    FILE *events, *page, *file;
    unsigned long long page_number;
    seq_t first; /* The first event that was exported. */
    uint64_t count;
    int64_t time_ms;         /* When the current event was originally sent. */
    struct poll_result poll; /* The votes in the current event. */
};

static int chat_err(const struct chat_out *chat)
{
    return chat->export->outdir.error != 0 ? ERR_IO : chat->export->names.err;
}

static const char *page_name(struct chat_out *chat, const char *folder, unsigned long long number)
{
    return task_format(chat->export->task, "%s%s" PAGE_FILE, folder, folder[0] != '\0' ? "/" : "",
                       number)
        .data;
}

/* ---- files ---- */

static int file_begin(void *arg, const struct file *file)
{
    struct chat_out *chat = arg;
    struct export *export = chat->export;
    struct buf *name = task_buf(export->task);
    buf_printf(name, "files/%.*s/", (int)file->id.len, (const char *)file->id.data);
    outdir_name(file->name, name);
    const char *path = task_copy(export->task, buf_bytes(name)).data;
    out_string(chat->line, slice_str(path));
    page_file(path, file->name, file->mime, chat->html);
    if (outdir_has(&export->outdir, path)) return ALREADY_EXPORTED;
    chat->file = outdir_create(&export->outdir, path);
    export->files_count++;
    return chat_err(chat);
}

static int file_take(void *arg, struct slice bytes)
{
    struct chat_out *chat = arg;
    outdir_append(&chat->export->outdir, chat->file, bytes);
    output_progress("exporting: file %" PRIu64, chat->export->files_count);
    return chat_err(chat);
}

static int write_file(struct chat_out *chat, struct slice id)
{
    static const struct bytes_sink SINK = {.begin = file_begin, .take = file_take};
    chat->file = NULL;
    int err = file_transfer_get(&chat->export->in_bucket, id, &SINK, chat);
    if (err == ERR_NOT_FOUND && chat->file == NULL) { /* The message was just deleted. */
        page_file(NULL, id, id, chat->html);
        return 0;
    }
    outdir_close(&chat->export->outdir, chat->file);
    return err == ALREADY_EXPORTED ? 0 : err;
}

/* Export a message's attachments. Use the record's tags, which the server wrote, because a client
 * can put any file id into `media`. */
static int write_files(struct chat_out *chat, const struct record_view *record)
{
    struct reader tags = reader_of(record->tags);
    unsigned count = 0;
    int err = 0;
    if (record->kind != EVENT_MSG || (record->flags & RECORD_ERASED)) return 0;
    for (uint64_t left = read_varint(&tags); left > 0 && !tags.failed && err == 0; left--) {
        struct slice id;
        if (!key_strip(read_slice(&tags, TAG_BYTES_MAX), FILE_TAG, &id) || !file_id_valid(id))
            continue;
        if (count++ == 0) {
            out_key(chat->line, "files");
            out_array(chat->line);
        }
        err = write_file(chat, id);
    }
    if (count > 0) out_array_end(chat->line);
    return err;
}

/* ---- events ---- */

static int begin_chat(struct chat_out *chat, seq_t first)
{
    struct export *export = chat->export;
    snprintf(chat->folder, sizeof(chat->folder), "chat-%" PRIu64, ++export->chats_count);
    chat->first = first;
    chat->events = outdir_create(&export->outdir,
                                 task_format(export->task, "%s/events.jsonl", chat->folder).data);
    return names_of_chat(&export->names, chat->id, chat->title);
}

static void start_page(struct chat_out *chat, unsigned long long number)
{
    struct outdir *outdir = &chat->export->outdir;
    unsigned long long previous = chat->page_number;
    if (previous != 0) page_link(page_name(chat, "", number), slice_str("Later"), "", chat->html);
    outdir_write(outdir, chat->page, chat->html);
    outdir_close(outdir, chat->page);
    chat->page = outdir_create(outdir, page_name(chat, chat->folder, number));
    chat->page_number = number;
    page_begin(buf_bytes(chat->title), chat->export->range, chat->html);
    page_link("../index.html", slice_str("All chats"), "", chat->html);
    if (previous != 0)
        page_link(page_name(chat, "", previous), slice_str("Earlier"), "", chat->html);
}

/* Return when an event was originally sent. An imported event loses its original timestamp when it
 * is erased. In that case, return `previous_ms`, the time of the preceding event. */
static int64_t written_ms(const struct record_view *record, int64_t previous_ms)
{
    struct slice at;
    if (!imported_is(record)) return record->time_ms;
    return event_beside(record, IMPORTED_AT, &at) ? slice_integer(at) : previous_ms;
}

/* One user's export does not say how others have voted. */
static void write_poll(struct chat_out *chat)
{
    struct export *export = chat->export;
    page_poll(export->user.len == 0 ? &export->names : NULL, &chat->poll, chat->html);
    out_key(chat->line, "tally");
    out_array(chat->line);
    for (unsigned option = 1; option <= chat->poll.options_count; option++)
        out_uint(chat->line, poll_result_count(&chat->poll, option));
    out_array_end(chat->line);
}

static int write_event(struct chat_out *chat, const struct record_view *record)
{
    struct export *export = chat->export;
    struct buf *line = chat->line;
    if (!event_write(line, chat->id, record, false)) return 0;
    int err = chat->count == 0 ? begin_chat(chat, record->seq) : 0;
    if (err != 0) return err;
    const struct page_event event = {
        .record = record,
        .time_ms = chat->time_ms != 0 ? chat->time_ms : record->time_ms,
        .linked = export->user.len > 0 ? UINT64_MAX : chat->first};
    if (page_of(record->seq) != chat->page_number) start_page(chat, page_of(record->seq));
    page_event(&export->names, &event, chat->html);
    line->len--; /* Remove the JSON object's closing brace, so that fields can be added. */
    if (chat->poll.options_count > 0) write_poll(chat);
    err = write_files(chat, record);
    out_object_end(line);
    /* JSON Lines needs one event per line, but a body is stored as the client sent it and may
     * contain line breaks. */
    for (size_t i = 0; i < line->len; i++)
        if (line->data[i] == '\n' || line->data[i] == '\r') line->data[i] = ' ';
    buf_u8(line, '\n');
    outdir_write_json(&export->outdir, chat->events, line);
    outdir_write(&export->outdir, chat->page, chat->html);
    chat->count++;
    export->events_count++;
    return err != 0 ? err : chat_err(chat);
}

static int write_events(struct chat_out *chat)
{
    struct export *export = chat->export;
    /* Under a legal hold, include deleted and hidden events, except in one user's export. */
    bool held = false;
    int err = export->user.len == 0 ? hold_read(export->task, chat->id, &held) : 0;
    if (err == 0 && held) err = names_add_held(&export->names, chat->id);
    struct db_scan *scan = scan_records(export->task, chat->id);
    scan->query.with_hidden = held;
    const struct edit_reader reader = {export->task, chat->id, .with_hidden = held};
    const struct task_block *mark = task_mark(export->task);
    for (struct record_view record;
         err == 0 && scan_next_readable(scan, &record, &export->lost_count);) {
        output_progress("exporting: %" PRIu64 " chat%s, %" PRIu64 " event%s so far",
                        PLURAL(export->chats_count), PLURAL(export->events_count));
        task_free_since(export->task, mark);
        bool deleted = record.flags & RECORD_ERASED; /* A held copy of a poll has no votes. */
        if (held && record_is_wiped(&record)) err = hold_recover(export->task, chat->id, &record);
        if (err == 0) err = edit_fill_redacted(&reader, &record);
        if (err != 0) break;
        chat->time_ms = written_ms(&record, chat->time_ms);
        /* Keep scanning past `until_ms`, because an import may have appended older events after
         * this one. */
        if (export->until_ms != 0 && chat->time_ms >= export->until_ms) continue;
        if (chat->time_ms < export->since_ms) continue;
        if (export->user.len > 0 && !slice_equal(event_user(&record), export->user) &&
            !reminder_belongs_to(&record, export->user))
            continue;
        chat->poll = (struct poll_result){0};
        if (!deleted) err = poll_result_read(&reader, &record, &chat->poll);
        if (err == 0) err = write_event(chat, &record);
    }
    return err != 0 ? err : scan->err;
}

/* ---- chat metadata ---- */

static int write_members(struct chat_out *chat)
{
    struct db_scan *scan = scan_attributes(chat->export->task, chat->id, CHAT_MEMBER);
    out_key(chat->line, "members");
    out_object(chat->line);
    for (struct item_view item; db_next_item(scan, &item);) {
        struct member_value member;
        struct slice user;
        if (!key_strip(item.key, CHAT_MEMBER, &user) || member_decode(item.value, &member) != 0)
            continue;
        (void)names_of(&chat->export->names, user); /* This adds the user to people.jsonl. */
        out_name(chat->line, user);
        out_string(chat->line, slice_str(role_name(member.role)));
    }
    out_object_end(chat->line);
    return scan->err;
}

/* Export the topic from the attributes, because no event records a group's initial topic. */
static int write_topic(struct chat_out *chat)
{
    struct item_view topic;
    int err = db_get(chat->export->task, chat->id, slice_str(CHAT_TOPIC), &topic);
    if (topic.value.len > 0) out_key_string(chat->line, "topic", topic.value);
    return err;
}

/* Add the chat to chats.jsonl and index.html. */
static int end_chat(struct chat_out *chat)
{
    struct export *export = chat->export;
    out_object(chat->line);
    out_key_string(chat->line, "c", chat->id);
    out_key_string(chat->line, "title", buf_bytes(chat->title));
    out_key_string(chat->line, "folder", slice_str(chat->folder));
    out_key_uint(chat->line, "events", chat->count);
    struct roster roster;
    int err = roster_read(export->task, chat->id, &roster);
    if (roster.since != 0) out_key_uint(chat->line, "encrypted", roster.since);
    export->encrypted_count += roster.since != 0;
    if (err == 0 && export->user.len == 0) err = write_topic(chat);
    if (err == 0 && export->user.len == 0) err = write_members(chat);
    out_object_end(chat->line);
    buf_u8(chat->line, '\n');
    outdir_write_json(&export->outdir, export->chats, chat->line);
    page_link(page_name(chat, chat->folder, page_of(chat->first)), buf_bytes(chat->title),
              task_format(export->task, "%" PRIu64 " event%s%s", PLURAL(chat->count),
                          roster.since != 0 ? ", end-to-end encrypted" : "")
                  .data,
              chat->html);
    outdir_write(&export->outdir, export->index, chat->html);
    return err;
}

int export_chat(void *arg, struct slice id)
{
    struct export *export = arg;
    struct chat_out chat = {.export = export,
                            .id = id,
                            .title = task_buf(export->task),
                            .line = task_buf(export->task),
                            .html = task_buf(export->task)};
    int err = write_events(&chat);
    if (err == 0 && chat.count > 0) err = end_chat(&chat);
    outdir_close(&export->outdir, chat.events);
    outdir_close(&export->outdir, chat.page);
    return err != 0 ? err : chat_err(&chat);
}
