/* tests/chatd/lib/browser.c -- see browser.h. */
#include "tests/chatd/lib/browser.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

void browser_close(struct browser *b)
{
    json_decref(b->body);
}

void put_post(struct buf *out, const char *path, const char *fields, const char *body)
{
    char head[1024];
    int len = snprintf(head, sizeof(head),
                       "POST /v1/%s HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                       "User-Agent: test/1\r\n%s"
                       "Content-Length: %zu\r\n\r\n",
                       path, fields, strlen(body));
    cr_assert_lt(len, (int)sizeof(head));
    buf_put(out, head, (size_t)len);
    buf_put(out, body, strlen(body));
}

void browser_read(struct browser *b, struct buf *answer)
{
    static const char COOKIE[] = "\r\nset-cookie: parley=";
    buf_u8(answer, 0); /* Terminate the text for strcspn and strstr. */
    answer->len--;
    const char *text = memmem(answer->data, answer->len, "\r\n\r\n", 4);
    const char *cookie = memmem(answer->data, answer->len, COOKIE, strlen(COOKIE));
    cr_assert_not_null(text);
    b->cookie[0] = '\0';
    if (cookie != NULL) {
        cookie += strlen(COOKIE);
        snprintf(b->cookie, sizeof(b->cookie), "%.*s", (int)strcspn(cookie, ";"), cookie);
        cr_expect_not_null(strstr(cookie, "HttpOnly"));
        cr_expect_not_null(strstr(cookie, "SameSite=Lax"));
    }
    json_decref(b->body);
    b->body =
        json_loadb(text + 4, answer->len - (size_t)(text + 4 - (char *)answer->data), 0, NULL);
    buf_free(answer);
}

int post_with(struct browser *b, unsigned front, const char *path, const char *fields,
              const char *body)
{
    struct buf request = {0}, answer = {0};
    put_post(&request, path, fields, body);
    int status = http_exchange(cluster_front(b->cluster, front), buf_bytes(&request), &answer);
    browser_read(b, &answer);
    buf_free(&request);
    return status;
}

int post(struct browser *b, unsigned front, const char *path, const char *body)
{
    return post_with(b, front, path, "", body);
}

int post_as(struct browser *b, const char *cookie, unsigned front, const char *path,
            const char *body)
{
    char fields[512];
    snprintf(fields, sizeof(fields), "Cookie: parley=%s\r\nOrigin: http://127.0.0.1:%u\r\n", cookie,
             cluster_front(b->cluster, front));
    return post_with(b, front, path, fields, body);
}

const char *said(const struct browser *b, const char *key)
{
    const char *value = json_string_value(json_object_get(b->body, key));
    return value == NULL ? "" : value;
}

char *invite(const struct browser *b, const char *options)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(b->cluster, &out, "invite %s", options), 0, "%s", out);
    const char *code = strstr(out, "#join=");
    cr_assert_not_null(code, "%s", out);
    code += strlen("#join=");
    char *copy = mem_string((struct slice){code, strcspn(code, "\n")});
    free(out);
    return copy;
}

int join(struct browser *b, const char *code, const char *name, const char *more)
{
    char body[1024];
    snprintf(body, sizeof(body), "{\"code\":\"%s\",\"name\":\"%s\"%s}", code, name, more);
    return post(b, 1, "join", body);
}

int login(struct browser *b, unsigned front, const char *name, const char *password)
{
    char body[512];
    snprintf(body, sizeof(body), "{\"login\":\"%s\",\"password\":\"%s\"}", name, password);
    return post(b, front, "login", body);
}

int browser_connect(struct browser *b, struct talker *p, const char *cookie, unsigned front)
{
    char headers[512];
    snprintf(headers, sizeof(headers),
             "Sec-WebSocket-Protocol: parley.v1\r\nOrigin: http://127.0.0.1:%u\r\n"
             "Cookie: a=1; parley=%s; b=2\r\n",
             cluster_front(b->cluster, front), cookie);
    ws_connect(&p->ws, cluster_front(b->cluster, front));
    cr_assert_eq(ws_upgrade(&p->ws, "/ws", headers), 101);
    say(p, "{\"i\":1,\"hello\":{\"v\":[1,1],\"dev\":\"tab%u\"}}", front);
    json_t *tree = answer(p, 1);
    bool accepted = json_object_get(tree, "ok") != NULL;
    json_decref(tree);
    return accepted ? 0 : ws_close_code(&p->ws);
}
