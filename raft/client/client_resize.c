/* raft/client/client_resize.c -- performs one step of adding or removing nodes, or of moving
 * replicas; see resize.h.
 *
 * Each call polls the status of all nodes in parallel. resize.c then decides whether to update the
 * cluster map, send the map to a new node, or wait. An update is conditional on the map's version.
 * Each call starts from the cluster's current state, so it recovers from a version conflict, a lost
 * message or a crash. */
#include <stdio.h>
#include <stdlib.h>

#include "raft/client/client_impl.h"
#include "raft/client/resize_impl.h"

struct resizing {
    struct client *client;
    struct client_resize *req;
    struct status_request {
        struct client_status status;
        struct resizing *resizing;
        json_t *response; /* The node's status response (owned), or NULL. */
    } asked[STATUS_POLL_MAX];
    unsigned pending_count;
    uint64_t version; /* The map version when the poll began. */
    struct status_poll polled;
    struct resize_step step;
    struct client_form form;
    struct client_txn txn;
};

static void end(struct resizing *r, int err)
{
    for (unsigned i = 0; i < r->polled.count; i++)
        json_decref(r->asked[i].response);
    r->req->done(r->req, err, r->step.why);
    free(r);
}

static struct client_node *node_at(struct client *client, const struct env_address *address)
{
    struct client_node *found = client_node_at(client, address);
    return found != NULL ? found : client_node_create(client, address);
}

/* ---- performing the chosen step ---- */

static void form_done(struct client_form *form, int err, struct slice text)
{
    struct resizing *r = CONTAINER_OF(form, struct resizing, form);
    if (text.len == 0) text = slice_str(err_text(err));
    if (err != 0)
        snprintf(r->step.why, sizeof(r->step.why), "node %u did not accept the cluster map: %.*s",
                 (unsigned)r->req->numbers[r->step.to], (int)text.len, (const char *)text.data);
    /* Report any failure as ERR_BUSY, so that the caller retries. The node may just have
     * restarted. */
    end(r, err == 0 ? 0 : ERR_BUSY);
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct resizing *r = CONTAINER_OF(txn, struct resizing, txn);
    (void)after_ms;
    if (err != 0) {
        snprintf(r->step.why, sizeof(r->step.why), "cannot update the cluster map: %s",
                 err_text(err));
    } else if (outcome->status != 0) {
        snprintf(r->step.why, sizeof(r->step.why), "the cluster map is being changed");
        err = ERR_BUSY;
    }
    if (err == 0) r->req->begun = true;
    end(r, err);
}

static void step_take(struct resizing *r)
{
    struct buf text = {0};
    uint32_t deadline_ms = r->req->deadline_ms;
    if (r->step.act == RESIZE_PUT_MAP) r->polled.map.version++;
    identity_put_map(&r->polled.map, &text);
    if (r->step.act == RESIZE_PUT_MAP) {
        r->txn = (struct client_txn){.deadline_ms = deadline_ms, .done = txn_done};
        client_map_put(r->client, buf_bytes(&text), r->polled.map.version, &r->txn);
    } else {
        r->form = (struct client_form){.done = form_done};
        client_ask(r->client, WIRE_FORM, node_at(r->client, &r->req->at[r->step.to]),
                   buf_bytes(&text), deadline_ms, &r->form, &r->form.impl);
    }
    buf_free(&text);
}

/* ---- the status poll ---- */

static void poll_done(struct resizing *r)
{
    int err = status_poll_read_map(&r->polled, client_cluster(r->client), r->step.why);
    if (r->client->closing) err = ERR_CANCELED;
    if (err == 0 && r->polled.map.version != r->version) {
        snprintf(r->step.why, sizeof(r->step.why), "the cluster map is being changed");
        err = ERR_BUSY;
    }
    r->req->now_ms = env_wall_ms(r->client->env);
    if (err == 0) err = resize_decide(&r->polled, r->req, &r->step);
    if (err != 0 || r->req->dry || r->step.act == RESIZE_WAIT)
        end(r, err);
    else
        step_take(r);
}

static void status_done(struct client_status *status, int err, struct slice text)
{
    struct status_request *asked = CONTAINER_OF(status, struct status_request, status);
    struct resizing *r = asked->resizing;
    if (err == 0) asked->response = json_loadb(text.data, text.len, 0, NULL);
    r->polled.response[asked - r->asked] = asked->response;
    r->polled.errs[asked - r->asked] = err;
    if (--r->pending_count == 0) poll_done(r);
}

static void node_ask(struct resizing *r, const struct env_address *address)
{
    CHECK(r->polled.count < STATUS_POLL_MAX);
    struct status_request *asked = &r->asked[r->polled.count++];
    *asked = (struct status_request){.status = {.done = status_done}, .resizing = r};
    r->pending_count++;
    client_ask(r->client, WIRE_STATUS, node_at(r->client, address), (struct slice){NULL, 0},
               r->req->deadline_ms, &asked->status, &asked->status.impl);
}

void client_resize(struct client *client, struct client_resize *req)
{
    CHECK(client->mapped);
    struct resizing *r = mem_zero(sizeof(*r));
    r->client = client;
    r->req = req;
    r->version = client->map.version;
    for (unsigned i = 0; i < req->count && req->kind == RESIZE_ADD; i++)
        node_ask(r, &req->at[i]);
    for (unsigned i = 0; i < client->map.nodes_count; i++)
        node_ask(r, &client->map.nodes[i].address);
}
