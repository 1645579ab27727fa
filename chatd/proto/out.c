/* chatd/proto/out.c -- see out.h. Commas come from the last byte written, so there is no state. */
#include "chatd/proto/out.h"

#include "log/base/bytes.h"

/* The length of the valid UTF-8 sequence that starts text, 0 when it is none (RFC 3629, 4). */
static size_t utf8_step(const uint8_t *text, size_t bytes)
{
    uint8_t lead = text[0];
    if (lead < 0x80) return 1;
    size_t len = lead >= 0xc2 && lead < 0xe0 ? 2 : (lead & 0xf0) == 0xe0 ? 3 : 0;
    if (lead >= 0xf0 && lead <= 0xf4) len = 4;
    if (len == 0 || len > bytes) return 0;
    for (size_t i = 1; i < len; i++)
        if ((text[i] & 0xc0) != 0x80) return 0;
    if (lead == 0xe0 && text[1] < 0xa0) return 0;  /* Longer than needed. */
    if (lead == 0xed && text[1] >= 0xa0) return 0; /* A surrogate. */
    if (lead == 0xf0 && text[1] < 0x90) return 0;  /* Longer than needed. */
    if (lead == 0xf4 && text[1] >= 0x90) return 0; /* Beyond U+10FFFF. */
    return len;
}

/* Eight bytes at a time: taking n from each sets the high bit of one that is below n. */
size_t ascii_plain_bytes(struct slice text)
{
    const uint64_t ones = UINT64_MAX / 255;
    const uint8_t *at = text.data;
    size_t done = 0;
    for (uint64_t word; done + sizeof(word) <= text.len; done += sizeof(word)) {
        memcpy(&word, at + done, sizeof(word));
        uint64_t control = word - ones * ' ';
        uint64_t quote = (word ^ ones * '"') - ones, backslash = (word ^ ones * '\\') - ones;
        if ((word | control | quote | backslash) & ones * 0x80) break;
    }
    while (done < text.len && at[done] >= ' ' && at[done] < 0x80 && at[done] != '"' &&
           at[done] != '\\')
        done++;
    return done;
}

size_t utf8_valid_bytes(struct slice text)
{
    const uint8_t *at = text.data;
    size_t done = 0;
    while (done < text.len) {
        size_t step = utf8_step(at + done, text.len - done);
        if (step == 0) return done;
        done += step;
    }
    return done;
}

/* A value or a key is about to be written. */
static void separate(struct buf *out)
{
    uint8_t last = out->len == 0 ? '\n' : out->data[out->len - 1];
    if (last != '{' && last != '[' && last != ':' && last != ',' && last != '\n')
        *buf_grow(out, 1) = ',';
}

static uint8_t *grow_next(struct buf *out, size_t bytes)
{
    separate(out);
    return buf_grow(out, bytes);
}

void out_object(struct buf *out)
{
    *grow_next(out, 1) = '{';
}

void out_object_end(struct buf *out)
{
    *buf_grow(out, 1) = '}';
}

void out_array(struct buf *out)
{
    *grow_next(out, 1) = '[';
}

void out_array_end(struct buf *out)
{
    *buf_grow(out, 1) = ']';
}

void out_key(struct buf *out, const char *key)
{
    size_t bytes = strlen(key);
    uint8_t *at = grow_next(out, bytes + 3);
    at[0] = at[1 + bytes] = '"';
    memcpy(at + 1, key, bytes);
    at[2 + bytes] = ':';
}

void out_name(struct buf *out, struct slice key)
{
    out_string(out, key);
    buf_u8(out, ':');
}

static void put_escape(struct buf *out, uint8_t byte)
{
    if (byte == '"' || byte == '\\' || byte == '\n') {
        buf_u8(out, '\\');
        buf_u8(out, byte == '\n' ? 'n' : byte);
    } else {
        buf_str(out, "\\u00");
        buf_hex(out, &byte, 1);
    }
}

void out_string(struct buf *out, struct slice text)
{
    const uint8_t *at = text.data;
    size_t plain = ascii_plain_bytes(text); /* Bytes from at that need no change, not yet copied. */
    *grow_next(out, 1) = '"';
    for (size_t left = text.len - plain; left > 0;) {
        uint8_t byte = at[plain];
        size_t step = utf8_step(at + plain, left);
        if (step > 0 && byte >= 0x20 && byte != '"' && byte != '\\') {
            plain += step;
            left -= step;
            continue;
        }
        buf_put(out, at, plain);
        if (step == 0)
            buf_put(out, "\xef\xbf\xbd", 3); /* U+FFFD, the replacement character. */
        else
            put_escape(out, byte);
        at += plain + 1;
        left--;
        plain = 0;
    }
    buf_put(out, at, plain);
    *buf_grow(out, 1) = '"';
}

struct slice number_text(uint64_t value, unsigned base, char text[NUMBER_BYTES_MAX])
{
    char *at = text + NUMBER_BYTES_MAX;
    do {
        *--at = "0123456789abcdef"[value % base];
        value /= base;
    } while (value > 0);
    return (struct slice){at, (size_t)(text + NUMBER_BYTES_MAX - at)};
}

void out_uint(struct buf *out, uint64_t value)
{
    char text[NUMBER_BYTES_MAX];
    out_raw(out, number_text(value, 10, text));
}

void out_bool(struct buf *out, bool value)
{
    out_raw(out, slice_str(value ? "true" : "false"));
}

void out_raw(struct buf *out, struct slice json)
{
    separate(out);
    buf_put(out, json.data, json.len);
}

void out_key_string(struct buf *out, const char *key, struct slice text)
{
    out_key(out, key);
    out_string(out, text);
}

void out_key_uint(struct buf *out, const char *key, uint64_t value)
{
    out_key(out, key);
    out_uint(out, value);
}

void out_key_bool(struct buf *out, const char *key, bool value)
{
    out_key(out, key);
    out_bool(out, value);
}

void out_key_raw(struct buf *out, const char *key, struct slice json)
{
    out_key(out, key);
    out_raw(out, json);
}
