/* raft/wire/cut.c -- see cut.h. */
#include "raft/wire/cut.h"

void cut_message_encode(const struct cut_message *m, struct buf *out)
{
    buf_u8(out, (uint8_t)m->step);
    buf_varint(out, m->hold_ms);
    for (const struct cut_row *row = m->rows; row < m->rows + m->count; row++) {
        buf_varint(out, row->part);
        buf_varint(out, row->term);
        buf_varint(out, row->index);
        buf_varint(out, row->from);
    }
}

int cut_message_decode(struct slice text, unsigned parts_count, struct cut_message *m)
{
    struct reader r = reader_of(text);
    CHECK(parts_count <= PARTITIONS_MAX);
    m->step = (enum cut_step)read_u8(&r);
    m->hold_ms = (unsigned)read_bounded(&r, CUT_HOLD_MS_MAX);
    m->count = 0;
    for (uint64_t lowest = 0; !r.failed && reader_left(&r) > 0;) {
        uint64_t part = read_varint(&r);
        if (part < lowest || part >= parts_count) return ERR_CORRUPT;
        lowest = part + 1;
        struct cut_row *row = &m->rows[m->count++];
        row->part = (part_t)part;
        row->term = read_varint(&r);
        row->index = read_varint(&r);
        row->from = read_varint(&r);
    }
    return reader_done(&r) && (m->step == CUT_HOLD || m->step == CUT_PIN) ? 0 : ERR_CORRUPT;
}
