/* chatd/search/batch.c -- see batch.h. */
#include "chatd/search/batch.h"

#include <jansson.h>
#include <stdlib.h>

#include "chatd/db/rows.h"
#include "chatd/proto/out.h"
#include "chatd/proto/scan.h"
#include "chatd/search/query.h"
#include "log/base/bytes.h"

struct batch_chat *index_batch_chat(struct index_batch *batch, struct slice chat, seq_t first)
{
    size_t count = batch->chats_count++;
    if ((count & (count - 1)) == 0)
        batch->chats = mem_resize(batch->chats, (2 * count + 1) * sizeof(*batch->chats));
    batch->chats[count] = (struct batch_chat){.first = first};
    buf_keep(&batch->chats[count].name, chat);
    batch->bytes += sizeof(*batch->chats) + chat.len;
    return &batch->chats[count];
}

void index_batch_records(struct index_batch *batch, struct slice records)
{
    buf_put(&batch->chats[batch->chats_count - 1].records, records.data, records.len);
    batch->bytes += records.len;
    batch->records_bytes += records.len;
}

void index_batch_free(struct index_batch *batch)
{
    for (unsigned i = 0; i < batch->chats_count; i++) {
        buf_free(&batch->chats[i].name);
        buf_free(&batch->chats[i].description);
        buf_free(&batch->chats[i].records);
    }
    free(batch->chats);
    *batch = (struct index_batch){.part = batch->part};
}

/* ---- the text of a message ---- */

/* Append the value of a JSON object's member, if it is a string. NUL characters become spaces,
 * because the SQLite index handles text as C strings. */
