/* raft/serve/serve_rows.c -- serves a backup's requests for rows (WIRE_ROWS).
 *
 * The node reuses the messages of snapshot installation (raft/node/install.h), which have no
 * request ids. Each connection therefore keeps a list of its open requests. A data chunk is matched
 * to its request by partition, delta and offset. Any other response completes all open requests. */
#include "raft/serve/serve_impl.h"

#include "log/base/cost.h"

/* A pending request is stored as a key (u16 partition, u64 delta id, u64 offset), followed by the
 * u64 request id. */
enum { KEY_BYTES = 2 + 8 + 8, OPEN_BYTES = KEY_BYTES + 8 };

/* Return the offset of the open request with this key, or rows_open.len if there is none. */
static size_t open_find(const struct serve_conn *c, const void *key)
{
    size_t at = 0;
    while (at < c->rows_open.len && memcmp(c->rows_open.data + at, key, KEY_BYTES) != 0)
        at += OPEN_BYTES;
    return at;
}

static void open_remove(struct serve_conn *c, size_t at)
{
    struct buf *open = &c->rows_open;
    open->len -= OPEN_BYTES;
    memmove(open->data + at, open->data + at + OPEN_BYTES, open->len - at);
}

/* A repeated request supersedes the original, and opening another delta supersedes all requests. */
static void open_add(struct serve_conn *c, uint8_t kind, const void *key, uint64_t id)
{
    if (kind != INSTALL_READ) c->rows_open.len = 0;
    size_t at = open_find(c, key);
    if (at < c->rows_open.len)
        open_remove(c, at);
    else if (c->rows_open.len == (size_t)INSTALL_READS_MAX * OPEN_BYTES)
        open_remove(c, 0);
    buf_put(&c->rows_open, key, KEY_BYTES);
    buf_u64(&c->rows_open, id);
}

int serve_take_rows(struct serve_conn *c, struct slice body)
{
    const struct serve_config *config = &c->serve->config;
    struct wire_ask m;
    int err = wire_ask_decode(body, &m);
    if (err != 0) return serve_refuse(c, err, "invalid request for rows");
    if (!rights_allow(c->role, WIRE_ROWS, (struct slice){NULL, 0})) {
        serve_answer_text(c, m.id, ERR_ROLE, (struct slice){NULL, 0});
        return 0;
    }
    const uint8_t *text = m.text.data;
    if (m.text.len > KEY_BYTES) open_add(c, text[0], text + 1, m.id);
    err = config->rows(config->arg, install_program(c->client), m.text);
    return err == 0 ? 0 : serve_refuse(c, err, "invalid request for rows");
}

static void open_answer(struct serve_conn *c, size_t at, struct slice text)
{
    uint64_t id = get_u64(c->rows_open.data + at + KEY_BYTES);
    open_remove(c, at);
    serve_answer_text(c, id, 0, text);
}

void serve_rows(struct serve *serve, uint64_t whom, uint8_t kind, struct slice item)
{
    struct serve_conn *c = serve->conns;
    COST(serve->stats.connections_count);
    /* A client has two connections if its address for this node differs from the map's. */
    while (c != NULL &&
           (c->state != CONN_OPEN || c->rows_open.len == 0 || install_program(c->client) != whom))
        c = c->next;
    if (c == NULL) return;
    struct buf text = {0};
    buf_u8(&text, kind);
    buf_put(&text, item.data, item.len);
    if (kind == INSTALL_DATA) {
        CHECK(item.len > KEY_BYTES);
        size_t at = open_find(c, item.data);
        if (at < c->rows_open.len) open_answer(c, at, buf_bytes(&text));
    }
    while (kind != INSTALL_DATA && c->rows_open.len > 0 && c->state == CONN_OPEN)
        open_answer(c, 0, buf_bytes(&text));
    buf_free(&text);
}
