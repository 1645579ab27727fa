/* chatd/streams/shared.c -- see shared.h. */
#include "chatd/streams/shared.h"

#include "chatd/db/conflicts.h"
#include "chatd/streams/catalog.h"
#include "log/base/bytes.h"

/* A consumer's attributes are "s/<consumer> <kind><slot>". Slots are reused, so that instances with
 * ever new names leave no tombstones behind. */
enum { KIND_ASSIGNMENT = 'a', KIND_LEASE = 'l', KIND_OWNER = 'o', KIND_POSITION = 'p' };

static struct slice keys_of(struct task *task, struct slice consumer)
{
    return task_format(task, SHARED_STATE "%.*s ", (int)consumer.len, (const char *)consumer.data);
}

static struct slice key_of(struct task *task, const struct shared_state *state, char kind,
                           unsigned slot)
{
    return task_format(task, "%s%c%u", (const char *)keys_of(task, state->consumer).data, kind,
                       slot);
}

struct lease_monitor shared_monitor(struct task *task, struct slice namespace,
                                    struct slice consumer)
{
    return (struct lease_monitor){
        .stream = db_name(task, SHARED_STREAM, namespace),
        .prefix =
            task_format(task, "%s%c", (const char *)keys_of(task, consumer).data, KIND_LEASE)};
}

/* ---- the stored state ---- */

int shared_read(struct task *task, struct slice namespace, struct slice consumer,
                struct shared_state **out)
{
    struct shared_state *state = *out = task_alloc(task, sizeof(*state));
    state->stream = db_name(task, SHARED_STREAM, namespace);
    state->consumer = consumer;
    state->owner.key = key_of(task, state, KIND_OWNER, 0);
    struct store_query query =
        query_attributes(state->stream, keys_of(task, consumer), 2 + 2 * SHARED_INSTANCES_MAX);
    int err = db_query(task, &query);
    if (err != 0) return err == ERR_NO_STREAM ? 0 : err;
    state->stream_version = query.head.version;
    struct slice rows = buf_bytes(&query.rows);
    for (struct item_view item; next_item(&rows, &item);) {
        struct reader key = reader_of(slice_from(item.key, query.prefix.len)),
                      value = reader_of(item.value);
        uint8_t kind = read_u8(&key);
        uint64_t slot = keep_number(read_bytes(&key, reader_left(&key)));
        if (slot >= SHARED_INSTANCES_MAX) return ERR_CORRUPT;
        if (kind == KIND_LEASE) state->slots[slot].lease = item;
        if (kind == KIND_POSITION) state->slots[slot].position = item.value;
        if (kind == KIND_OWNER) state->owner = consumer_owner_decode(item.key, item.value);
        if (kind != KIND_ASSIGNMENT) continue;
        state->version = item.version;
        state->prefix = read_slice(&value, APP_NAME_BYTES_MAX);
        state->unassigned = read_bytes(&value, reader_left(&value));
    }
    return query.more ? ERR_CORRUPT : 0;
}

int shared_collect(struct task *task, struct slice stored, struct prefix_position *position)
{
    if (stored.len == 0) return 0;
    const struct task_block *mark = task_mark(task);
    struct reader r = reader_of(stored);
    struct prefix_position *some = prefix_position_decode(task, &r);
    int err = some != NULL ? prefix_position_adopt(task, &some, true) : ERR_CORRUPT;
    if (err != 0) return err;
    position->next = some->next;
    for (unsigned i = 0; i < some->parts_count; i++)
        if (some->cursors[i].included) position->cursors[i] = some->cursors[i];
    task_free_since(task, mark);
    return 0;
}

static struct slice encode_stored(struct prefix_position *position, struct buf *out)
{
    /* A stored position needs no `seen`, and without it even the largest fits in an attribute. */
    for (unsigned i = 0; i < position->parts_count; i++)
        position->cursors[i].seen = 0;
    prefix_position_encode(position, out);
    return buf_bytes(out);
}

/* Store a new assignment, and create the consumer if necessary. */
static int put_assignment(struct db_txn *txn, const struct shared_state *state, struct slice prefix,
                          struct prefix_position *unassigned)
{
    struct task *task = txn->task;
    struct slice key = key_of(task, state, KIND_ASSIGNMENT, 0),
                 fence_key = slice_str(APP_CONSUMERS_FENCE);
    struct buf *value = task_buf(task);
    buf_slice(value, prefix);
    db_if_version(txn, key, state->version);
    db_set(txn, key, encode_stored(unassigned, value));
    if (state->version != 0) return 0;
    struct item_view fence;
    struct store_query names =
        query_attributes(state->stream, slice_str(SHARED_NAME), SHARED_CONSUMERS_MAX);
    int err = db_get(task, state->stream, fence_key, &fence);
    if (err == 0 && fence.version != 0) err = db_query(task, &names);
    if (err != 0) return err;
    db_if_version(txn, fence_key, fence.version);
    db_set(txn, fence_key, slice_str(VALUE_SET));
    db_set(txn, db_name(task, SHARED_NAME, state->consumer), slice_str(VALUE_SET));
    return names.rows_count < SHARED_CONSUMERS_MAX ? 0 : ERR_TOO_BIG;
}

