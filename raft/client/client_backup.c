/* raft/client/client_backup.c -- requests for backup and restore: get a partition's index, read its
 * rows from a node's disk, and load them into a new node.
 *
 * Rows are read with the protocol that nodes use to send each other snapshots
 * (raft/node/install.h). A request gets at most one response, and is retried if it gets none. */
#include <stdlib.h>

#include "raft/client/client_impl.h"
#include "raft/wire/links_msg.h"

/* ---- a partition's current index ---- */

struct point_request {
    struct client_changed changed;
    struct client_point *req;
};

static void point_done(struct client_changed *changed, int err)
{
    struct point_request *point_request = CONTAINER_OF(changed, struct point_request, changed);
    struct client_point *req = point_request->req;
    if (err == 0) req->index = changed->index;
    buf_free(&changed->streams);
    free(point_request);
    req->done(req, err);
}

/* Send a client_changed request, because its response includes the partition's current index. With
 * `since` set to INT64_MAX, the node scans no streams. */
void client_point(struct client *client, struct client_point *req)
{
    struct point_request *point_request = mem_zero(sizeof(*point_request));
    point_request->req = req;
    point_request->changed = (struct client_changed){
        .part = req->part, .since = INT64_MAX, .limit_count = 1, .done = point_done};
    req->impl = point_request;
    client_changed(client, &point_request->changed);
}

/* ---- rows ---- */

static int opened_take(struct client_rows *req, struct reader *r)
{
    uint64_t id = read_u64(r);
    index_t base = read_u64(r);
    uint64_t run_bytes = read_u64(r);
    if (r->failed || base != req->from || run_bytes == 0) return ERR_CORRUPT;
    req->id = id;
    req->run_bytes = run_bytes;
    req->offset = 0;
    buf_put(&req->answer, r->at, reader_left(r));
    return 0;
}

static int data_take(struct client_rows *req, struct reader *r)
{
    uint64_t id = read_u64(r);
    uint64_t offset = read_u64(r);
    size_t bytes = reader_left(r);
    if (r->failed || bytes == 0 || bytes > req->run_bytes - req->offset) return ERR_CORRUPT;
    /* This is a late response to an earlier request. */
    if (id != req->id || offset != req->offset) return ERR_TIMEOUT;
    buf_put(&req->answer, r->at, bytes);
    return 0;
}

void client_rows_told(struct client_rows *req, int err, struct slice text)
{
    struct reader r = reader_of(text);
    if (err == 0) {
        uint8_t kind = read_u8(&r);
        part_t part = read_u16(&r);
        if (r.failed) {
            err = ERR_CORRUPT;
        } else if (part != req->part) {
            err = ERR_TIMEOUT;
        } else if (kind == INSTALL_OPENED) {
            err = req->id == 0 ? opened_take(req, &r) : ERR_TIMEOUT;
        } else if (kind == INSTALL_DATA) {
            err = req->id != 0 ? data_take(req, &r) : ERR_TIMEOUT;
        } else {
            (void)read_u64(&r);
            err = (int)-read_u32(&r);
            if (!reader_done(&r) || err >= 0) err = ERR_CORRUPT;
        }
    }
    req->done(req, err);
}

static void rows_ask(struct client *client, struct client_rows *req, enum install_item kind,
                     uint64_t first, uint64_t second)
{
    struct buf text = {0};
    req->answer.len = 0;
    buf_u8(&text, (uint8_t)kind);
    buf_u16(&text, req->part);
    buf_u64(&text, first);
    buf_u64(&text, second);
    struct client_node *node = req->pinned ? client_node_by_number(client, (uint8_t)req->node)
                                           : client_node_listed(client, req->node);
    client_ask(client, WIRE_ROWS, node, buf_bytes(&text), req->deadline_ms, req, &req->impl);
    buf_free(&text);
}

void client_rows_open(struct client *client, struct client_rows *req)
{
    req->id = 0;
    rows_ask(client, req, req->pinned ? INSTALL_OPEN_PINNED : INSTALL_OPEN, req->from,
             req->at_least);
}

void client_rows_read(struct client *client, struct client_rows *req)
{
    CHECK(req->id != 0);
    rows_ask(client, req, INSTALL_READ, req->id, req->offset);
}

/* ---- restoring into a new node ---- */

void client_seed(struct client *client, struct client_seed *req)
{
    struct buf text = {0};
    seed_encode(&req->seed, &text);
    client_ask(client, WIRE_SEED, client_node_listed(client, req->node), buf_bytes(&text),
               req->deadline_ms, req, &req->impl);
    buf_free(&text);
}
