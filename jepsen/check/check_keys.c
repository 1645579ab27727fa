/* jepsen/check/check_keys.c -- checks the server's part of end-to-end encryption (guarantee G12 in
 * admin/docs/architecture.md): one-time keys, key queues and rosters.
 *
 * The server does no cryptography, so these checks treat keys and messages as numbers. The maps
 * store an operation as its 1-based index in `struct book`, because 0 means absent. */
#include "jepsen/check/finding.h"
#include "jepsen/check/sweep.h"

static bool succeeded(const struct op *op, enum op_f f)
{
    return op->f == f && op->outcome == OP_OK;
}

/* Return the operation that `map` has for `key`. If it has none, store and return operation `i`. */
static const struct op *first_with(struct map *map, uint64_t key, const struct book *book, size_t i)
{
    if (map_get(map, key) == 0) map_put(map, key, i + 1);
    return book_op(book, map_get(map, key) - 1);
}

static void contradiction(struct verdict *verdict, enum check check, const struct op *op,
                          struct witness earlier, const char *text)
{
    struct witness both[2] = {earlier, witness_op(verdict->history, op)};
    found(verdict, check, op->log, op->invoked_ns, both, 2, "%s", text);
}

/* ---- One-time keys ---- */

void check_claims(struct verdict *verdict, const struct book *book)
{
    struct map claimed = {0}; /* Maps a one-time key to the first request that received it. */
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (!succeeded(op, OP_CLAIM) || op->keys.value == 0) continue;
        const struct op *first = first_with(&claimed, op->keys.value, book, i);
        judged(verdict, CHECK_CLAIM, 1);
        if (first->keys.id != op->keys.id)
            contradiction(verdict, CHECK_CLAIM, op, witness_op(book->h, first),
                          "two requests received the same one-time key");
    }
    map_free(&claimed);
}

/* ---- Key queues ---- */

struct queue {
    struct verdict *verdict;
    const struct book *book;
    /* Maps a message to its first send attempt, ignoring attempts that definitely failed. */
    struct map sent;
    struct map positions; /* Maps a message to its position in the queue, starting at 1. */
    struct map messages;  /* Maps a position to the message that was read there. */
    uint64_t length;      /* The highest position that any reader saw. */
};

/* All readers must see the same messages at the same positions, and no message twice. */
static void queue_read(struct queue *queue, const struct op *op)
{
    struct witness witness = witness_op(queue->book->h, op);
    for (uint32_t i = 0; i < op->hist.entries_count; i++) {
        uint64_t message = op->hist.entries[i].key, position = op->hist.from + i;
        uint64_t other_position = map_get(&queue->positions, message);
        uint64_t other_message = map_get(&queue->messages, position);
        const char *problem = NULL;
        if (message == 0 || position == 0 || map_get(&queue->sent, message) == 0)
            problem = "was never sent, or was refused";
        else if (other_position != 0 && other_position != position)
            problem = "was also read at another position";
        else if (other_message != 0 && other_message != message)
            problem = "is where another reader saw another message";
        judged(queue->verdict, CHECK_QUEUE, 1);
        if (problem != NULL) {
            found(queue->verdict, CHECK_QUEUE, op->log, op->done_ns, &witness, 1,
                  "to-device message %lu at position %lu %s", message, position, problem);
            continue;
        }
        map_put(&queue->positions, message, position);
        map_put(&queue->messages, position, message);
        if (position > queue->length) queue->length = position;
    }
}

/* Check that the queue is linearizable. A write to position n is ordered at 2n, and a read that
 * ends at position n is ordered at 2n + 1 (see sweep.h). */
static void queue_order(struct queue *queue)
{
    const struct book *book = queue->book;
    struct sweep sweep = {0};
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        uint64_t floor = sweep_floor(&sweep, op->invoked_ns), at;
        if (op->f == OP_ENQUEUE && op->outcome != OP_FAIL) {
            uint64_t position = map_get(&queue->positions, op->keys.id);
            /* If nobody read the message, it must come after all messages that were read. */
            at = 2 * (position != 0 ? position : queue->length + 1);
            if (position != 0 && map_get(&queue->sent, op->keys.id) == i + 1 && at < floor)
                contradiction(queue->verdict, CHECK_QUEUE, op, sweep.witness,
                              "a to-device message overtook an acknowledged one");
        } else if (succeeded(op, OP_RECEIVE) && op->hist.head != UNSAID) {
            at = 2 * op->hist.head + 1;
            if (at < floor)
                contradiction(queue->verdict, CHECK_QUEUE, op, sweep.witness,
                              "the key queue lacks a message that was acknowledged or read before");
        } else {
            continue;
        }
        if (op->outcome == OP_OK) sweep_done(&sweep, op->done_ns, at, witness_op(book->h, op));
    }
    sweep_free(&sweep);
}

void check_queue(struct verdict *verdict, const struct book *book)
{
    struct queue queue = {.verdict = verdict, .book = book};
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (op->f == OP_ENQUEUE && op->outcome != OP_FAIL)
            (void)first_with(&queue.sent, op->keys.id, book, i);
    }
    for (size_t i = 0; i < book->ops_count; i++)
        if (succeeded(book_op(book, i), OP_RECEIVE)) queue_read(&queue, book_op(book, i));
    queue_order(&queue);
    map_free(&queue.sent);
    map_free(&queue.positions);
    map_free(&queue.messages);
}

/* ---- Rosters ---- */

/* Check that no message is accepted with an outdated roster version. This sequence is a violation:
 * 1. A client reads the roster version.
 * 2. A roster change begins, and is acknowledged.
 * 3. A message is sent with the version from step 1, and is accepted.
 * Here, sweep_floor() returns the latest start time of any acknowledged change. */
void check_roster(struct verdict *verdict, const struct book *book)
{
    /* The first read of each roster version, and the first attempt of each change. */
    struct map reads = {0}, changes = {0};
    struct sweep sweep = {0};
    for (size_t i = 0; i < book->ops_count; i++) {
        const struct op *op = book_op(book, i);
        if (succeeded(op, OP_ROSTER)) (void)first_with(&reads, op->keys.value, book, i);
        if (op->f == OP_CHANGE_ROSTER) {
            const struct op *first = first_with(&changes, op->keys.id, book, i);
            if (op->outcome == OP_OK)
                sweep_done(&sweep, op->done_ns, (uint64_t)first->invoked_ns,
                           witness_op(book->h, op));
        }
        if (!succeeded(op, OP_SEND_ENCRYPTED) || map_get(&reads, op->keys.value) == 0) continue;
        const struct op *read = book_op(book, map_get(&reads, op->keys.value) - 1);
        judged(verdict, CHECK_ROSTER, 1);
        if ((uint64_t)read->done_ns < sweep_floor(&sweep, op->invoked_ns))
            contradiction(verdict, CHECK_ROSTER, op, sweep.witness,
                          "a message was accepted for a roster from before an acknowledged change");
    }
    sweep_free(&sweep);
    map_free(&reads);
    map_free(&changes);
}