/* ---- one instance's request ---- */

struct shared_member {
    struct shared_state *state;
    unsigned slot;
    unsigned share; /* How many partitions it should have. */
    struct prefix_position *own, *unassigned;
};

static bool is_vacant(const struct shared_member *member, unsigned slot)
{
    return slot != member->slot && member->state->slots[slot].lease.version == 0;
}

/* Return the instance's slot, or else the first one without a lease, or SHARED_INSTANCES_MAX. */
static unsigned find_slot(const struct shared_state *state, struct slice instance)
{
    unsigned vacant = SHARED_INSTANCES_MAX;
    for (unsigned i = SHARED_INSTANCES_MAX; i-- > 0;) {
        if (slice_equal(lease_decode(state->slots[i].lease.value).instance, instance)) return i;
        if (state->slots[i].lease.version == 0) vacant = i;
    }
    return vacant;
}

static int member_load(struct task *task, struct lease_request *request,
                       struct shared_member *member)
{
    const struct shared_state *state = member->state;
    unsigned others_count = 0, rank = 0, parts_count = client_partitions(task->client);
    member->own = prefix_position_start(task, false);
    member->unassigned = prefix_position_start(task, false);
    int err = state->version == 0
                  ? prefix_seek(task, request->target, slice_str("start"), &member->unassigned)
                  : shared_collect(task, state->unassigned, member->unassigned);
    for (unsigned i = 0; i < SHARED_INSTANCES_MAX && err == 0; i++) {
        if (i == member->slot) {
            rank = others_count;
            err = shared_collect(task, state->slots[i].position, member->own);
        } else if (is_vacant(member, i)) {
            err = shared_collect(task, state->slots[i].position, member->unassigned);
        } else {
            others_count++;
        }
    }
    member->share = parts_count / (others_count + 1) + (rank < parts_count % (others_count + 1));
    request->alone = others_count == 0;
    return err;
}

static int parse_reached(struct task *task, const struct lease_request *request,
                         const struct prefix_position **out)
{
    const struct prefix_position *now = prefix_position_start(task, false);
    const struct prefix_position *reached = *out =
        prefix_position_parse(task, request->target, request->position);
    if (reached == NULL) return ERR_INVAL;
    return reached->cluster == now->cluster && reached->parts_count == now->parts_count
               ? 0
               : ERR_LOCKED;
}

/* A request may arrive late or twice, so no cursor moves back. If neither cursor covers the other,
 * that of the lease's holder wins, because only its commits are acknowledged. Returns whether any
 * cursor has moved. */
static bool advance(struct prefix_position *position, const struct prefix_position *reached,
                    bool holds_lease)
{
    bool moved = false;
    for (unsigned i = 0; i < position->parts_count; i++) {
        struct prefix_cursor *stored = &position->cursors[i];
        const struct prefix_cursor *next = &reached->cursors[i];
        if (!stored->included || !next->included || prefix_cursor_covers(stored, next)) continue;
        if (!holds_lease && !prefix_cursor_covers(next, stored)) continue;
        *stored = *next;
        moved = true;
    }
    return moved;
}

static int member_advance(struct task *task, const struct lease_request *request,
                          struct prefix_position *own)
{
    const struct prefix_position *reached;
    int err = parse_reached(task, request, &reached);
    if (err != 0) return err;
    own->next = reached->next;
    (void)advance(own, reached, true);
    return 0;
}

/* Advance the partitions of an instance that has lost its lease, wherever they are now. Otherwise,
 * a record that takes longer than the lease would be handled again and again. */
static int commit_late(struct task *task, const struct shared_state *state,
                       const struct lease_request *request)
{
    const struct prefix_position *reached;
    if (state->version == 0 || request->position.len == 0 ||
        !consumer_owner_accepts_late(task, state->owner, request->caller, request->lease) ||
        parse_reached(task, request, &reached) != 0)
        return ERR_LOCKED;
    struct db_txn *txn = app_txn(task, state->stream);
    struct prefix_position *unassigned = prefix_position_start(task, false);
    int err = shared_collect(task, state->unassigned, unassigned);
    bool moved = advance(unassigned, reached, false);
    for (unsigned i = 0; i < SHARED_INSTANCES_MAX && err == 0; i++) {
        if (state->slots[i].position.len == 0) continue;
        struct prefix_position *position = prefix_position_start(task, false);
        err = shared_collect(task, state->slots[i].position, position);
        if (!advance(position, reached, false)) continue;
        moved = true;
        db_if_equals(txn, key_of(task, state, KIND_POSITION, i), state->slots[i].position);
        db_set(txn, key_of(task, state, KIND_POSITION, i), encode_stored(position, task_buf(task)));
    }
    if (err == 0 && moved) err = put_assignment(txn, state, state->prefix, unassigned);
    if (err == 0 && moved) err = app_txn_commit(txn);
    return err != 0 ? err : ERR_LOCKED;
}

static unsigned included_count(const struct prefix_position *position)
{
    unsigned count = 0;
    for (unsigned i = 0; i < position->parts_count; i++)
        count += position->cursors[i].included;
    return count;
}

