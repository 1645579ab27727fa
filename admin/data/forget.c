/* admin/data/forget.c -- see forget.h.
 *
 * An attribute that is not newer than the stream's version at the beginning was there all the time,
 * so a walk meets it. It is set on condition that nobody changed it since; whoever did has made it
 * newer, and the others of its transaction are left for another walk. */
#include "admin/data/forget.h"

#include "admin/cli/sync.h"

enum {
    BATCH_MAX = 200, /* Attributes of a transaction; each has a check and a set. */
    BATCH_BYTES = TXN_BYTES_MAX / 8,
    WALKS_MAX = 20, /* Each leaves only batches in which somebody wrote at that moment. */
};

struct renewal {
    struct cli_link *link;
    struct slice stream;
    uint64_t version; /* Attributes up to it are set anew. */
    struct buf items;
    unsigned count;
    bool left; /* Some were not. */
};

static int batch_write(struct renewal *renewal)
{
    struct txn_check checks[BATCH_MAX];
    struct txn_set sets[BATCH_MAX];
    struct reader r = reader_of(buf_bytes(&renewal->items));
    unsigned count = renewal->count;
    if (count == 0) return 0;
    for (unsigned i = 0; i < count; i++) {
        struct item_view item;
        item_decode(&r, &item);
        checks[i] =
            (struct txn_check){.kind = TXN_IF_VERSION, .key = item.key, .number = item.version};
        sets[i] = (struct txn_set){.key = item.key, .value = item.value};
    }
    int err = sync_txn(renewal->link, &(struct txn){.stream = renewal->stream,
                                                    .checks = checks,
                                                    .checks_count = count,
                                                    .sets = sets,
                                                    .sets_count = count});
    renewal->items.len = renewal->count = 0;
    renewal->left |= err == ERR_REJECTED;
    return err == ERR_REJECTED ? 0 : err;
}

static int attribute_take(void *arg, const struct item_view *item)
{
    struct renewal *renewal = arg;
    if (item->version > renewal->version) return 0;
    item_encode(item, &renewal->items);
    bool full = ++renewal->count == BATCH_MAX || renewal->items.len >= BATCH_BYTES;
    return full ? batch_write(renewal) : 0;
}

int forget_past(struct cli_link *link, struct slice stream)
{
    struct stream_head head;
    int err = sync_head(link, stream, &head);
    if (err != 0 || head.version == 0) return err;
    struct renewal renewal = {
        .link = link, .stream = stream, .version = head.version, .left = true};
    for (unsigned i = 0; i < WALKS_MAX && err == 0 && renewal.left; i++) {
        renewal.left = false;
        err = sync_attributes(link, stream, "", attribute_take, &renewal);
        if (err == 0) err = batch_write(&renewal);
    }
    buf_free(&renewal.items);
    if (err == 0 && renewal.left) err = ERR_BUSY;
    return err != 0 ? err : sync_txn(link, &(struct txn){.stream = stream, .forget = head.version});
}
