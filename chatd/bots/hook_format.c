/* chatd/bots/hook_format.c -- see hook_format.h. */
#include "chatd/bots/hook_format.h"

#include "chatd/proto/secret.h"

const char *const HOOK_FORMAT_NAMES[HOOK_FORMATS] = {"slack", "markdown", "github"};

void stored_hook_encode(const struct stored_hook *hook, struct buf *out)
{
    buf_slice(out, hook->hash);
    buf_slice(out, hook->chat);
    if (hook->format == HOOK_SLACK) return;
    buf_u8(out, (uint8_t)hook->format);
    buf_slice(out, hook->secret);
}

int stored_hook_decode(struct slice value, struct stored_hook *out)
{
    struct reader r = reader_of(value);
    struct stored_hook hook = {.hash = read_slice(&r, SECRET_HASH_BYTES)};
    hook.chat = read_slice(&r, CHAT_BYTES_MAX);
    if (reader_left(&r) > 0) {
        hook.format = read_u8(&r);
        hook.secret = read_slice(&r, SECRET_BYTES);
    }
    if (r.failed || hook.format >= HOOK_FORMATS) return ERR_CORRUPT;
    *out = hook;
    return 0;
}
