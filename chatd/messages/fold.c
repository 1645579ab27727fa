/* chatd/messages/fold.c -- see fold.h.
 *
 * Events are taken in the order in which a page is wanted, from its end when it is read backwards:
 * those that come first are kept when it is cut, and the very first always is. If even that has
 * more about it than could be read, the answer says so. */
#include "chatd/messages/fold.h"

#include <stdlib.h>

#include "chatd/db/rows.h"
#include "chatd/proto/out.h"

/* ---- the events of the page ---- */

void fold_add(struct fold *fold, const struct record_view *record)
{
    if (fold->count == fold->room) {
        fold->room = fold->room == 0 ? 64 : 2 * fold->room;
        fold->events = mem_resize(fold->events, fold->room * sizeof(fold->events[0]));
    }
    fold->events[fold->count++] = (struct fold_event){.record = *record, .known = true};
}

void fold_free(struct fold *fold)
{
    for (unsigned i = 0; i < fold->count; i++)
        reactions_release(fold->events[i].counted);
    free(fold->events);
    free(fold->reactions);
    buf_free(&fold->seqs);
    free(fold->records);
}

static int event_order(const void *a, const void *b)
{
    const struct fold_event *x = a, *y = b;
    return x->record.seq < y->record.seq ? -1 : x->record.seq > y->record.seq;
}

/* The i-th event to be kept. */
static struct fold_event *event_at(const struct fold *fold, unsigned i)
{
    return &fold->events[fold->back ? fold->count - 1 - i : i];
}

struct fold_event *fold_find(const struct fold *fold, seq_t seq)
{
    struct fold_event key = {.record.seq = seq};
    if (fold->count == 0) return NULL;
    return bsearch(&key, fold->events, fold->count, sizeof(key), event_order);
}

/* ---- what refers to them ---- */

struct slice fold_seqs(struct fold *fold)
{
    if (fold->count > 0) qsort(fold->events, fold->count, sizeof(fold->events[0]), event_order);
    fold->seqs.len = 0;
    for (unsigned i = 0; i < fold->count; i++)
        if (fold->events[i].record.kind == EVENT_MSG)
            buf_u64(&fold->seqs, fold->events[i].record.seq);
    return buf_bytes(&fold->seqs);
}

static void reaction_add(struct fold *fold, struct fold_event *event, seq_t seq)
{
    if (fold->reactions_count == fold->reactions_room) {
        fold->reactions_room = fold->reactions_room == 0 ? 64 : 2 * fold->reactions_room;
        fold->reactions =
            mem_resize(fold->reactions, fold->reactions_room * sizeof(fold->reactions[0]));
    }
    if (event->reactions_count++ == 0) event->reactions_at = fold->reactions_count;
    fold->reactions[fold->reactions_count++] = seq;
}

static struct reactions_of reactions_of(const struct fold *fold, const struct fold_event *event,
                                        struct slice chat)
{
    return (struct reactions_of){
        .chat = chat,
        .message = event->record.seq,
        .last = fold->reactions[event->reactions_at + event->reactions_count - 1],
        .count = event->reactions_count,
        .erased = fold->erased};
}

void fold_refs(struct fold *fold, struct slice rows, bool more, const struct reactions_known *known,
               struct slice chat)
{
    struct reader r = reader_of(rows);
    struct ref_view ref = {0};
    while (reader_left(&r) > 0) {
        ref_decode(&r, &ref);
        struct fold_event *event = r.failed ? NULL : fold_find(fold, ref.ref);
        if (event == NULL) break;
        if (ref.count > 0)
            event->thread = ref;
        else if (ref.seq > fold->head)
            continue;
        else if (ref.kind == EVENT_EDIT)
            event->edit = ref.seq;
        else if (ref.kind == EVENT_PIN)
            event->pin = ref.seq;
        else if (ref.kind == EVENT_REACT)
            reaction_add(fold, event, ref.seq);
    }
    for (unsigned i = 0; i < fold->count && more; i++)
        if (fold->events[i].record.seq >= ref.ref) fold->events[i].known = false;
    for (unsigned i = 0; i < fold->count; i++) {
        struct fold_event *event = &fold->events[i];
        if (event->reactions_count < REACTIONS_MANY) continue;
        struct reactions_of of = reactions_of(fold, event, chat);
        event->counted = reactions_find(known, &of);
    }
}

static int seq_order(const void *a, const void *b)
{
    seq_t x = get_u64(a), y = get_u64(b);
    return x < y ? -1 : x > y;
}

/* Its reactions that are to be read. */
static unsigned unread_of(const struct fold_event *event)
{
    return event->counted == NULL ? event->reactions_count : 0;
}

/* Those of an event: at most ERASE_DEPENDENTS_MAX. */
static unsigned picks_of(const struct fold_event *event)
{
    return unread_of(event) + (event->edit != 0 ? 1 : 0) + (event->pin != 0 ? 1 : 0);
}

struct slice fold_picks(struct fold *fold)
{
    struct buf *picks = &fold->seqs;
    unsigned left = FOLD_RECORDS_MAX;
    picks->len = 0;
    for (unsigned i = 0; i < fold->count; i++) {
        struct fold_event *event = event_at(fold, i);
        unsigned count = picks_of(event);
        if (count > left) event->known = false;
        if (!event->known && i > 0) break; /* Nothing behind it will be told. */
        left -= count < left ? count : left;
        if (event->edit != 0) buf_u64(picks, event->edit);
        if (event->pin != 0) buf_u64(picks, event->pin);
        for (unsigned k = 0; k < unread_of(event); k++)
            buf_u64(picks, fold->reactions[event->reactions_at + k]);
    }
    if (picks->len > 0) qsort(picks->data, picks->len / sizeof(seq_t), sizeof(seq_t), seq_order);
    return buf_bytes(picks);
}

