/* chatd/db/user_codec.c -- see user_codec.h. */
#include "chatd/db/user_codec.h"

#include "chatd/proto/secret.h"
#include "log/base/pack.h"

#define OPERATOR "operator"

void device_encode(const struct device_value *device, struct buf *out)
{
    buf_u64(out, (uint64_t)device->last_ms);
    buf_u64(out, (uint64_t)device->first_ms);
    buf_slice(out, device->token);
    buf_slice(out, device->agent);
    if (!device->by_passkey && device->until_ms == 0 && !device->post_only) return;
    buf_u8(out, device->by_passkey);
    buf_slice(out, device->passkey);
    buf_varint(out, (uint64_t)device->until_ms);
    buf_u8(out, device->post_only);
}

int device_decode(struct slice value, struct device_value *out)
{
    struct reader r = reader_of(value);
    struct device_value device = {.last_ms = (int64_t)read_u64(&r)};
    device.first_ms = (int64_t)read_u64(&r);
    device.token = read_slice(&r, value.len);
    device.agent = read_slice(&r, value.len);
    device.by_passkey = reader_left(&r) > 0 && read_u8(&r) == 1;
    if (reader_left(&r) > 0) {
        device.passkey = read_slice(&r, SECRET_HASH_BYTES);
        device.until_ms = (int64_t)read_bounded(&r, INT64_MAX / 2);
        device.post_only = read_u8(&r) != 0;
    }
    if (r.failed) return ERR_CORRUPT;
    *out = device;
    return 0;
}

struct grant_source source_session(struct slice mark)
{
    return (struct grant_source){.session = mark.len == 0 ? 0 : hash64(mark) | 1};
}

void source_encode(const struct grant_source *source, struct buf *out)
{
    buf_varint(out, source->session);
    buf_varint(out, source->key);
    buf_u8(out, source->restricted);
    buf_varint(out, (uint64_t)source->until_ms);
}

struct grant_source source_decode(struct reader *r)
{
    if (reader_left(r) == 0) return (struct grant_source){0};
    struct grant_source source = {.session = read_varint(r)};
    source.key = read_varint(r);
    source.restricted = read_u8(r) != 0;
    source.until_ms = (int64_t)read_bounded(r, INT64_MAX);
    return source;
}

void bot_owner_encode(struct slice owner, int64_t now_ms, struct buf *out)
{
    buf_u64(out, (uint64_t)now_ms);
    buf_slice(out, owner.len > 0 ? owner : slice_str(OPERATOR));
    buf_u8(out, owner.len > 0);
}

int bot_owner_decode(struct slice value, struct slice *owner)
{
    struct reader r = reader_of(value);
    (void)read_u64(&r);
    struct slice by = read_slice(&r, ID_BYTES_MAX);
    bool user = reader_left(&r) > 0 ? read_u8(&r) != 0 : !slice_equal(by, slice_str(OPERATOR));
    if (r.failed) return ERR_CORRUPT;
    *owner = user ? by : (struct slice){"", 0};
    return 0;
}

int hook_decode(struct slice value, struct slice *mark, struct slice *chat)
{
    struct reader r = reader_of(value);
    *mark = read_slice(&r, SECRET_HASH_BYTES);
    *chat = read_slice(&r, CHAT_BYTES_MAX);
    return r.failed ? ERR_CORRUPT : 0;
}
