/* chatd/net/transport_csp.c -- see transport_csp.h.
 *
 * A page may run only this origin's scripts. A page that might hold end-to-end encryption keys can
 * connect only to the front-ends and the S3 bucket. Only the encryption library's web workers,
 * which have their own policy, may compile WebAssembly. The directives that do not depend on the
 * settings are in chatd/web/page.html, so that they also apply when another server hosts the
 * client. */
#include "chatd/net/transport_csp.h"

#include "chatd/net/http_impl.h"
#include "log/base/bytes.h"

/* The permissive policy from version 0.2. It is used for CSP_ANY_HOST. It also applies to older or
 * custom web clients, which lack the encryption library. */
static const char ANY_HOST[] =
    "default-src 'self'; connect-src 'self' ws: wss: http: https:; "
    "img-src 'self' http: https: data: blob:; media-src 'self' http: https: blob:";

static const char LIBRARY[] =
    "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; connect-src 'self'";

/* Append a space and the origin of `url`. CSP syntax cannot express some hosts, such as IPv6
 * addresses. For those, append only the scheme, which allows any host. */
static void put_source(const char *url, struct buf *out)
{
    static const char NAMED[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-:";
    const char *host = strstr(url, "://");
    CHECK(host != NULL);
    host += strlen("://");
    size_t len = strcspn(host, "/?#");
    bool named = len > 0 && strspn(host, NAMED) == len;
    const char *end = named ? host + len : host - strlen("//");
    buf_printf(out, " %.*s", (int)(end - url), url);
}

void transport_csp_allow(struct transport *t, const char *const *fronts, size_t fronts_count,
                         const char *bucket)
{
    struct buf *out = &t->csp;
    buf_free(out);
    buf_str(out, CSP_SELF "; connect-src 'self'");
    for (size_t i = 0; i < fronts_count; i++)
        put_source(fronts[i], out);
    if (bucket != NULL) put_source(bucket, out);
    /* Previews use `data:` URLs, and decrypted files use `blob:` URLs. */
    buf_str(out, "; img-src 'self' data: blob:");
    if (bucket != NULL) put_source(bucket, out);
    buf_str(out, "; media-src 'self' blob:");
    if (bucket != NULL) put_source(bucket, out);
}

void transport_csp_scope(struct transport *t, enum csp_scope scope)
{
    t->csp_scope = scope;
}

bool csp_choose(struct conn *conn, const struct webfile *file)
{
    struct slice *csp = &conn->http->csp;
    if (webroot_find(conn->t->files, "/encryption_sw.js") == NULL) {
        *csp = slice_str(ANY_HOST);
    } else if (slice_starts_nocase(slice_str(file->type), "text/html")) {
        *csp = conn->t->csp_scope == CSP_ANY_HOST ? slice_str(ANY_HOST) : buf_bytes(&conn->t->csp);
        if (conn->t->csp_scope == CSP_UNDECIDED) conn->http->cache = "no-store";
        return true;
    } else if (slice_starts_nocase(slice_str(file->path), "/encryption_")) {
        *csp = slice_str(LIBRARY);
    }
    return false;
}
