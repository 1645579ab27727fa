/* admin/data/export_events.c -- one chat of an export, event by event: see export.h. */
#include <inttypes.h>
#include <stdlib.h>

#include "admin/cli/sync.h"
#include "admin/data/bytes.h"
#include "admin/data/export.h"
#include "admin/data/imported.h"
#include "admin/data/page.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum { PAST_UNTIL = 1, HAD_BEFORE = 2 }; /* They end a walk, and are no errors. */

struct chat_out {
    struct export *export;
    struct slice id;
    char folder[32]; /* Empty until an event is wanted. */
    struct buf title, line, html;
    FILE *events, *page;
    unsigned long long page_number;
    seq_t first; /* Of those that were written. */
    uint64_t count;
    int64_t time_ms; /* Of the last record. */
};

static int chat_err(const struct chat_out *chat)
{
    return chat->export->outdir.error != 0 ? ERR_IO : chat->export->names.err;
}

static FILE *create(struct chat_out *chat, const char *name)
{
    char path[96];
    snprintf(path, sizeof(path), "%s/%s", chat->folder, name);
    return outdir_create(&chat->export->outdir, path);
}

/* ---- files ---- */

struct file_out {
    struct chat_out *chat;
    struct slice id;
    struct buf path, bytes;
    FILE *file;
};

static int file_begin(void *arg, const struct file *file)
{
    struct file_out *out = arg;
    struct export *export = out->chat->export;
    buf_str(&out->path, "files/");
    buf_put(&out->path, out->id.data, out->id.len);
    buf_u8(&out->path, '/');
    outdir_name(file->name, &out->path);
    out_string(&out->chat->line, buf_bytes(&out->path));
    buf_u8(&out->path, 0);
    const char *path = (const char *)out->path.data;
    page_file(path, file->name, file->mime, &out->chat->html);
    if (outdir_has(&export->outdir, path)) return HAD_BEFORE;
    out->file = outdir_create(&export->outdir, path);
    export->files_count++;
    return chat_err(out->chat);
}

static int file_take(void *arg, struct slice bytes)
{
    struct file_out *out = arg;
    struct export *export = out->chat->export;
    buf_put(&out->bytes, bytes.data, bytes.len);
    outdir_write(&export->outdir, out->file, &out->bytes);
    progress_tell(&export->progress, "exporting: file %" PRIu64, export->files_count);
    return chat_err(out->chat);
}

static int file_write(struct chat_out *chat, struct slice id)
{
    static const struct bytes_sink SINK = {.begin = file_begin, .take = file_take};
    struct file_out out = {.chat = chat, .id = id};
    int err = bytes_get(&chat->export->in_bucket, id, &SINK, &out);
    if (err == ERR_NOT_FOUND && out.path.len == 0) { /* Its message was deleted a moment ago. */
        page_file(NULL, id, id, &chat->html);
        err = 0;
    }
    outdir_close(&chat->export->outdir, out.file);
    buf_free(&out.path);
    buf_free(&out.bytes);
    return err == HAD_BEFORE ? 0 : err;
}

/* The tags name them, which the server wrote: `media` may name any. */
static int files_write(struct chat_out *chat, const struct record_view *record)
{
    struct reader tags = reader_of(record->tags);
    unsigned count = 0;
    int err = 0;
    if (record->kind != EVENT_MSG || (record->flags & RECORD_ERASED)) return 0;
    for (uint64_t left = read_varint(&tags); left > 0 && !tags.failed && err == 0; left--) {
        struct slice tag = read_slice(&tags, TAG_BYTES_MAX);
        if (tag.len == 0 || *(const char *)tag.data != '@') continue;
        struct slice id = {(const char *)tag.data + 1, tag.len - 1};
        if (!file_id_valid(id)) continue;
        if (count++ == 0) {
            out_key(&chat->line, "files");
            out_array(&chat->line);
        }
        err = file_write(chat, id);
    }
    if (count > 0) out_array_end(&chat->line);
    return err;
}

/* ---- events ---- */

static int chat_begin(struct chat_out *chat, seq_t first)
{
    struct export *export = chat->export;
    int err = names_of_chat(&export->names, chat->id, &chat->title);
    snprintf(chat->folder, sizeof(chat->folder), "chat-%" PRIu64, ++export->chats_count);
    chat->first = first;
    chat->events = create(chat, "events.jsonl");
    return err;
}

static void page_turn(struct chat_out *chat, unsigned long long number)
{
    struct outdir *outdir = &chat->export->outdir;
    char name[40];
    snprintf(name, sizeof(name), PAGE_FILE, number);
    if (chat->page_number != 0) page_link(name, slice_str("Later"), "", &chat->html);
    outdir_write(outdir, chat->page, &chat->html);
    outdir_close(outdir, chat->page);
    chat->page = create(chat, name);
    page_begin(buf_bytes(&chat->title), chat->export->range, &chat->html);
    page_link("../index.html", slice_str("All chats"), "", &chat->html);
    snprintf(name, sizeof(name), PAGE_FILE, chat->page_number);
    if (chat->page_number != 0) page_link(name, slice_str("Earlier"), "", &chat->html);
    chat->page_number = number;
}

