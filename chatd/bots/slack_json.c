/* chatd/bots/slack_json.c -- see slack_json.h. */
#include "chatd/bots/slack_json.h"

#include "chatd/proto/out.h"

static void release(void *tree)
{
    json_decref(tree);
}

json_t *slack_own(struct task *task, json_t *tree)
{
    task_defer(task, release, tree);
    return tree;
}

json_t *slack_parse(struct task *task, struct slice text)
{
    size_t flags = JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL;
    return slack_own(task, json_loadb(text.data, text.len, flags, NULL));
}

static int append(const char *bytes, size_t len, void *out)
{
    buf_put(out, bytes, len);
    return 0;
}

void out_tree(struct buf *out, const json_t *tree)
{
    size_t before = out->len;
    if (json_dump_callback(tree, append, out, JSON_COMPACT | JSON_ENCODE_ANY) == 0) return;
    out->len = before;
    buf_append(out, slice_str("null"));
}

void out_key_tree(struct buf *out, const char *key, const json_t *tree)
{
    out_key(out, key);
    out_tree(out, tree);
}

struct slice slack_dump(struct task *task, const json_t *tree)
{
    struct buf *text = task_buf(task);
    out_tree(text, tree);
    return buf_bytes(text);
}
