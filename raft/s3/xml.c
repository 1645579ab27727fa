/* raft/s3/xml.c -- see xml.h. */
#include "raft/s3/xml.h"

#include <stdlib.h>

#include "log/base/bytes.h"

/* Advance past the next tag, and return its name. An end tag's name includes the leading slash. */
static struct slice next_tag(struct slice *xml)
{
    (void)slice_split(xml, '<');
    struct slice tag = slice_split(xml, '>');
    size_t len = 0;
    while (len < tag.len && ((const uint8_t *)tag.data)[len] > ' ')
        len++;
    return slice_range(tag, 0, len);
}

static bool skip_to(struct slice *xml, const char *slash, struct slice name)
{
    for (struct slice found; xml->len > 0;)
        if (slice_after(next_tag(xml), slash, &found) && slice_equal(found, name)) return true;
    return false;
}

bool xml_is_complete(struct slice xml)
{
    struct slice root = next_tag(&xml);
    while (slice_starts(root, "?"))
        root = next_tag(&xml);
    return skip_to(&xml, "/", root);
}

bool xml_next(struct slice *xml, const char *name, struct slice *content)
{
    if (!skip_to(xml, "", slice_str(name))) return false;
    *content = *xml;
    if (!skip_to(xml, "/", slice_str(name))) return false;
    content->len -= xml->len;
    return true;
}

struct slice xml_raw(struct slice xml, const char *name)
{
    return skip_to(&xml, "", slice_str(name)) ? slice_split(&xml, '<') : slice_str("");
}

static uint8_t decode_entity(struct slice entity)
{
    static const char *const NAMES[] = {"amp", "lt", "gt", "quot", "apos"};
    char text[12] = "";
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++)
        if (slice_is(entity, NAMES[i])) return (uint8_t) "&<>\"'"[i];
    if (slice_starts(entity, "#") && entity.len < sizeof(text))
        memcpy(text, entity.data, entity.len);
    long code = text[1] == 'x' ? strtol(text + 2, NULL, 16) : strtol(text + 1, NULL, 10);
    return code > 0 && code < 128 ? (uint8_t)code : '?';
}

const char *xml_text(struct slice xml, const char *name, struct buf *out)
{
    out->len = 0;
    for (struct slice raw = xml_raw(xml, name); raw.len > 0;) {
        buf_append(out, slice_split(&raw, '&'));
        if (raw.len > 0) buf_u8(out, decode_entity(slice_split(&raw, ';')));
    }
    buf_u8(out, 0);
    out->len--;
    return (const char *)out->data;
}
