/* chatd/bots/relay_target.c -- the stored form of an outgoing webhook; see relay.h. */
#include "chatd/bots/relay.h"

#include "chatd/bots/signature.h"
#include "chatd/proto/ids.h"

void relay_encode(const struct relay_target *to, struct buf *out)
{
    buf_slice(out, to->chat);
    buf_slice(out, to->url);
    buf_slice(out, to->secret);
    buf_varint(out, to->from);
    if (is_slack_key(to->secret)) buf_slice(out, to->bot);
}

int relay_decode(struct slice value, struct relay_target *out)
{
    struct reader r = reader_of(value);
    struct relay_target to = {.chat = read_slice(&r, CHAT_BYTES_MAX)};
    to.url = read_slice(&r, RELAY_URL_BYTES_MAX);
    to.secret = read_slice(&r, SLACK_KEY_BYTES);
    to.from = read_varint(&r);
    if (is_slack_key(to.secret)) to.bot = read_slice(&r, ID_BYTES_MAX);
    if (r.failed) return ERR_CORRUPT;
    *out = to;
    return 0;
}
