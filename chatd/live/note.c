/* chatd/live/note.c -- see note.h. Calls block.c, call.c and the log client.
 *
 * Fragment format: u64 note id, varint total size, varint offset, data. A reassembled note is the
 * varint `re`, followed by the slices of struct note. */
#include "chatd/live/note.h"

#include <stdlib.h>

#include "chatd/chat/push_message.h"
#include "chatd/worker.h"

enum {
    PIECE_BYTES = CLIENT_SIGNAL_BYTES_MAX - 32,
    NOTE_COST_BYTES = 512, /* Charged per note, in addition to its size. */
    NOTE_BYTES_MAX = NOTE_BODY_BYTES_MAX + CHAT_BYTES_MAX + 4 * ID_BYTES_MAX + 48,
};

/* ---- sending ---- */

uint32_t note_spend(struct session *session, size_t bytes)
{
    bytes += NOTE_COST_BYTES;
    struct notes_sent *sent = &session->notes;
    uint64_t now_ms = env_now_ms(session->worker->env);
    uint64_t back = (now_ms - sent->at_ms) * NOTE_BYTES_PER_MS;
    sent->bytes -= back < sent->bytes ? back : sent->bytes;
    sent->at_ms = now_ms;
    if (sent->bytes + bytes > NOTE_BURST_BYTES)
        return (uint32_t)((sent->bytes + bytes - NOTE_BURST_BYTES) / NOTE_BYTES_PER_MS + 1);
    sent->bytes += bytes;
    return 0;
}

void note_pack(const struct note *note, struct buf *out)
{
    buf_varint(out, note->re);
    buf_slice(out, note->chat);
    buf_slice(out, note->user);
    buf_slice(out, note->device);
    buf_slice(out, note->to);
    buf_slice(out, note->kind);
    buf_slice(out, note->body);
}

void note_post(struct worker *worker, struct slice user, struct slice packed)
{
    char stream[USER_STREAM_BYTES];
    struct buf piece = {0};
    uint64_t id = env_random(worker->env) | 1;
    CHECK(packed.len <= NOTE_BYTES_MAX);
    for (size_t at = 0; at < packed.len; at += PIECE_BYTES) {
        size_t bytes = packed.len - at < PIECE_BYTES ? packed.len - at : PIECE_BYTES;
        piece.len = 0;
        buf_u64(&piece, id);
        buf_varint(&piece, packed.len);
        buf_varint(&piece, at);
        buf_put(&piece, (const uint8_t *)packed.data + at, bytes);
        client_signal(worker->client, user_stream(stream, user), buf_bytes(&piece));
    }
    buf_free(&piece);
}

/* ---- receiving ---- */

static void note_deliver(struct person *person, struct slice whole)
{
    struct reader r = reader_of(whole);
    struct note note = {.re = read_varint(&r)};
    note.chat = read_slice(&r, CHAT_BYTES_MAX);
    note.user = read_slice(&r, ID_BYTES_MAX);
    note.device = read_slice(&r, ID_BYTES_MAX);
    note.to = read_slice(&r, ID_BYTES_MAX);
    note.kind = read_slice(&r, ID_BYTES_MAX);
    note.body = read_slice(&r, NOTE_BODY_BYTES_MAX);
    if (!reader_done(&r) || !person->loaded || block_contains(person, note.user)) return;
    struct buf out = push_message_begin("note");
    out_key_string(&out, "c", note.chat);
    out_key_string(&out, "u", note.user);
    out_key_string(&out, "d", note.device);
    out_key_string(&out, "k", note.kind);
    if (note.re != 0) out_key_uint(&out, "re", note.re);
    if (note.body.len > 0) out_key_raw(&out, "b", note.body);
    struct message *message = push_message_end(&out);
    for (struct session *s = person->sessions; s != NULL; s = s->next_own) {
        bool meant = note.to.len == 0 || slice_equal(note.to, session_device(s));
        bool own =
            slice_equal(note.user, session_user(s)) && slice_equal(note.device, session_device(s));
        /* Ignore errors: delivery of notes is best effort. */
        if (meant && !own) (void)session_push(s, message);
    }
    message_unref(message);
}

static struct note_part *part_find(struct note_reassembly *notes, uint64_t id)
{
    if (notes == NULL) return NULL;
    for (unsigned i = 0; i < NOTES_PARTS_MAX; i++)
        if (notes->parts[i].id == id) return &notes->parts[i];
    return NULL;
}

static void part_clear(struct note_part *part)
{
    buf_free(&part->bytes);
    part->id = 0;
}

void note_signal(struct person *person, struct slice piece)
{
    struct reader r = reader_of(piece);
    uint64_t id = read_u64(&r);
    size_t total = (size_t)read_bounded(&r, NOTE_BYTES_MAX);
    size_t at = (size_t)read_bounded(&r, NOTE_BYTES_MAX);
    struct slice bytes = read_bytes(&r, reader_left(&r));
    if (r.failed || id == 0 || person->sessions == NULL) return;
    struct note_part *part = part_find(person->notes, id);
    if (part == NULL && at == 0) {
        if (person->notes == NULL) person->notes = mem_zero(sizeof(*person->notes));
        part = &person->notes->parts[person->notes->next++ % NOTES_PARTS_MAX];
        part_clear(part);
        part->id = id;
        part->total = total;
    }
    if (part == NULL) return; /* The first fragment was lost or evicted. */
    if (part->bytes.len != at || part->total != total || at + bytes.len > total) {
        part_clear(part);
        return;
    }
    buf_put(&part->bytes, bytes.data, bytes.len);
    if (part->bytes.len < total) return;
    note_deliver(person, buf_bytes(&part->bytes));
    part_clear(part);
}

void notes_free(struct person *person)
{
    for (unsigned i = 0; person->notes != NULL && i < NOTES_PARTS_MAX; i++)
        part_clear(&person->notes->parts[i]);
    free(person->notes);
}
