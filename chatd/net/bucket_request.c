/* chatd/net/bucket_request.c -- see bucket_request.h. Calls bucket, outgoing and libxml2. */
#include "chatd/net/bucket_request.h"

#include <libxml/parser.h>
#include <stdio.h>
#include <stdlib.h>

#include "log/base/bytes.h"

enum {
    XML_BYTES_MAX = 1024 * 1024, /* 1,000 parts take a third of it. */
    LINK_S = 15 * 60,            /* Stores let clocks differ as much. */
    QUIET_MS = 60 * 1000,
};

void s3_prepare(void)
{
    xmlInitParser();
}

/* ---- answers ---- */

static const xmlNode *named(const xmlNode *node, const char *name)
{
    while (node != NULL &&
           (node->type != XML_ELEMENT_NODE || strcmp((const char *)node->name, name) != 0))
        node = node->next;
    return node;
}

/* Of the element `name` in node; empty: there is none. */
static const char *text_in(const xmlNode *node, const char *name)
{
    node = node == NULL ? NULL : named(node->children, name);
    node = node == NULL ? NULL : node->children;
    return node != NULL && node->type == XML_TEXT_NODE ? (const char *)node->content : "";
}

static const xmlNode *root_of(const struct s3_ask *ask)
{
    return ask->answer == NULL ? NULL : xmlDocGetRootElement(ask->answer);
}

bool s3_text(const struct s3_ask *ask, const char *name, struct buf *out)
{
    const char *text = text_in(root_of(ask), name);
    buf_str(out, text);
    return text[0] != '\0';
}

void s3_parts(const struct s3_ask *ask, s3_part_cb each, void *arg)
{
    const xmlNode *root = root_of(ask);
    const xmlNode *part = root == NULL ? NULL : named(root->children, "Part");
    for (; part != NULL; part = named(part->next, "Part"))
        each(arg, strtoull(text_in(part, "PartNumber"), NULL, 10),
             strtoull(text_in(part, "Size"), NULL, 10), slice_str(text_in(part, "ETag")));
}

void s3_objects(const struct s3_ask *ask, s3_object_cb each, void *arg)
{
    const xmlNode *root = root_of(ask);
    const xmlNode *object = root == NULL ? NULL : named(root->children, "Contents");
    for (; object != NULL; object = named(object->next, "Contents"))
        each(arg, text_in(object, "Key"), strtoull(text_in(object, "Size"), NULL, 10));
}

/* ---- requests ---- */

void s3_part_put(struct buf *out, uint64_t number, struct slice tag)
{
    buf_printf(out, "<Part><PartNumber>%llu</PartNumber><ETag>%.*s</ETag></Part>",
               (unsigned long long)number, (int)tag.len, (const char *)tag.data);
}

static void complain(struct s3 *s3, int status, const char *why, const char *more)
{
    s3->failures++;
    if (env_now_ms(s3->env) < s3->quiet_ms) return;
    s3->quiet_ms = env_now_ms(s3->env) + QUIET_MS;
    diag_warn(s3->diag, "files", "the S3 store fails status=%d reason=\"%.200s%s%.200s\"", status,
              why, more[0] != '\0' ? ": " : "", more);
}

bool s3_is_set(struct s3 *s3)
{
    if (s3->bucket->origin == NULL)
        complain(s3, 0, "files lie in a bucket, and s3 = URL is not set here", "");
    return s3->bucket->origin != NULL;
}

/* An upload that cannot be completed is answered with 200, too, and an Error in the body. */
static void answered(struct outgoing_request *request)
{
    struct s3_ask *ask = CONTAINER_OF(request, struct s3_ask, request);
    const int quietly = XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING;
    struct slice text = buf_bytes(&request->answer);
    while (text.len > 0 && *(const char *)text.data != '<') /* Blanks keep a connection alive. */
        text = slice_from(text, 1);
    if (text.len > 0) ask->answer = xmlReadMemory(text.data, (int)text.len, NULL, NULL, quietly);
    const xmlNode *error = named(root_of(ask), "Error");
    const char *code = text_in(error, "Code");
    int err = request->status / 100 == 2 && code[0] == '\0' ? 0 : ERR_IO;
    if (strcmp(code, "NoSuchKey") == 0 || strcmp(code, "NoSuchUpload") == 0) err = ERR_NOT_FOUND;
    if (err == ERR_IO)
        complain(ask->s3, request->status, request->status < 0 ? request->why : code,
                 text_in(error, "Message"));
    ask->done(ask, err);
}

void s3_ask(struct s3_ask *ask, struct s3 *s3, struct bucket_link link)
{
    struct outgoing_request *request = &ask->request;
    ask->s3 = s3;
    if (!s3_is_set(s3)) {
        ask->done(ask, ERR_IO);
        return;
    }
    link.from_ms = env_wall_ms(s3->env);
    link.life_s = LINK_S;
    bucket_link(s3->bucket, &link, &ask->url);
    ask->headers[0] = "Content-Type: application/octet-stream";
    ask->headers[1] = ask->range[0] != '\0' ? ask->range : NULL;
    if (link.body_bytes > 0 && bucket_guards(s3->bucket))
        ask->headers[1] = BUCKET_GUARD ": " BUCKET_GUARD_VALUE;
    request->reach = &REACH_ALL;
    request->url = (const char *)ask->url.data;
    request->method = link.method;
    request->headers = ask->headers;
    request->limit_ms = S3_ASK_MS;
    request->bytes_max = request->body.len > XML_BYTES_MAX ? request->body.len : XML_BYTES_MAX;
    request->done = answered;
    int err = outgoing_ask(s3->outgoing, request);
    if (err != 0) ask->done(ask, err);
}

void s3_ask_end(struct s3_ask *ask)
{
    xmlFreeDoc(ask->answer);
    buf_free(&ask->request.answer);
    buf_free(&ask->url);
    *ask = (struct s3_ask){.done = NULL};
}
