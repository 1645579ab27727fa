/* chatd/previews/op_link.c -- link.get: what a page says of itself, and its picture, for a preview.
 *
 *     page --redirects--> page_read --it names one--> picture --redirects--> answer
 *
 * Each request is one of chatd/net/outgoing.h, and judged by it. Whatever fails gives an answer
 * without that part, and no reason: nobody learns by it what answers where. The picture is passed
 * on as it came. Tests: preview_test. */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/net/url.h"
#include "chatd/previews/page.h"
#include "chatd/proto/base64.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/worker.h"
#include "log/base/bytes.h"

enum {
    LINKS_MAX = 32, /* Of a worker at a time. */
    LINK_MS = 8000, /* For all of it: clients wait 10 s. */
    REQUESTS_MAX = 8,
    PAGE_BYTES = 1024 * 1024, /* Some have their tags behind 600 KB of scripts. */
    IMAGE_BYTES = 512 * 1024, /* In base64 it fits into a frame. */
};

struct linking {
    struct call call;
    struct budget_waiter place;
    struct outgoing_request request;
    struct buf url, moved; /* With an end mark. */
    uint64_t until_ms;
    unsigned requests_count;
    bool read; /* The page is: what is asked for now is its picture. */
    struct page page;
};

/* By its first bytes; NULL: none that browsers show without running anything. */
static const char *image_type(struct slice bytes)
{
    static const struct {
        const char *type, *mark;
        size_t at;
    } KINDS[] = {{"png", "\x89PNG", 0},
                 {"jpeg", "\xFF\xD8\xFF", 0},
                 {"gif", "GIF8", 0},
                 {"webp", "WEBP", 8},
                 {"avif", "ftypavif", 4}};
    for (size_t i = 0; i < ARRAY_COUNT(KINDS); i++) {
        size_t len = strlen(KINDS[i].mark);
        if (bytes.len >= KINDS[i].at + len &&
            memcmp((const char *)bytes.data + KINDS[i].at, KINDS[i].mark, len) == 0)
            return KINDS[i].type;
    }
    return NULL;
}

static void image_write(struct slice bytes, struct buf *ok)
{
    const char *type = bytes.len < IMAGE_BYTES ? image_type(bytes) : NULL;
    if (type == NULL) return;
    struct buf url = {0};
    buf_printf(&url, "data:image/%s;base64,", type);
    base64_encode(BASE64, bytes, &url);
    out_key_string(ok, "image", buf_bytes(&url));
    buf_free(&url);
}

static void linking_end(struct linking *linking, struct slice image)
{
    static const char *const NAMES[] = {
        [PAGE_TITLE] = "title", [PAGE_TEXT] = "text", [PAGE_SITE] = "site"};
    struct buf ok = {0};
    out_object(&ok);
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++)
        if (linking->page.fields[i].len > 0)
            out_key_string(&ok, NAMES[i], buf_bytes(&linking->page.fields[i]));
    image_write(image, &ok);
    out_object_end(&ok);
    linking->call.worker->jobs.links--;
    call_ok(&linking->call, &ok);
    budget_leave(&linking->place);
    page_free(&linking->page);
    buf_free(&linking->request.answer);
    buf_free(&linking->url);
    buf_free(&linking->moved);
    free(linking);
}

static void answered(struct outgoing_request *request);

/* Ask for what stands at to, as seen from the address before. */
static void go(struct linking *linking, struct slice to)
{
    static const char *const HEADERS[] = {
        "Accept: text/html, image/*",
        "User-Agent: Mozilla/5.0 (compatible; Parley link preview bot)", NULL};
    struct worker *worker = linking->call.worker;
    uint64_t now_ms = env_now_ms(worker->env);
    bool known = url_follow(&linking->url, to);
    buf_free(&linking->request.answer);
    linking->moved.len = 0;
    linking->request =
        (struct outgoing_request){.reach = &worker->front->config->reach,
                                  .url = (const char *)linking->url.data,
                                  .headers = HEADERS,
                                  .limit_ms = (uint32_t)(linking->until_ms - now_ms),
                                  .bytes_max = linking->read ? IMAGE_BYTES : PAGE_BYTES,
                                  .moved = &linking->moved,
                                  .done = answered};
    if (!known || now_ms >= linking->until_ms || linking->requests_count++ == REQUESTS_MAX ||
        outgoing_ask(worker->jobs.outgoing, &linking->request) != 0)
        linking_end(linking, slice_str(""));
}

