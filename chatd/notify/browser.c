/* chatd/notify/browser.c -- see browser.h. Calls webpush. */
#include "chatd/notify/browser.h"

#include "chatd/proto/out.h"

/* What stands before the path. */
static struct slice origin_of(const char *address)
{
    const char *host = strstr(address, "://") + 3;
    return (struct slice){address, (size_t)(host - address) + strcspn(host, "/?#")};
}

void browser_write(const struct vapid *vapid, const struct notice *notice,
                   struct notice_request *out)
{
    char ttl[NUMBER_BYTES_MAX];
    struct buf token = {0};
    notice_url(out, (struct slice[]){notice->to->address, {0}});
    vapid_authorize(vapid, origin_of((const char *)out->url.data), notice->to->site, notice->now_ms,
                    &token);
    notice_header(out, "Authorization: ", buf_bytes(&token));
    notice_header(out, "TTL: ", number_text(NOTICE_TTL_S, 10, ttl));
    notice_header(out, "Topic: ", slice_str(notice->topic));
    notice_header(out, "Content-Encoding: ", slice_str("aes128gcm"));
    notice_header(out, "Content-Type: ", slice_str("application/octet-stream"));
    webpush_encrypt(&notice->to->keys, buf_bytes(&notice->news->notice), &out->body);
    buf_free(&token);
}

enum notice_end browser_end(int status)
{
    return status == 404 || status == 410 ? NOTICE_GONE : notice_end_of(status);
}
