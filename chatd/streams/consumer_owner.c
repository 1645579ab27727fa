/* chatd/streams/consumer_owner.c -- see consumer_owner.h. */
#include "chatd/streams/consumer_owner.h"

#include "log/base/bytes.h"
#include "log/base/level.h"

#define ANY_WRITER "w"

struct consumer_owner consumer_owner_decode(struct slice key, struct slice value)
{
    struct consumer_owner owner = {.key = key};
    struct reader r = reader_of(value);
    if (value.len == 0) return owner;
    owner.first_lease = read_varint(&r);
    owner.token = read_bytes(&r, reader_left(&r));
    return owner;
}

static void put(struct db_txn *txn, struct consumer_owner owner)
{
    struct buf *value = task_buf(txn->task);
    buf_varint(value, owner.first_lease);
    buf_append(value, owner.token);
    db_set(txn, owner.key, buf_bytes(value));
}

/* Tokens with the same label count as one, so that a token can be replaced without downtime. */
static struct slice name_of(struct task *task, const struct namespace_token *token)
{
    if (token == NULL) return slice_str("");
    if (!token->read_only) return slice_str(ANY_WRITER);
    return token->label[0] != '\0' ? task_format(task, "l%s", token->label)
                                   : task_format(task, "h%s", token->hash);
}

static bool is_vacant(struct task *task, struct consumer_owner owner,
                      const struct namespace *namespace)
{
    if (slice_is(owner.token, ANY_WRITER)) return false;
    for (size_t i = 0; i < ARRAY_COUNT(namespace->tokens); i++)
        if (namespace->tokens[i].hash[0] != '\0' &&
            slice_equal(name_of(task, &namespace->tokens[i]), owner.token))
            return false;
    return true;
}

static bool may_move(struct task *task, struct consumer_owner owner, struct consumer_caller caller)
{
    return caller.token == NULL || !caller.token->read_only ||
           slice_equal(name_of(task, caller.token), owner.token) ||
           is_vacant(task, owner, caller.namespace);
}

int consumer_owner_commit(struct db_txn *txn, struct consumer_owner owner,
                          struct consumer_caller caller, uint64_t first_lease)
{
    if (first_lease != 0) {
        consumer_owner_reset(txn, owner, caller, first_lease, true);
        return 0;
    }
    if (!may_move(txn->task, owner, caller)) return ERR_NOT_OWNER;
    if (caller.token == NULL || !is_vacant(txn->task, owner, caller.namespace)) return 0;
    owner.token = name_of(txn->task, caller.token);
    put(txn, owner);
    return 0;
}

void consumer_owner_reset(struct db_txn *txn, struct consumer_owner owner,
                          struct consumer_caller caller, uint64_t first_lease, bool creates)
{
    owner.first_lease = first_lease;
    if (creates || caller.token == NULL) owner.token = name_of(txn->task, caller.token);
    put(txn, owner);
}

/* Below this level, a front-end of 0.5 may have reset the consumer without recording it. */
bool consumer_owner_accepts_late(struct task *task, struct consumer_owner owner,
                                 struct consumer_caller caller, uint64_t lease)
{
    return client_level(task->client) >= LEVEL_LATE_COMMITS && lease >= owner.first_lease &&
           may_move(task, owner, caller);
}
