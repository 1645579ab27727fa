/* chatd/slack/references.c -- converts mentions and dates, for both mrkdwn and rich text. */
#include <stdlib.h>
#include <time.h>

#include "chatd/slack/convert_impl.h"

/* The longest mention label taken from the fallback text. This bounds the output when a message
 * repeats a mention many times. */
enum { LABEL_BYTES_MAX = 256 };

bool is_broadcast(struct slice id)
{
    return slice_is(id, "channel") || slice_is(id, "here") || slice_is(id, "everyone") ||
           slice_is(id, "all");
}

bool mention_resolve(struct converter *c, enum slack_mention_kind kind, struct slice id, bool typed,
                     struct buf *name)
{
    if (c->options->resolve == NULL || id.len == 0) return false;
    char *key = mem_string(id);
    struct slack_mention mention = {
        .kind = kind, .id = key, .typed = typed, .notifies = !c->quoting};
    bool found = c->options->resolve(c->options->arg, &mention, name);
    free(key);
    return found;
}

struct slice mention_label(struct converter *c, struct slice id)
{
    if (c->labels == NULL) {
        c->labels = json_object();
        for (struct slice rest = c->fallback; rest.len > 0;) {
            struct slice piece = slice_split(&rest, '<'), label = slice_split(&piece, '>');
            struct slice key = slice_split(&label, '|');
            if (label.len == 0 || label.len > LABEL_BYTES_MAX) continue;
            if (slice_after(key, "@", &key) || slice_after(key, "#", &key) ||
                slice_after(key, "!subteam^", &key))
                json_object_setn_new(c->labels, key.data, key.len,
                                     json_stringn(label.data, label.len));
        }
    }
    return json_slice(json_object_getn(c->labels, id.data, id.len));
}

void mention_put(struct converter *c, enum slack_mention_kind kind, struct slice id,
                 struct slice label, unsigned flags)
{
    struct buf name = {0};
    if (!mention_resolve(c, kind, id, false, &name)) {
        label = either(label, id);
        if (!is_one_of(byte_at(label, 0), "@#")) buf_str(&name, kind == SLACK_CHANNEL ? "#" : "@");
        buf_append(&name, label);
    }
    doc_text(&c->doc, buf_bytes(&name), flags);
    buf_free(&name);
}

/* Slack localizes dates for each reader. Stored text cannot be localized, so use ISO dates in
 * UTC. */
void date_format(int64_t seconds, struct slice format, struct buf *out)
{
    time_t when = (time_t)seconds;
    struct tm utc;
    if (gmtime_r(&when, &utc) == NULL) {
        buf_printf(out, "%lld", (long long)seconds);
        return;
    }
    for (format = either(format, slice_str("{ago}")); format.len > 0;) {
        buf_append(out, slice_split(&format, '{'));
        if (format.len == 0) break;
        struct slice token = slice_split(&format, '}');
        bool ago = slice_is(token, "ago"), time = slice_starts(token, "time");
        bool date = slice_starts(token, "date") || slice_starts(token, "day");
        if (date || ago)
            buf_printf(out, "%04lld-%02d-%02d%s", utc.tm_year + 1900LL, utc.tm_mon + 1, utc.tm_mday,
                       ago ? " " : "");
        if (time || ago) buf_printf(out, "%02d:%02d", utc.tm_hour, utc.tm_min);
        if (slice_is(token, "time_secs")) buf_printf(out, ":%02d", utc.tm_sec);
        if (time || ago) buf_str(out, " UTC");
        if (!date && !time && !ago) buf_append(out, token);
    }
}
