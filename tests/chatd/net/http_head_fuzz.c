/* tests/chatd/net/http_head_fuzz.c -- any bytes as the head of a request: no crash, its end is the
 * same however it is cut, and what is read lies within the text. */
#include "chatd/net/http_head.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void check_inside(struct slice text, struct slice part)
{
    const char *from = text.data, *at = part.data;
    if (at == NULL) return;
    CHECK(at >= from && at + part.len <= from + text.len);
}

static void judge(struct slice text)
{
    struct http_head head;
    const char *why = NULL;
    int status = http_head_read(text, &head, &why);
    CHECK(status == 0 || (status >= 400 && status <= 505 && why != NULL));
    if (status != 0) return;
    CHECK(memchr(head.path, '\0', sizeof(head.path)) != NULL);
    CHECK(head.http_1_0 || head.host.data != NULL);
    CHECK(head.fields_count <= HTTP_FIELDS_MAX);
    check_inside(text, head.host);
    for (size_t i = 0; i < head.fields_count; i++) {
        CHECK(head.fields[i].name < HTTP_NAMES);
        check_inside(text, head.fields[i].value);
    }
    (void)http_head_lists(&head, HTTP_UPGRADE, "websocket");
    (void)http_head_offers_deflate(&head);
    (void)http_head_accepts(&head, "gzip");
}

/* The first byte says where the text is cut. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    if (bytes < 2) return 0;
    struct slice text = {data + 1, bytes - 1};
    size_t cut = data[0] < text.len ? data[0] : text.len;
    size_t end = http_head_end(text, 0);
    size_t early = http_head_end((struct slice){text.data, cut}, 0);
    CHECK(early == 0 || early == end);
    if (early == 0) CHECK(http_head_end(text, cut) == end);
    (void)http_head_stranger(text);
    judge(text);
    if (end > 0) judge((struct slice){text.data, end});
    return 0;
}