/* When it was first written. An imported one that is erased stands with the one before it. */
static int64_t time_of(const struct record_view *record, int64_t before_ms)
{
    struct slice at;
    if (!imported_is(record)) return record->time_ms;
    if (!event_beside(record, IMPORTED_AT, &at)) return before_ms;
    return slice_integer(at);
}

static int event_write_out(struct chat_out *chat, const struct record_view *record)
{
    struct export *export = chat->export;
    const struct page_event event = {
        .record = record,
        .time_ms = chat->time_ms != 0 ? chat->time_ms : record->time_ms,
        .linked = export->user.len > 0 ? UINT64_MAX : chat->first};
    if (page_of(record->seq) != chat->page_number) page_turn(chat, page_of(record->seq));
    page_event(&export->names, &event, &chat->html);
    chat->line.len--; /* Its closing brace: the files go before it. */
    int err = files_write(chat, record);
    out_object_end(&chat->line);
    for (size_t i = 0; i < chat->line.len; i++) /* A body is as it was sent, in any layout. */
        if (chat->line.data[i] == '\n' || chat->line.data[i] == '\r') chat->line.data[i] = ' ';
    buf_u8(&chat->line, '\n');
    outdir_write_json(&export->outdir, chat->events, &chat->line);
    outdir_write(&export->outdir, chat->page, &chat->html);
    chat->count++;
    export->events_count++;
    return err != 0 ? err : chat_err(chat);
}

static int record_take(void *arg, const struct record_view *record)
{
    struct chat_out *chat = arg;
    struct export *export = chat->export;
    progress_tell(&export->progress, "exporting: %" PRIu64 " chat%s, %" PRIu64 " event%s so far",
                  PLURAL(export->chats_count), PLURAL(export->events_count));
    chat->time_ms = time_of(record, chat->time_ms);
    if (export->cli->until_ms != 0 && chat->time_ms >= export->cli->until_ms) return PAST_UNTIL;
    if (chat->time_ms < export->cli->since_ms) return 0;
    if (export->user.len > 0 && !slice_equal(event_user(record), export->user)) return 0;
    if (!event_write(&chat->line, chat->id, record, false)) return 0;
    int err = chat->count == 0 ? chat_begin(chat, record->seq) : 0;
    return err != 0 ? err : event_write_out(chat, record);
}

/* ---- the chat ---- */

static int member_take(void *arg, const struct item_view *item)
{
    struct chat_out *chat = arg;
    struct member_value member;
    struct slice user;
    if (!key_strip(item->key, CHAT_MEMBER, &user) || member_decode(item->value, &member) != 0)
        return 0;
    (void)names_of(&chat->export->names, user);
    out_name(&chat->line, user);
    out_string(&chat->line, slice_str(role_name(member.role)));
    return 0;
}

/* Its line in chats.jsonl, and in the index. */
static int chat_end(struct chat_out *chat)
{
    struct export *export = chat->export;
    char path[96], note[40];
    int err = 0;
    out_object(&chat->line);
    out_key_string(&chat->line, "c", chat->id);
    out_key_string(&chat->line, "title", buf_bytes(&chat->title));
    out_key_string(&chat->line, "folder", slice_str(chat->folder));
    out_key_uint(&chat->line, "events", chat->count);
    if (export->user.len == 0) {
        out_key(&chat->line, "members");
        out_object(&chat->line);
        err = sync_attributes(export->link, chat->id, CHAT_MEMBER, member_take, chat);
        out_object_end(&chat->line);
    }
    out_object_end(&chat->line);
    buf_u8(&chat->line, '\n');
    outdir_write_json(&export->outdir, export->chats, &chat->line);
    snprintf(path, sizeof(path), "%s/" PAGE_FILE, chat->folder, page_of(chat->first));
    snprintf(note, sizeof(note), "%" PRIu64 " event%s", PLURAL(chat->count));
    page_link(path, buf_bytes(&chat->title), note, &chat->html);
    outdir_write(&export->outdir, export->index, &chat->html);
    return err;
}

int export_chat(void *export, struct slice id)
{
    struct chat_out chat = {.export = export, .id = id};
    int err = sync_records(chat.export->link, id, record_take, &chat);
    if (err == PAST_UNTIL) err = 0;
    if (err == 0 && chat.count > 0) err = chat_end(&chat);
    outdir_close(&chat.export->outdir, chat.events);
    outdir_close(&chat.export->outdir, chat.page);
    buf_free(&chat.title);
    buf_free(&chat.line);
    buf_free(&chat.html);
    return err != 0 ? err : chat_err(&chat);
}
