/* chatd/db/lists.c -- see lists.h. Calls the log client.
 *
 * Each entry is read, and written if it is older, on condition that it is still what was read;
 * otherwise it is read again. */
#include "chatd/db/lists.h"

#include <stdlib.h>

#include "chatd/db/rows.h"
#include "raft/client/client.h"

/* Of one entry: its outcome was not known, or somebody else wrote it in between. */
enum { ATTEMPTS_MAX = 10 };
enum { WINDOW = 64 };  /* Entries in progress at a time: other users' requests go in between. */
enum { CHECK_ERASED }; /* Its place among the checks. */

struct lists;

struct list_write {
    struct client_query query;
    struct client_txn txn;
    struct lists *lists;
    unsigned attempts_count;
    char stream[USER_STREAM_BYTES], key[CHAT_KEY_BYTES];
    struct slice stream_name, key_name; /* In them. */
    struct listing listing;
    bool keeps_prefs;
};

struct lists {
    struct client *client;
    void (*done)(void *arg, int err);
    void *arg;
    size_t count, begun_count, pending_count;
    int err;
    bool failed[PARTITIONS_MAX];
    struct list_write writes[];
};

static void write_read(struct list_write *write);

static part_t part_of(const struct list_write *write)
{
    const struct client *client = write->lists->client;
    return client_partitions(client) == 0 ? 0 : client_partition_of(client, write->stream_name);
}

static void write_end(struct list_write *write, int err)
{
    struct lists *lists = write->lists;
    buf_free(&write->query.query.rows);
    if (lists->err == 0) lists->err = err;
    /* Other entries of this partition would wait just as long. The outbox job writes them. */
    if (err != 0) lists->failed[part_of(write)] = true;
    while (lists->begun_count < lists->count &&
           lists->failed[part_of(&lists->writes[lists->begun_count])])
        lists->begun_count++;
    if (lists->begun_count < lists->count) {
        write_read(&lists->writes[lists->begun_count++]);
        return;
    }
    if (--lists->pending_count > 0) return;
    lists->done(lists->arg, lists->err);
    free(lists);
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct list_write *write = CONTAINER_OF(txn, struct list_write, txn);
    (void)after_ms;
    if (err == 0 && outcome->status == ERR_REJECTED && outcome->failed == CHECK_ERASED)
        write_end(write, 0);
    else if (err == ERR_UNKNOWN || (err == 0 && outcome->status == ERR_REJECTED))
        write_read(write);
    else
        write_end(write, err != 0 ? err : outcome->status);
}

/* Version: of the entry that it takes the place of; 0: there is none. */
static void write_send(struct list_write *write, uint64_t version)
{
    uint8_t value[LISTING_BYTES];
    struct slice chat = {NULL, 0};
    CHECK(key_strip(write->key_name, USER_CHAT, &chat));
    struct txn_check checks[] = {
        [CHECK_ERASED] = {.kind = TXN_IF_ABSENT, .key = slice_str(USER_ERASED)},
        {.kind = TXN_IF_VERSION, .key = write->key_name, .number = version}};
    struct txn_set sets[] = {
        {.key = write->key_name, .value = listing_encode(write->listing, value)},
        /* Whoever left has nothing set for it any more (chatd/chat/chat_prefs.h). */
        {.key = KEY(USER_CHAT_PREFS, chat), .flags = TXN_SET_DROP},
    };
    struct txn txn = {.stream = write->stream_name,
                      .checks = checks,
                      .checks_count = ARRAY_COUNT(checks),
                      .sets = sets,
                      .sets_count = write->listing.member || write->keeps_prefs ? 1 : 2};
    write->txn = (struct client_txn){.txn = &txn, .done = txn_done};
    client_txn(write->lists->client, &write->txn);
}

static void query_done(struct client_query *query, int err)
{
    struct list_write *write = CONTAINER_OF(query, struct list_write, query);
    struct item_view item = find_item(buf_bytes(&query->query.rows), write->key_name);
    struct listing there;
    if (err != 0 && err != ERR_NO_STREAM)
        write_end(write, err);
    else if (listing_decode(item.value, &there) == 0 && there.seq >= write->listing.seq)
        write_end(write, 0);
    else
        write_send(write, item.version);
}

static void write_read(struct list_write *write)
{
    if (++write->attempts_count > ATTEMPTS_MAX) {
        write_end(write, ERR_BUSY);
        return;
    }
    buf_free(&write->query.query.rows);
    write->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                   .stream = write->stream_name,
                                                   .prefix = write->key_name,
                                                   .limit_count = 1},
                                         .done = query_done};
    client_query(write->lists->client, &write->query);
}

void lists_write(struct client *client, struct slice chat, const struct list_entry entries[],
                 size_t count, void (*done)(void *arg, int err), void *arg)
{
    CHECK(count > 0 && chat.len <= CHAT_BYTES_MAX);
    struct lists *lists = mem_zero(sizeof(*lists) + count * sizeof(lists->writes[0]));
    *lists = (struct lists){.client = client, .done = done, .arg = arg, .count = count};
    for (size_t i = 0; i < count; i++) {
        struct list_write *write = &lists->writes[i];
        write->lists = lists;
        write->stream_name = user_stream(write->stream, entries[i].user);
        write->key_name = KEY_IN(write->key, USER_CHAT, chat);
        write->listing = entries[i].listing;
        write->keeps_prefs = entries[i].keeps_prefs;
    }
    lists->begun_count = lists->pending_count = count < WINDOW ? count : WINDOW;
    for (size_t i = 0; i < lists->begun_count; i++)
        write_read(&lists->writes[i]);
}
