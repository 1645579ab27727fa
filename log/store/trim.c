/* log/store/trim.c -- see trim.h. A stream's head is its first row, so a walk meets it before what
 * it decides about. A row that is dropped may uncover an older one of its key in an older run: that
 * is below `first`, or forgotten, as well. If a record is recalled or a piece is set again, its row
 * is written again, after any head that drops it. */
#include "log/store/trim.h"

#include "log/stream/piece.h"
#include "log/stream/request.h"

static bool tag_passed(struct slice value, seq_t first)
{
    struct tag_row tag;
    return tag_row_get(value, &tag) && (tag.count == 0 || tag.seqs[tag.count - 1] < first);
}

static bool records_drop(struct trim_walk *walk, struct row *row)
{
    seq_t first = cold_first_hot(&walk->head);
    if (row_key_seq(row->key) < first) return true;
    packed_row_trim(row, first, walk->shortened);
    return false;
}

static bool request_expired(const struct trim_walk *walk, const struct row *row)
{
    const uint8_t *key = row->key.data;
    struct request_row request;
    return key[1 + key[0]] == ROW_REQUEST && request_row_get(row->value, &request) &&
           request.expires_ms <= walk->time_ms;
}

bool trim_drops(struct trim_walk *walk, struct row *row)
{
    struct slice stream, rest;
    enum row_class class;
    struct stream_head head;
    if (row_head_loses(row, &head)) {
        walk->front.len = row->key.len - 1;
        memcpy(walk->front.bytes, row->key.data, walk->front.len);
        walk->head = head;
        return false;
    }
    if (request_expired(walk, row)) return true;
    if (walk->front.len == 0) return false;
    if (!slice_begins(row->key, row_key_bytes(&walk->front))) {
        walk->front.len = 0;
        return false;
    }
    if (!row_key_split(row->key, &stream, &class, &rest)) return false;
    if (class == ROW_ATTRIBUTE) return attribute_row_forgotten(row->value, walk->head.forgotten);
    if (class == ROW_PRODUCER) return row->index <= walk->head.producers_forgotten;
    if (class == ROW_RECORD) return records_drop(walk, row);
    if (class == ROW_PIECE) return !cold_piece_live(&walk->head, row_key_piece_last(row->key));
    if (class == ROW_XREF || class == ROW_LIST) return row_key_ref(row->key) < walk->head.first;
    return class == ROW_TAG && tag_passed(row->value, walk->head.first);
}
