/* chatd/notify/notice.c -- see notice.h. */
#include "chatd/notify/notice.h"

#include <stdlib.h>

#include "log/base/bytes.h"

uint64_t notice_ttl_s(const struct notice *notice)
{
    if (!news_is_urgent(notice->news)) return NOTICE_TTL_S;
    return news_ring_left_ms(notice->news, notice->now_ms) / 1000;
}

void notice_url(struct notice_request *request, const struct slice parts[])
{
    for (; parts->len > 0; parts++)
        buf_put(&request->url, parts->data, parts->len);
    buf_u8(&request->url, 0);
}

void notice_header(struct notice_request *request, const char *start, struct slice value)
{
    struct buf line = {0};
    unsigned count = 0;
    while (request->headers[count] != NULL)
        count++;
    CHECK(count < NOTICE_HEADERS_MAX);
    buf_str(&line, start);
    buf_put(&line, value.data, value.len);
    request->headers[count] = mem_string(buf_bytes(&line));
    buf_free(&line);
}

void notice_request_free(struct notice_request *request)
{
    for (unsigned i = 0; request->headers[i] != NULL; i++)
        free(request->headers[i]);
    buf_free(&request->url);
    buf_free(&request->body);
    *request = (struct notice_request){0};
}

enum notification_result notice_classify(int status)
{
    if (status == -1) return NOTICE_UNREACHABLE;
    if (status >= 200 && status < 300) return NOTICE_SENT;
    if (status == 401 || status == 403) return NOTICE_CREDENTIALS;
    if (status == 429) return NOTICE_RATE;
    return status >= 500 ? NOTICE_SERVER : NOTICE_REQUEST;
}