static void move_cursors(struct prefix_position *from, struct prefix_position *to, unsigned count)
{
    for (unsigned i = 0; i < from->parts_count && count > 0; i++) {
        if (!from->cursors[i].included) continue;
        to->cursors[i] = from->cursors[i];
        from->cursors[i].included = false;
        count--;
    }
}

static int member_rebalance(struct db_txn *txn, const struct shared_member *member,
                            struct slice prefix)
{
    unsigned count = included_count(member->own);
    if (count > member->share)
        move_cursors(member->own, member->unassigned, count - member->share);
    else
        move_cursors(member->unassigned, member->own, member->share - count);
    for (unsigned i = 0; i < SHARED_INSTANCES_MAX; i++)
        if (is_vacant(member, i) && member->state->slots[i].position.len > 0)
            db_drop(txn, key_of(txn->task, member->state, KIND_POSITION, i));
    return put_assignment(txn, member->state, prefix, member->unassigned);
}

int shared_try_sync(struct task *task, struct lease_request *request)
{
    struct shared_state *state;
    int err = shared_read(task, request->target.namespace, request->consumer, &state);
    if (err != 0) return err;
    if (state->version != 0 && !slice_equal(state->prefix, request->target.name)) return ERR_EXISTS;
    struct shared_member member = {.state = state, .slot = find_slot(state, request->instance)};
    const struct item_view *lease =
        member.slot < SHARED_INSTANCES_MAX ? &state->slots[member.slot].lease : NULL;
    if (request->lease != 0 && (lease == NULL || !lease_is_held(task, request, lease->value)))
        return commit_late(task, state, request);
    if (lease == NULL) return ERR_TOO_BIG;
    struct db_txn *txn = app_txn(task, state->stream);
    err = consumer_owner_commit(txn, state->owner, request->caller,
                                state->version == 0 ? state->stream_version + 1 : 0);
    if (err == 0) err = member_load(task, request, &member);
    if (err == 0 && request->position.len > 0) err = member_advance(task, request, member.own);
    if (err != 0) return err;

    unsigned count = included_count(member.own);
    request->rebalance_due =
        count > member.share || (count < member.share && included_count(member.unassigned) > 0);
    if (request->action == LEASE_REBALANCE && (request->rebalance_due || request->lease == 0)) {
        err = member_rebalance(txn, &member, request->target.name);
        request->lease = state->stream_version + 1;
    }
    lease_write(txn, key_of(task, state, KIND_LEASE, member.slot), lease->version, request);
    struct slice stored = encode_stored(member.own, task_buf(task));
    db_set(txn, key_of(task, state, KIND_POSITION, member.slot), stored);
    /* The consumer may have seen any record up to here, should this position meet a restore. */
    for (unsigned i = 0; i < member.own->parts_count; i++) {
        struct prefix_cursor *cursor = &member.own->cursors[i];
        cursor->seen = cursor->to != 0 ? cursor->to : cursor->done;
    }
    request->position = prefix_tell(task, request->target, member.own);
    return err != 0 ? err : app_txn_commit(txn);
}

/* ---- resetting ---- */

static int try_reset(struct task *task, void *arg)
{
    struct shared_reset *reset = arg;
    struct shared_state *state;
    struct prefix_position *position;
    struct app_stream prefix = reset->prefix;
    int err = shared_read(task, prefix.namespace, reset->consumer, &state);
    if (err != 0) return err;
    if (state->version == 0 && reset->any_prefix && !reset->remove) return ERR_NOT_FOUND;
    if (state->version != 0 && reset->any_prefix) prefix.name = state->prefix;
    if (state->version != 0 && !slice_equal(state->prefix, prefix.name)) return ERR_EXISTS;
    struct db_txn *txn = app_txn(task, state->stream);
    txn->decisive = true;
    for (unsigned i = 0; i < SHARED_INSTANCES_MAX; i++) {
        if (state->slots[i].position.len == 0) continue;
        db_drop(txn, key_of(task, state, KIND_LEASE, i));
        db_drop(txn, key_of(task, state, KIND_POSITION, i));
    }
    if (reset->remove) {
        db_if_version(txn, key_of(task, state, KIND_ASSIGNMENT, 0), state->version);
        db_drop(txn, key_of(task, state, KIND_ASSIGNMENT, 0));
        db_drop(txn, db_name(task, SHARED_NAME, reset->consumer));
        db_drop(txn, state->owner.key);
        return state->version == 0 ? 0 : app_txn_commit(txn);
    }
    consumer_owner_reset(txn, state->owner, reset->caller, state->stream_version + 1,
                         state->version == 0);
    err = prefix_seek(task, prefix, reset->position, &position);
    if (err == ERR_VERSION) reset->position = prefix_tell(task, prefix, position);
    if (err == 0) err = put_assignment(txn, state, prefix.name, position);
    return err != 0 ? err : app_txn_commit(txn);
}

int shared_reset(struct task *task, struct shared_reset *reset)
{
    return RETRY_CONFLICTS(task, try_reset(task, reset));
}
