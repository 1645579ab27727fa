/* admin/cold/check.c -- see check.h. */
#include "admin/cold/check.h"

#include "admin/cli/size_text.h"

static void print_loss(struct cold_check *check)
{
    struct cold_loss *loss = &check->loss;
    const char *state = loss->state == PIECE_MISSING ? "missing" : "damaged";
    if (loss->state == PIECE_INTACT) return;
    output_escaped(buf_bytes(&check->stream));
    output_result(
        json_pack("{s:o, s:o, s:o, s:s, s:s}", "chat", json_of_text(buf_bytes(&check->stream)),
                  "first", json_of_uint(loss->first), "last", json_of_uint(loss->last), "object",
                  loss->object, "problem", state),
        ": records %" PRIu64 " to %" PRIu64 " are lost: object %s is %s\n", loss->first, loss->last,
        loss->object, state);
    loss->state = PIECE_INTACT;
}

static void piece_done(void *arg, const struct piece_view *view, enum piece_state state)
{
    struct cold_check *check = arg;
    struct cold_loss loss = {.state = state, .first = view->first, .last = view->last};
    check->pieces++;
    check->records += piece_records(view);
    check->bytes += view->piece.bytes;
    output_progress("cold history: %s checked", SIZE_TEXT(check->bytes));
    if (state == PIECE_INTACT) return;
    bool same_stream = slice_equal(view->stream, buf_bytes(&check->stream));
    check->lost_records += piece_records(view);
    check->lost_streams += !same_stream;
    cold_name_text(&view->piece.object, loss.object);
    if (same_stream && check->loss.state == state && check->loss.last + 1 == loss.first &&
        strcmp(check->loss.object, loss.object) == 0) {
        check->loss.last = loss.last;
        return;
    }
    print_loss(check);
    buf_keep(&check->stream, view->stream);
    check->loss = loss;
}

void cold_check_init(struct cold_check *check, struct objects *objects)
{
    *check = (struct cold_check){.reader = {.objects = objects, .done = piece_done, .arg = check}};
}

int cold_check_add(void *arg, const struct piece_view *view)
{
    struct cold_check *check = arg;
    return piece_reader_add(&check->reader, view);
}

int cold_check_finish(struct cold_check *check, int err)
{
    if (err == 0) err = piece_reader_flush(&check->reader);
    print_loss(check);
    piece_reader_close(&check->reader);
    buf_free(&check->stream);
    return err;
}