static void string_put(struct slice object, const char *name, struct buf *out)
{
    struct slice value;
    if (!scan_member(object, name, &value) || value.len < 2 || *(const char *)value.data != '"')
        return;
    if (memchr(value.data, '\\', value.len) == NULL) {
        buf_put(out, (const char *)value.data + 1, value.len - 2);
        return;
    }
    json_t *string = json_loadb(value.data, value.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
    buf_put(out, json_string_value(string), json_string_length(string));
    for (size_t at = out->len - json_string_length(string); at < out->len; at++)
        if (out->data[at] == '\0') out->data[at] = ' ';
    json_decref(string);
}

unsigned message_file_names(const struct record_view *record, struct buf *out)
{
    struct slice media = {NULL, 0};
    (void)event_beside(record, "media", &media);
    size_t at;
    json_t *file;
    json_t *files = media.len == 0 ? NULL : json_loadb(media.data, media.len, JSON_ALLOW_NUL, NULL);
    unsigned has = json_array_size(files) > 0 ? QUERY_FILE : 0;
    json_array_foreach(files, at, file)
    {
        const char *mime = json_string_value(json_object_get(file, "mime"));
        if (mime != NULL && slice_starts_nocase(slice_str(mime), "image/")) has |= QUERY_IMAGE;
        const char *name = json_string_value(json_object_get(file, "name"));
        if (name == NULL) continue;
        if (out->len > 0) buf_u8(out, '\n');
        buf_str(out, name);
    }
    json_decref(files);
    return has;
}

/* Remove the text up to the first thing that the web client shows as a link. Returns false if there
 * is none. */
static bool skip_to_link(struct slice *text)
{
    const char *bytes = text->data;
    for (size_t at = 0; at < text->len; at++) {
        struct slice rest = slice_from(*text, at);
        char letter = (char)(bytes[at] | ('a' - 'A'));
        if ((letter == 'h' &&
             (slice_starts_nocase(rest, "http://") || slice_starts_nocase(rest, "https://"))) ||
            (letter == 'w' && slice_starts_nocase(rest, "www.") && rest.len > 4 &&
             bytes[at + 4] != ' ' && (at == 0 || !is_alnum(bytes[at - 1])))) {
            *text = rest;
            return true;
        }
    }
    return false;
}

/* If a part of a link has percent-encoded UTF-8, append its decoded form as a line. */
static void put_decoded(struct slice part, struct buf *out)
{
    const uint8_t *bytes = part.data;
    size_t start = out->len;
    buf_u8(out, '\n');
    for (size_t at = 0; at < part.len; at++) {
        uint8_t byte = bytes[at], decoded;
        if (byte == '%' && at + 3 <= part.len &&
            hex_decode(slice_range(part, at + 1, at + 3), &decoded, 1)) {
            byte = decoded;
            at += 2;
        }
        buf_u8(out, byte < ' ' ? ' ' : byte);
    }
    struct slice line = slice_from(buf_bytes(out), start + 1);
    if (line.len == part.len || utf8_valid_bytes(line) != line.len) out->len = start;
}

/* Remove the link from the front of *text, and decode its parts, such as the names in its path. */
static void take_link(struct slice *text, struct buf *decoded)
{
    const uint8_t *bytes = text->data;
    for (size_t at = 0, start = 0;; at++) {
        bool ends = at == text->len || bytes[at] <= ' ';
        if (!ends && strchr("/?&=#", bytes[at]) == NULL) continue;
        put_decoded(slice_range(*text, start, at), decoded);
        start = at + 1;
        if (!ends) continue;
        *text = slice_from(*text, at);
        return;
    }
}

unsigned message_search_text(struct slice body, struct slice names, struct buf *out)
{
    struct buf decoded = {0};
    bool link = false;
    buf_reserve(out, 1);
    string_put(body, "text", out);
    for (struct slice rest = buf_bytes(out); skip_to_link(&rest); link = true)
        take_link(&rest, &decoded);
    if (decoded.len > 0) buf_append(out, buf_bytes(&decoded));
    buf_free(&decoded);
    if (out->len > 0 && names.len > 0) buf_u8(out, '\n');
    if (names.len > 0) buf_put(out, names.data, names.len);
    return link ? QUERY_LINK : 0;
}

/* ---- the title and the settings ---- */

static void set_settings(struct chat_changes *changes, struct slice settings)
{
    char *text = mem_string(settings);
    changes->shared = chat_rules_of(text).history_all;
    changes->has_settings = true;
    free(text);
}

static void set_title(struct chat_changes *changes, struct slice title)
{
    buf_keep(&changes->title, title);
    changes->has_title = true;
}

static void apply_description_event(struct chat_changes *changes, const struct record_view *record)
{
    struct slice settings;
    if ((record->kind == EVENT_SETTINGS || record->kind == EVENT_UNDELETE) &&
        scan_member(event_body(record), "settings", &settings))
        set_settings(changes, settings);
    if (record->kind != EVENT_TITLE && record->kind != EVENT_GROUP_DELETED &&
        record->kind != EVENT_UNDELETE)
        return;
    set_title(changes, slice_str(""));
    string_put(event_body(record), "title", &changes->title);
}

/* ---- messages ---- */

bool record_is_plain_edit(const struct record_view *record)
{
    return record->kind == EVENT_EDIT && (record->flags & RECORD_ERASED) == 0 &&
           !event_encrypted(record) && event_body(record).len > 0;
}

static void add_change(struct buf *list, const struct record_view *record)
{
    struct message_change change = {
        .seq = record->ref, .version = record->seq, .body = event_body(record), .record = *record};
    struct slice target; /* Only the deletion of a reaction or a pin has an "of" member. */
    if (record->kind == EVENT_MSG && (record->flags & RECORD_ERASED) == 0 &&
        !event_encrypted(record))
        change.seq = record->seq;
    else if (record_is_plain_edit(record))
        change.kind = CHANGE_EDIT;
    else if (record->kind == EVENT_EDIT && event_encrypted(record))
        change.kind = CHANGE_HIDE;
    else if (record->kind == EVENT_DEL && !scan_member(change.body, "of", &target))
        change.kind = CHANGE_DELETE;
    else
        return;
    buf_put(list, &change, sizeof(change));
}

static int change_order(const void *a, const void *b)
{
    const struct message_change *one = a, *other = b;
    if (one->seq != other->seq) return one->seq > other->seq ? 1 : -1;
    return (one->version > other->version) - (one->version < other->version);
}

/* Sort the changes in place, and merge those that affect the same message. Returns the new
 * count. */
static size_t fold(struct message_change *all, size_t count)
{
    size_t last = 0;
    if (count == 0) return 0;
    qsort(all, count, sizeof(*all), change_order);
    for (size_t i = 1; i < count; i++) {
        if (all[i].seq != all[last].seq) all[++last] = all[i];
        if (all[i].kind != CHANGE_EDIT) all[last].kind = all[i].kind;
        all[last].version = all[i].version;
        all[last].body = all[i].body;
    }
    return last + 1;
}

void chat_changes_init(struct chat_changes *changes, const struct batch_chat *chat)
{
    struct slice items = buf_bytes(&chat->description), rows = buf_bytes(&chat->records);
    struct buf list = {0};
    bool follows_events = chat->description.len == 0;
    *changes = (struct chat_changes){.last = chat->last};
    for (struct item_view item; next_item(&items, &item);) {
        if (slice_is(item.key, CHAT_SETTINGS)) set_settings(changes, item.value);
        if (slice_is(item.key, CHAT_TITLE)) set_title(changes, item.value);
    }
    for (struct record_view record; next_record(&rows, &record);) {
        if (record.seq > changes->last) changes->last = record.seq;
        follows_events |= record.kind == EVENT_GROUP_DELETED || record.kind == EVENT_UNDELETE;
        if (!chat->history && follows_events) apply_description_event(changes, &record);
        add_change(&list, &record);
    }
    changes->messages = (void *)list.data;
    changes->count = fold(changes->messages, list.len / sizeof(*changes->messages));
}

void chat_changes_close(struct chat_changes *changes)
{
    free(changes->messages);
    buf_free(&changes->title);
}
