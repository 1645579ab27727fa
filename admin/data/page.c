/* admin/data/page.c -- see page.h. All events, including edits and reactions, appear in order, so
 * that the reader can see what was said when. */
#include "admin/data/page.h"

#include <jansson.h>
#include <stdio.h>

#include "admin/cli/dates.h"
#include "chatd/proto/json.h"
#include "chatd/slack/markdown.h"
#include "log/base/bytes.h"

static const char HEAD[] =
    "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
    "<meta name=\"viewport\" content=\"width=device-width\">\n"
    "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
    "style-src 'unsafe-inline'; img-src 'self' file:\">\n<style>\n"
    "body { font: 1rem/1.4 system-ui, sans-serif; max-width: 50rem; margin: auto; padding: 1rem }\n"
    "p { margin: 0.9rem 0 0 } small, .deed { color: #555 } :target { background: #ffd }\n"
    "div { margin-left: 1rem; white-space: pre-wrap; overflow-wrap: anywhere }\n"
    "img { display: block; max-width: 100%; max-height: 20rem }\n</style>\n";

/* The verb for each kind of event. `off` is used if the body has "on":false. */
static const struct event_verb {
    enum event_kind kind;
    const char *words, *off;
} VERBS[] = {{EVENT_EDIT, "edited", NULL},
             {EVENT_DEL, "deleted", NULL},
             {EVENT_REACT, "reacted to", "removed a reaction from"},
             {EVENT_PIN, "pinned", "unpinned"},
             {EVENT_JOIN, "added", NULL},
             {EVENT_LEAVE, "left", NULL},
             {EVENT_KICK, "removed", NULL},
             {EVENT_TITLE, "changed the title", NULL},
             {EVENT_SETTINGS, "changed the settings", NULL},
             {EVENT_TOPIC, "changed the topic", NULL},
             {EVENT_ARCHIVE, "archived the channel", NULL},
             {EVENT_UNARCHIVE, "unarchived the channel", NULL},
             {EVENT_GROUP_DELETED, "deleted the channel", NULL},
             {EVENT_UNDELETE, "brought back the channel", NULL},
             {EVENT_ROLE, "changed the role of", NULL},
             {EVENT_OWNER, "transferred ownership to", NULL},
             {EVENT_BAN, "banned", NULL},
             {EVENT_UNBAN, "unbanned", NULL},
             {EVENT_ENCRYPT, "turned on end-to-end encryption", NULL},
             {EVENT_CALL, "started a call", NULL}};

static void put_text(struct buf *out, struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        uint8_t c = ((const uint8_t *)text.data)[i];
        const char *escaped = c == '<' ? "&lt;" : c == '>' ? "&gt;" : c == '&' ? "&amp;" : NULL;
        if (escaped != NULL)
            buf_str(out, escaped);
        else if (c >= ' ' || c == '\n' || c == '\t')
            buf_u8(out, c);
    }
}

/* <bdi> keeps a right-to-left name from reordering the text around it. */
static void put_name(struct buf *out, struct slice name)
{
    buf_str(out, "<bdi>");
    put_text(out, name);
    buf_str(out, "</bdi>");
}

void page_begin(struct slice title, const char *about, struct buf *out)
{
    buf_str(out, HEAD);
    buf_str(out, "<title>");
    put_text(out, title);
    buf_str(out, "</title>\n<h1>");
    put_name(out, title);
    buf_str(out, "</h1>\n<small>");
    put_text(out, slice_str(about));
    buf_str(out, "</small>\n");
}

void page_link(const char *path, struct slice label, const char *note, struct buf *out)
{
    buf_str(out, "<p><a href=\"");
    buf_percent(out, slice_str(path), "/.-_");
    buf_str(out, "\">");
    put_name(out, label);
    buf_str(out, "</a> <small>");
    put_text(out, slice_str(note));
    buf_str(out, "</small></p>\n");
}

/* ---- events ---- */

static void put_ref(struct buf *out, const struct page_event *event)
{
    unsigned long long ref = event->record->ref;
    if (ref >= event->linked)
        buf_printf(out, " <a href=\"" PAGE_FILE "#s%llu\">#%llu</a>", page_of(ref), ref, ref);
    else
        buf_printf(out, " #%llu", ref);
}

static void put_users(struct buf *out, struct names *names, const json_t *body)
{
    const json_t *users = json_object_get(body, "users"), *user = json_object_get(body, "user");
    for (size_t i = 0; i < json_array_size(users) + (user != NULL); i++) {
        buf_str(out, i == 0 ? " " : ", ");
        put_name(out, names_of(names, json_slice(user != NULL ? user : json_array_get(users, i))));
    }
}

/* Write what the user did, such as "edited #12", which appears between the name and the time. Users
 * listed in `body` are shown only if the server wrote the event, because a client could list
 * anyone. */
