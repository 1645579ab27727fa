/* raft/wire/links_msg.c -- see links_msg.h. */
#include "raft/wire/links_msg.h"

void link_hello_encode(const struct link_hello *m, struct buf *out)
{
    buf_u32(out, LINK_MAGIC);
    buf_u16(out, LINK_VERSION);
    buf_u64(out, m->cluster);
    buf_u64(out, m->from);
    buf_u8(out, m->to);
    buf_u8(out, (uint8_t)m->class);
    buf_u64(out, m->boot);
    buf_u64(out, m->start);
    buf_u32(out, m->count);
    buf_u16(out, m->level);
    buf_u16(out, m->level_max);
    if (m->met) buf_u8(out, 1);
}

int link_hello_decode(struct slice body, struct link_hello *m)
{
    struct reader r = reader_of(body);
    uint32_t magic = read_u32(&r);
    uint16_t version = read_u16(&r);
    if (r.failed) return ERR_CORRUPT;
    if (magic != LINK_MAGIC || version != LINK_VERSION) return ERR_VERSION;
    m->cluster = read_u64(&r);
    m->from = read_u64(&r);
    m->to = read_u8(&r);
    uint8_t class = read_u8(&r);
    m->class = class == LINK_BULK ? LINK_BULK : LINK_MESSAGES;
    m->boot = read_u64(&r);
    m->start = read_u64(&r);
    m->count = read_u32(&r);
    m->level = read_u16(&r);
    m->level_max = read_u16(&r);
    m->met = reader_left(&r) > 0 && read_u8(&r) == 1;
    return !r.failed && class < LINK_CLASSES && m->from != 0 && m->level > 0 ? 0 : ERR_CORRUPT;
}

void link_relay_encode(const struct link_relay *m, struct buf *out)
{
    struct slice client = m->client;
    if (client.len > LINK_CLIENT_BYTES_MAX) client.len = LINK_CLIENT_BYTES_MAX;
    buf_u64(out, m->cluster);
    buf_u64(out, m->from);
    buf_u64(out, m->start);
    buf_u8(out, m->to);
    buf_u8(out, m->role);
    buf_slice(out, client);
    buf_slice(out, m->hello);
}

int link_relay_decode(struct slice body, struct link_relay *m)
{
    struct reader r = reader_of(body);
    m->cluster = read_u64(&r);
    m->from = read_u64(&r);
    m->start = read_u64(&r);
    m->to = read_u8(&r);
    m->role = read_u8(&r);
    m->client = read_slice(&r, LINK_CLIENT_BYTES_MAX);
    m->hello = read_slice(&r, LINK_HELLO_BODY_MAX);
    if (r.failed) return ERR_CORRUPT;
    for (size_t i = 0; i < m->client.len; i++) {
        uint8_t byte = ((const uint8_t *)m->client.data)[i];
        if (byte <= ' ' || byte > '~') return ERR_CORRUPT; /* It ends up in the status JSON. */
    }
    return 0;
}

void link_welcome_encode(const struct link_welcome *m, struct buf *out)
{
    buf_u64(out, m->from);
}

int link_welcome_decode(struct slice body, struct link_welcome *m)
{
    struct reader r = reader_of(body);
    m->from = read_u64(&r);
    return !r.failed && m->from != 0 ? 0 : ERR_CORRUPT;
}

void link_alive_encode(const struct link_alive *m, struct buf *out)
{
    buf_u16(out, m->level);
    buf_u64(out, m->boot);
    buf_u64(out, m->start);
    buf_u8(out, m->taken);
}

int link_alive_decode(struct slice body, struct link_alive *m)
{
    struct reader r = reader_of(body);
    m->level = read_u16(&r);
    m->boot = read_u64(&r);
    m->start = read_u64(&r);
    m->taken = read_u8(&r) != 0;
    return r.failed || m->level == 0 ? ERR_CORRUPT : 0;
}

void link_refused_encode(const struct link_refused *m, struct buf *out)
{
    buf_put(out, m->reason.data, m->reason.len);
    if (m->beyond == 0 && m->successor.cluster == 0) return;
    buf_u8(out, 0);
    buf_u64(out, m->beyond);
    if (m->successor.cluster == 0) return;
    buf_u64(out, m->successor.cluster);
    buf_u8(out, m->successor.forwarded);
}

int link_refused_decode(struct slice body, struct link_refused *m)
{
    const uint8_t *bytes = body.data, *end = body.len == 0 ? NULL : memchr(bytes, 0, body.len);
    size_t words = end == NULL ? body.len : (size_t)(end - bytes);
    struct link_refused got = {.reason = {bytes, words}};
    if (words > LINK_REASON_BYTES_MAX) return ERR_CORRUPT;
    if (end != NULL) {
        struct reader r = reader_of((struct slice){end + 1, body.len - words - 1});
        got.beyond = read_u64(&r);
        if (reader_left(&r) > sizeof(uint64_t)) {
            got.successor.cluster = read_u64(&r);
            got.successor.forwarded = read_u8(&r) != 0;
        }
        if (r.failed) return ERR_CORRUPT;
    }
    *m = got;
    return 0;
}

void link_items_begin(const struct link_state *state, struct buf *out)
{
    buf_u64(out, (uint64_t)state->wall_ms);
    buf_u8(out, state->flags);
}

int link_items_open(struct slice body, struct link_state *state, struct reader *r)
{
    *r = reader_of(body);
    state->wall_ms = (int64_t)read_u64(r);
    state->flags = read_u8(r);
    return r->failed ? ERR_CORRUPT : 0;
}

bool link_item_next(struct reader *r, uint8_t *kind, struct slice *bytes)
{
    if (r->failed || reader_left(r) == 0) return false;
    *kind = read_u8(r);
    size_t len = read_u32(r);
    *bytes = read_bytes(r, len);
    return !r->failed;
}
