/* chatd/db/user_codec.c -- see user_codec.h. */
#include "chatd/db/user_codec.h"

#include "chatd/proto/secret.h"

#define OPERATOR "operator"

void device_encode(const struct device_value *device, struct buf *out)
{
    buf_u64(out, (uint64_t)device->last_ms);
    buf_u64(out, (uint64_t)device->first_ms);
    buf_slice(out, device->token);
    buf_slice(out, device->agent);
    if (device->by_passkey) buf_u8(out, 1);
}

int device_decode(struct slice value, struct device_value *out)
{
    struct reader r = reader_of(value);
    struct device_value device = {.last_ms = (int64_t)read_u64(&r)};
    device.first_ms = (int64_t)read_u64(&r);
    device.token = read_slice(&r, value.len);
    device.agent = read_slice(&r, value.len);
    device.by_passkey = reader_left(&r) > 0 && read_u8(&r) == 1;
    if (r.failed) return ERR_CORRUPT;
    *out = device;
    return 0;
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
