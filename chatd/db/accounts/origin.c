/* chatd/db/accounts/origin.c -- see origin.h. */
#include "chatd/db/accounts/origin.h"

#include "chatd/proto/secret.h"

int invite_groups_add(struct task *task, struct invite_groups *groups, struct slice chat,
                      struct slice by)
{
    struct stream_head head;
    for (unsigned i = 0; i < groups->count; i++)
        if (slice_equal(groups->at[i].chat, chat)) return 0;
    CHECK(groups->count < INVITE_GROUPS_MAX);
    int err = db_head(task, chat, &head);
    if (err == 0) groups->at[groups->count++] = (struct invite_group){chat, by, head.last};
    return err;
}

struct slice invite_groups_encode(struct task *task, const struct invite_groups *groups)
{
    struct buf *out = task_buf(task);
    for (unsigned i = 0; i < groups->count; i++) {
        buf_slice(out, groups->at[i].chat);
        buf_slice(out, groups->at[i].by);
        buf_varint(out, groups->at[i].last);
    }
    return buf_bytes(out);
}

void invite_groups_decode(struct reader *r, struct invite_groups *groups)
{
    while (reader_left(r) > 0 && !r->failed && groups->count < INVITE_GROUPS_MAX) {
        struct invite_group *group = &groups->at[groups->count++];
        group->chat = read_slice(r, CHAT_BYTES_MAX);
        group->by = read_slice(r, ID_BYTES_MAX);
        group->last = read_varint(r);
    }
}

int account_origin_read(struct task *task, struct slice user, struct account_origin *out)
{
    struct item_view item;
    *out = (struct account_origin){0};
    int err = db_get(task, KEY(USER_STREAM, user), slice_str(USER_ACCOUNT), &item);
    if (err != 0 || item.version == 0) return err;
    struct reader r = reader_of(item.value);
    out->made_ms = (int64_t)read_u64(&r);
    out->via = read_slice(&r, VALUE_BYTES_MAX);
    out->by = read_slice(&r, ID_BYTES_MAX);
    struct slice chat = read_slice(&r, CHAT_BYTES_MAX);
    if (reader_left(&r) > 0) out->invitation = read_slice(&r, SECRET_HASH_BYTES);
    invite_groups_decode(&r, &out->groups);
    if (out->groups.count == 0 && chat.len > 0)
        out->groups = (struct invite_groups){1, {{.chat = chat, .by = out->by}}};
    return 0;
}
