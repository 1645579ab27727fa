/* chatd/streams/tenant.c -- see tenant.h. */
#include "chatd/streams/tenant.h"

#include <stdlib.h>

/* Less than HELLO_MS, so that the client gets an error before its `hello` times out. */
enum { REGISTRY_DEADLINE_MS = 6000 };

/* ---- creation and reference counting ---- */

static struct tenant *tenant_open(struct worker *worker, const struct namespace *namespace)
{
    struct tenant *tenant;
    HASH_FIND_STR(worker->signins.tenants, namespace->name, tenant);
    if (tenant != NULL) return tenant_retain(tenant);
    tenant = mem_alloc(sizeof(*tenant));
    *tenant = (struct tenant){.worker = worker, .refs = 1, .namespace = *namespace};
    tenant->name = slice_str(tenant->namespace.name);
    tenant->budget = budget_open(worker, KEY(APP_STREAM, tenant->name));
    HASH_ADD_KEYPTR(hh, worker->signins.tenants, tenant->name.data, tenant->name.len, tenant);
    return tenant;
}

struct tenant *tenant_retain(struct tenant *tenant)
{
    tenant->refs++;
    return tenant;
}

void tenant_release(void *arg)
{
    struct tenant *tenant = arg;
    if (--tenant->refs > 0) return;
    CHECK(tenant->tail == NULL);
    struct tenant_stream *stream = tenant->streams.by_name, *next;
    HASH_CLEAR(hh, tenant->streams.by_name);
    for (; stream != NULL; stream = next) {
        next = stream->hh.next;
        free(stream);
    }
    buf_free(&tenant->streams.sweep_cursor);
    buf_free(&tenant->streams.sweep_all_cursor);
    budget_release(tenant->budget);
    HASH_DEL(tenant->worker->signins.tenants, tenant);
    free(tenant);
}

/* ---- watching the namespace registry for changes ---- */

/* Close the sessions that use one of `slots`, a bitmask of the namespace's token slots. */
static void close_sessions(struct tenant *tenant, uint64_t slots, enum close_code code,
                           const char *why)
{
    for (struct session *s = tenant->worker->sessions; s != NULL; s = s->next)
        if (s->who.tenant == tenant && (slots >> s->who.tenant_token & 1))
            conn_close(s->conn, code, why);
}

static void update(struct tenant *tenant, const struct namespace *now)
{
    uint64_t revoked = 0;
    for (size_t slot = 0; slot < ARRAY_COUNT(now->tokens); slot++) {
        const char *hash = tenant->namespace.tokens[slot].hash;
        if (hash[0] != '\0' && namespace_find_token(now, hash) == NULL) revoked |= 1u << slot;
    }
    if (revoked != 0) close_sessions(tenant, revoked, CLOSE_TOKEN, WHY_NAMESPACE_TOKEN);
    tenant->namespace = *now;
    budget_exempt(tenant->budget, now->unthrottled);
}

static void registry_changed(void *arg, const struct item_view *item)
{
    struct tenant *tenant = arg;
    struct namespace now = tenant->namespace;
    if (item->version <= tenant->read_version || !namespace_apply(&now, item)) return;
    if (item->version > tenant->seen_version) tenant->seen_version = item->version;
    update(tenant, &now);
}

static void stop_following(struct tenant *tenant)
{
    if (tenant->tail != NULL) client_tail_close(tenant->tail);
    tenant->tail = NULL;
}

static void registry_lost(void *tenant, int err)
{
    stop_following(tenant);
    close_sessions(tenant, UINT64_MAX, CLOSE_AWAY, err_text(err));
}

static void leave(struct tenant *tenant)
{
    if (--tenant->sessions_count == 0) stop_following(tenant);
    tenant_release(tenant);
}

/* Attach a session to its tenant. `read` is the namespace's entry in the registry, and `version` is
 * the registry's version. Update the tenant from `read`, unless the tenant has seen a later
 * version. */
static void join(struct session *session, const struct namespace *read, uint64_t version)
{
    static const struct tail_handlers HANDLERS = {.item = registry_changed, .ended = registry_lost};
    struct tenant *tenant = tenant_open(session->worker, read);
    if (version >= tenant->seen_version) {
        tenant->read_version = tenant->seen_version = version;
        update(tenant, read);
    }
    session->who.tenant = tenant;
    session->who.leave_tenant = leave;
    tenant->sessions_count++;
    if (tenant->tail != NULL) return;
    tenant->tail = client_tail_open(session->worker->client, slice_str(NAMESPACES_STREAM), TAIL_ALL,
                                    (struct tail_position){.version = tenant->read_version}, false,
                                    &HANDLERS, tenant);
}

/* ---- authenticating a `hello` request ---- */

struct login {
    struct call call;
    struct client_query request;
    struct namespace claimed;
    tenant_hello_cb done;
};

static bool admit(struct login *login, int err, struct fault *fault)
{
    struct session *session = login->call.session;
    struct namespace read = login->claimed;
    struct slice rows = buf_bytes(&login->request.query.rows);
    (void)fault_set(fault, FAULT_AUTH, WHY_NAMESPACE_TOKEN);
    if (err != 0 && err != ERR_NO_STREAM) *fault = fault_from_err(ERR_NO_LEADER);
    if (err != 0) return false;
    read.tokens[0].hash[0] = '\0';
    for (struct item_view item; next_item(&rows, &item);)
        (void)namespace_apply(&read, &item);
    const struct namespace_token *token =
        namespace_find_token(&read, login->claimed.tokens[0].hash);
    if (token == NULL) return false;
    session->who.tenant_token = (uint64_t)(token - read.tokens);
    session->who.read_only = token->read_only;
    join(session, &read, login->request.query.head.version);
    if (namespace_find_token(&session->who.tenant->namespace, token->hash) == NULL) return false;
    if (!session_authenticate(session, session_user(session), fault)) return false;
    session->admitted = true;
    session_accept(session, INT64_MAX / 2);
    return true;
}

static void registry_read(struct client_query *request, int err)
{
    struct login *login = CONTAINER_OF(request, struct login, request);
    struct fault fault;
    if (login->call.session == NULL)
        call_end(&login->call);
    else
        login->done(&login->call, admit(login, err, &fault) ? NULL : &fault);
    buf_free(&request->query.rows);
    free(login);
}

void tenant_hello(struct session *session, struct op_id id, struct slice token, struct slice device,
                  tenant_hello_cb done)
{
    struct login *login = mem_zero(sizeof(*login));
    struct buf picks = {0};
    login->done = done;
    call_begin(&login->call, session, id);
    if (!namespace_parse_token(token, &login->claimed)) {
        registry_read(&login->request, ERR_NO_STREAM);
        return;
    }
    struct slice name = slice_str(login->claimed.name);
    /* The session has no user, so the namespace's path identifies it in logs, rate limits and
     * budgets. The path contains a slash, so it cannot equal a user id. */
    session_enter(session, KEY(APP_STREAM, name), device);
    login->request = (struct client_query){.query = namespace_query(name, &picks),
                                           .deadline_ms = REGISTRY_DEADLINE_MS,
                                           .done = registry_read};
    client_query(session->worker->client, &login->request);
    buf_free(&picks);
}