static bool reads_above(const struct fold *fold, const struct fold_event *event, seq_t seq)
{
    const seq_t *reactions = fold->reactions + event->reactions_at;
    unsigned count = unread_of(event);
    return event->edit > seq || event->pin > seq || (count > 0 && reactions[count - 1] > seq);
}

static int record_order(const void *a, const void *b)
{
    const struct record_view *x = a, *y = b;
    return x->seq < y->seq ? -1 : x->seq > y->seq;
}

/* NULL: it was not read. */
static const struct record_view *record_find(const struct fold *fold, seq_t seq)
{
    struct record_view key = {.seq = seq};
    if (seq == 0 || fold->records_count == 0) return NULL;
    return bsearch(&key, fold->records, fold->records_count, sizeof(key), record_order);
}

/* What the reactions to an event come to, as far as they were read; remembered when all were. */
static void reactions_add_up(const struct fold *fold, struct fold_event *event,
                             struct reactions_known *known, struct slice chat)
{
    unsigned count = event->reactions_count, read = 0;
    const struct record_view **records = mem_alloc(count * sizeof(const struct record_view *));
    for (unsigned i = 0; i < count; i++) {
        const seq_t seq = fold->reactions[event->reactions_at + i];
        const struct record_view *record = record_find(fold, seq);
        if (record != NULL) records[read++] = record;
    }
    event->counted = reactions_count(records, read);
    free(records);
    if (count < REACTIONS_MANY || read < count) return;
    struct reactions_of of = reactions_of(fold, event, chat);
    reactions_keep(known, &of, event->counted);
}

void fold_records(struct fold *fold, struct slice rows, uint32_t rows_count, bool more,
                  struct reactions_known *known, struct slice chat)
{
    fold->records = mem_alloc((rows_count + 1) * sizeof(fold->records[0]));
    while (fold->records_count < rows_count &&
           next_record(&rows, &fold->records[fold->records_count]))
        fold->records_count++;
    seq_t last = fold->records_count == 0 ? 0 : fold->records[fold->records_count - 1].seq;
    for (unsigned i = 0; i < fold->count && more; i++)
        if (reads_above(fold, &fold->events[i], last)) fold->events[i].known = false;
    for (unsigned i = 0; i < fold->count; i++)
        if (unread_of(&fold->events[i]) > 0) reactions_add_up(fold, &fold->events[i], known, chat);
}

/* ---- writing ---- */

/* Deleted when it was read, or since: then its edits are gone, too. A reaction or pin that is gone
 * says nothing about the message: those can be deleted by themselves. */
static bool event_deleted(const struct fold *fold, const struct fold_event *event)
{
    const struct record_view *record = record_find(fold, event->edit);
    return (event->record.flags & RECORD_ERASED) != 0 ||
           (record != NULL && (record->flags & RECORD_ERASED) != 0);
}

/* All but the closing brace of the event is there. */
static void about_write(const struct fold *fold, const struct fold_event *event, bool deleted,
                        struct slice user, struct buf *out)
{
    const struct record_view *edit = record_find(fold, event->edit);
    const struct record_view *pin = record_find(fold, event->pin);
    if (deleted) {
        out_key_bool(out, "x", true);
    } else {
        if (edit != NULL) edit_write(out, edit);
        if (event->counted != NULL && reactions_any(event->counted)) {
            out_key(out, "r");
            reactions_write(event->counted, user, out);
        }
        if (pin != NULL && (pin->flags & RECORD_ERASED) == 0 && reaction_on(event_body(pin)))
            out_key_bool(out, "pin", true);
        if (!event->known) out_key_bool(out, "part", true);
    }
    if (event->thread.count == 0) return;
    out_key(out, "t");
    out_array(out);
    out_uint(out, event->thread.count);
    out_uint(out, (uint64_t)event->thread.time_ms);
    out_uint(out, event->thread.seq);
    out_array_end(out);
}

/* out is empty. */
static void event_tell(const struct fold *fold, const struct fold_event *event, struct slice chat,
                       struct slice user, bool folded, struct buf *out)
{
    struct record_view record = event->record;
    bool deleted = event_deleted(fold, event);
    bool own = slice_equal(event_user(&record), user);
    if (deleted) record.flags |= RECORD_ERASED;
    if (!event_write(out, chat, &record, own) || !folded) return;
    if (record.kind != EVENT_MSG && !deleted) return;
    out->len--;
    about_write(fold, event, deleted, user, out);
    out_object_end(out);
    if (event->edit != 0) edited_origin_rename(out, 0);
}

struct fold_told fold_write(const struct fold *fold, struct slice chat, struct slice user,
                            bool folded, struct buf *out)
{
    struct buf *texts = mem_zero((fold->count + 1) * sizeof(*texts));
    struct fold_told told = {0};
    size_t bytes = 0;
    for (; told.count < fold->count; told.count++) {
        const struct fold_event *event = event_at(fold, told.count);
        if (told.count > 0 && !event->known) break;
        event_tell(fold, event, chat, user, folded, &texts[told.count]);
        bytes += texts[told.count].len;
        if (told.count > 0 && bytes > FOLD_TEXT_BYTES) break;
    }
    for (unsigned i = 0; i < told.count; i++) {
        unsigned at = fold->back ? told.count - 1 - i : i;
        told.last = event_at(fold, at)->record.seq;
        if (i == 0) told.first = told.last;
        if (texts[at].len > 0) out_raw(out, buf_bytes(&texts[at]));
    }
    for (unsigned i = 0; i < fold->count; i++)
        buf_free(&texts[i]);
    free(texts);
    return told;
}