/* The public internet is asked by https alone: most who are linked by http have both. */
static void go_encrypted(struct linking *linking)
{
    linking->moved.len = 0;
    buf_put(&linking->moved, "https", 5);
    buf_put(&linking->moved, linking->url.data + 4, strlen((const char *)linking->url.data + 4));
    go(linking, buf_bytes(&linking->moved));
}

static void answered(struct outgoing_request *request)
{
    struct linking *linking = CONTAINER_OF(request, struct linking, request);
    const struct buf *fields = linking->page.fields;
    budget_charge(linking->place.budget, request->answer.len * WORK_INPUT_NS);
    bool html = request->type[0] == '\0' || strcasestr(request->type, "html") != NULL;
    if (request->status / 100 == 3 && linking->moved.len > 0) {
        go(linking, slice_str((const char *)linking->moved.data));
    } else if (request->status < 0 && starts_with(request->url, "http:")) {
        go_encrypted(linking);
    } else if (request->status != 200 || (!linking->read && !html)) {
        linking_end(linking, slice_str(""));
    } else if (linking->read) {
        linking_end(linking, buf_bytes(&request->answer));
    } else {
        page_read(buf_bytes(&request->answer), request->type, &linking->page);
        linking->read = true;
        go(linking, buf_bytes(&fields[PAGE_IMAGE]));
    }
}

/* The time that it waited counts: a preview that is late is empty. */
static void placed(struct budget_waiter *place)
{
    struct linking *linking = CONTAINER_OF(place, struct linking, place);
    linking->call.worker->jobs.links++;
    go(linking, buf_bytes(&linking->moved));
}

static void op_link_get(struct session *session, struct op *op, struct args *args)
{
    struct worker *worker = session->worker;
    struct slice url = arg_string(args, "url", ARG_REQUIRED, LINK_BYTES_MAX);
    struct fault fault = args->fault;
    bool failed = args_failed(args);
    if (!failed && worker->front->config->no_previews)
        failed = fault_set(&fault, FAULT_OP, "this server makes no previews of links") != 0;
    if (!failed && worker->jobs.links >= LINKS_MAX) {
        fault = fault_from_err(ERR_BUSY);
        failed = true;
    }
    if (failed || !rate_link(session, &fault)) {
        session_refuse(session, op->id, &fault, (struct slice){NULL, 0});
        return;
    }
    struct linking *linking = mem_zero(sizeof(*linking));
    call_begin(&linking->call, session, op->id);
    linking->until_ms = env_now_ms(worker->env) + LINK_MS;
    buf_put(&linking->moved, url.data, url.len);
    budget_wait(session->budget, POOL_OUTGOING, &linking->place, placed);
}

const struct op_row LINK_OPS[] = {
    {.name = "link.get",
     .start = op_link_get,
     .does =
         "Tells what a web page says of itself, for a preview: see Files. The answer is empty when "
         "the page says nothing, or cannot be had within 8 s. A user may ask 30 times a minute.",
     .fields = FIELDS(REQUIRED("url", STRING, "its address", .max = LINK_BYTES_MAX)),
     .answers =
         FIELDS(MAYBE("title", "string", "its title"), MAYBE("text", "string", "what it is about"),
                MAYBE("site", "string", "what its site is called"),
                MAYBE("image", "string", "its picture, of up to 512 KiB, as a `data:` address")),
     .example = "{\"url\":\"https://example.org/ferry\"}",
     .answer = "{\"title\":\"Ferry times\",\"text\":\"Every "
               "hour.\",\"site\":\"Harbour\",\"image\":\"data:image/png;base64,iVBO...\"}"},
    {0},
};
