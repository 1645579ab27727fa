/* raft/serve/serve_cut.c -- a node's side of a cut (raft/wire/cut.h).
 *
 * A HOLD is answered at once. A PIN stays open until each of its partitions has confirmed its
 * leadership. It fails with ERR_NOT_LEADER if a leader has changed since the HOLD, and with
 * ERR_TIMEOUT if a log has grown. The client then starts over. */
#include <stdlib.h>

#include "log/base/mutant.h"
#include "raft/serve/serve_impl.h"
#include "raft/wire/cut.h"

struct pin_request {
    struct request base;
    unsigned pending_count;
    int err;
    struct pin_confirm {
        struct part_confirm confirm;
        struct pin_request *request;
    } confirms[];
};

static const struct slice no_text = {NULL, 0};

static void hold_answer(struct serve_conn *c, uint64_t id, struct cut_message *m)
{
    struct buf text = {0};
    m->count = 0;
    for (unsigned i = 0; i < c->serve->map.parts_count; i++) {
        struct part *part = c->serve->parts[i];
        if (part == NULL || !part_leads(part)) continue;
        if (m->hold_ms > 0) part_hold(part, m->hold_ms);
        m->rows[m->count++] = (struct cut_row){
            .part = (part_t)i, .term = part_term(part), .index = part_last_index(part)};
    }
    cut_message_encode(m, &text);
    serve_answer_text(c, id, 0, buf_bytes(&text));
    buf_free(&text);
}

static int logs_check(const struct serve *serve, const struct cut_message *m)
{
    for (const struct cut_row *row = m->rows; row < m->rows + m->count; row++) {
        const struct part *part = serve->parts[row->part];
        if (part == NULL || !part_leads(part) || part_term(part) != row->term)
            return ERR_NOT_LEADER;
        if (part_last_index(part) != row->index && !MUTANT(cut_unchecked)) return ERR_TIMEOUT;
    }
    return 0;
}

static void pin_release(struct request *base)
{
    free(CONTAINER_OF(base, struct pin_request, base));
}

static void pin_confirmed(struct part_confirm *confirm, int err)
{
    struct pin_request *request = CONTAINER_OF(confirm, struct pin_confirm, confirm)->request;
    if (err != 0) request->err = err;
    if (--request->pending_count > 0) return;
    if (request_unlink(&request->base))
        serve_answer_text(request->base.conn, request->base.id, request->err, no_text);
    pin_release(&request->base);
}

static void pin_answer(struct serve_conn *c, uint64_t id, struct cut_message *m)
{
    const struct serve *serve = c->serve;
    for (unsigned i = 0; i < serve->map.parts_count; i++)
        if (serve->parts[i] != NULL) part_resume(serve->parts[i]);
    int err = requests_full(c) ? ERR_BUSY : logs_check(serve, m);
    if (err == 0) err = serve->config.pin(serve->config.arg, install_program(c->client), m);
    if (err != 0 || m->count == 0 || MUTANT(cut_unconfirmed)) {
        serve_answer_text(c, id, err, no_text);
        return;
    }
    struct pin_request *request =
        mem_zero(sizeof(*request) + m->count * sizeof(request->confirms[0]));
    request_link(&request->base, c, id, NULL, pin_release);
    request->pending_count = m->count;
    for (unsigned i = 0; i < m->count; i++) {
        request->confirms[i] = (struct pin_confirm){{.done = pin_confirmed}, request};
        part_confirm(serve->parts[m->rows[i].part], &request->confirms[i].confirm);
    }
}

int serve_take_cut(struct serve_conn *c, struct slice body)
{
    struct wire_ask ask;
    struct cut_message m;
    int err = wire_ask_decode(body, &ask);
    if (err == 0) err = cut_message_decode(ask.text, c->serve->map.parts_count, &m);
    if (err != 0) return serve_refuse(c, err, "invalid request for a cut");
    if (!rights_allow(c->role, WIRE_CUT, no_text))
        serve_answer_text(c, ask.id, ERR_ROLE, no_text);
    else if (m.step == CUT_HOLD)
        hold_answer(c, ask.id, &m);
    else
        pin_answer(c, ask.id, &m);
    return 0;
}