static void put_action(struct buf *out, struct names *names, const struct page_event *event,
                       const json_t *body)
{
    const struct record_view *record = event->record;
    struct slice origin;
    const char *words = (record->flags & RECORD_LISTED)        ? "in the thread of"
                        : record->ref != 0                     ? "replied to"
                        : event_beside(record, "fwd", &origin) ? "forwarded"
                                                               : "";
    if ((record->flags & RECORD_LISTED) && (record->flags & RECORD_COUNTED))
        words = "in the channel, and in the thread of";
    for (size_t i = 0; i < ARRAY_COUNT(VERBS); i++)
        if (VERBS[i].kind == record->kind)
            words = VERBS[i].off != NULL && json_is_false(json_object_get(body, "on"))
                        ? VERBS[i].off
                        : VERBS[i].words;
    if (record->kind == EVENT_EDIT && json_object_get(body, "link") != NULL)
        words = "updated the link preview or the text of";
    buf_str(out, " <span class=\"deed\">");
    buf_str(out, record->kind == EVENT_CALL && record->ref != 0 ? "ended the call" : words);
    if (record->ref != 0) put_ref(out, event);
    if (record->producer.len == 0 && record->kind != EVENT_LEAVE) put_users(out, names, body);
    buf_str(out, "</span>");
}

/* Write the event's text. A custom client may send a message without a "text" field, and its body
 * is then shown as JSON. */
static void put_body(struct buf *out, const struct record_view *record, const json_t *body)
{
    static const char *const KEYS[] = {"text", "e", "title", "topic", "role"};
    const json_t *text = NULL;
    bool message = record->kind == EVENT_MSG || record->kind == EVENT_EDIT;
    for (size_t i = 0; i < (message ? 1 : ARRAY_COUNT(KEYS)) && !json_is_string(text); i++)
        text = json_object_get(body, KEYS[i]);
    if (message && (record->flags & RECORD_ERASED)) {
        buf_str(out, "<div class=\"deed\">(deleted)</div>\n");
    } else if (event_encrypted(record)) {
        buf_str(out, "<div class=\"deed\">(end-to-end encrypted)</div>\n");
    } else if ((record->flags & RECORD_REDACTED) && !json_is_string(text)) {
        buf_str(out, "<div class=\"deed\">(edited later)</div>\n");
    } else if (message || json_is_string(text)) {
        struct buf shown = {0};
        markdown_unescape(json_is_string(text) ? json_slice(text) : event_body(record), &shown);
        buf_str(out, "<div dir=\"auto\">");
        put_text(out, buf_bytes(&shown));
        buf_free(&shown);
        buf_str(out, "</div>\n");
    }
}

void page_event(struct names *names, const struct page_event *event, struct buf *out)
{
    char time[DATE_TEXT_BYTES];
    const struct record_view *record = event->record;
    struct slice text = event_body(record);
    if (record->kind == EVENT_TOLD) return;
    json_t *body = json_loadb(text.data, text.len, JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL, NULL);
    buf_printf(out, "<p id=\"s%" PRIu64 "\"><b>", record->seq);
    put_name(out, names_of(names, event_user(record)));
    buf_str(out, "</b>");
    put_action(out, names, event, body);
    buf_printf(out, " <small>%s, #%" PRIu64 "</small></p>\n", date_text(event->time_ms, time),
               record->seq);
    put_body(out, record, body);
    json_decref(body);
}

void page_poll(struct names *names, const struct poll_result *result, struct buf *out)
{
    buf_str(out, "<div class=\"deed\">Result at the time of the export:");
    for (unsigned option = 1; option <= result->options_count; option++) {
        unsigned count = poll_result_count(result, option);
        const char *user, *separator = ": ";
        json_t *vote;
        buf_printf(out, "\nOption %u has %u vote%s", option, count, count == 1 ? "" : "s");
        json_object_foreach(result->votes, user, vote)
        {
            if (names == NULL || json_integer_value(vote) != option) continue;
            buf_str(out, separator);
            put_name(out, names_of(names, slice_str(user)));
            separator = ", ";
        }
    }
    buf_str(out, "</div>\n");
}

void page_file(const char *path, struct slice name, struct slice mime, struct buf *out)
{
    static const char *const PICTURES[] = {"image/png", "image/jpeg", "image/gif", "image/webp"};
    if (path == NULL) {
        buf_str(out, "<div class=\"deed\">(file no longer available)</div>\n");
        return;
    }
    buf_str(out, "<div><a download href=\"../");
    buf_percent(out, slice_str(path), "/.-_");
    buf_str(out, "\">");
    put_name(out, name.len > 0 ? name : slice_str("file"));
    for (size_t i = 0; i < ARRAY_COUNT(PICTURES); i++) {
        if (!slice_equal(mime, slice_str(PICTURES[i]))) continue;
        buf_str(out, "<img alt=\"\" loading=\"lazy\" src=\"../");
        buf_percent(out, slice_str(path), "/.-_");
        buf_str(out, "\">");
    }
    buf_str(out, "</a></div>\n");
}
