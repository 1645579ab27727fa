/* chatd/bots/membership.c -- see membership.h. Calls lists and the log client. */
#include "chatd/bots/membership.h"

#include <stdlib.h>

#include "chatd/db/lists.h"
#include "chatd/proto/out.h"

/* Places of the checks of who is put in. */
enum { CHECK_GROUP, CHECK_BANNED, CHECK_ABSENT, CHECKS };

static void listed(void *arg, int err)
{
    struct place *place = arg;
    place->done(place, err);
}

static void placed(struct client_txn *txn, int err, const struct outcome *outcome,
                   uint32_t after_ms)
{
    struct place *place = CONTAINER_OF(txn, struct place, txn);
    (void)after_ms;
    if (err == 0) err = outcome->status;
    if (err == 0) {
        place->seq = outcome->last;
        const struct list_entry entry = {.user = {place->user, place->user_len},
                                         .listing = {place->in, outcome->last}};
        lists_write(place->client, (struct slice){place->chat, place->chat_len}, &entry, 1, listed,
                    place);
        return;
    }
    if (err == ERR_REJECTED && place->in && outcome->failed == CHECK_GROUP) err = ERR_NO_STREAM;
    if (err == ERR_REJECTED && place->in && outcome->failed == CHECK_BANNED) err = ERR_PERM;
    place->done(place, err == ERR_REJECTED ? 0 : err);
}

/* Who was put in or taken out, and by whom. */
static void event_encode(struct buf *out, struct slice user, struct slice by)
{
    struct buf body = {0};
    out_object(&body);
    out_key(&body, "users");
    out_array(&body);
    out_string(&body, user);
    out_array_end(&body);
    out_object_end(&body);
    notice_encode(out, by, buf_bytes(&body));
    buf_free(&body);
}

void place_bot(struct place *place, struct client *client, struct slice chat, struct slice user,
               bool in, struct slice by)
{
    char member[CHAT_KEY_BYTES], ban[CHAT_KEY_BYTES], got[CHAT_KEY_BYTES], read[CHAT_KEY_BYTES];
    struct buf payload = {0};
    struct slice key = KEY_IN(member, CHAT_MEMBER, user);
    place->client = client;
    place->in = in;
    place->seq = 0;
    memcpy(place->chat, chat.data, chat.len);
    memcpy(place->user, user.data, user.len);
    place->chat_len = (uint8_t)chat.len;
    place->user_len = (uint8_t)user.len;
    const struct txn_check enters[CHECKS] = {
        [CHECK_GROUP] = {.kind = TXN_IF_PRESENT, .key = slice_str(CHAT_KIND)},
        [CHECK_BANNED] = {.kind = TXN_IF_ABSENT, .key = KEY_IN(ban, CHAT_BAN, user)},
        [CHECK_ABSENT] = {.kind = TXN_IF_ABSENT, .key = key}};
    const struct txn_check leaves = {
        .kind = TXN_IF_DIFFERS, .key = key, .value = slice_str(role_name(ROLE_OWNER))};
    const struct txn_set set = {.key = key,
                                .value = slice_str(in ? role_name(ROLE_MEMBER) : ""),
                                .flags = in ? TXN_SET_STAMP : TXN_SET_DROP};
    const struct txn_advance marks[] = {
        {.key = KEY_IN(got, CHAT_DELIVERED, user), .flags = TXN_ADVANCE_WRITTEN},
        {.key = KEY_IN(read, CHAT_READ, user), .flags = TXN_ADVANCE_WRITTEN}};
    event_encode(&payload, user, by);
    const struct txn_record record = {.kind = in ? EVENT_JOIN : EVENT_KICK,
                                      .payload = buf_bytes(&payload)};
    const struct txn txn = {.stream = chat,
                            .checks = in ? enters : &leaves,
                            .checks_count = in ? CHECKS : 1,
                            .sets = &set,
                            .sets_count = 1,
                            .advances = marks,
                            .advances_count = in ? ARRAY_COUNT(marks) : 0,
                            .records = &record,
                            .records_count = 1};
    place->txn = (struct client_txn){.txn = &txn, .done = placed};
    client_txn(client, &place->txn);
    buf_free(&payload);
}

/* ---- out of all groups, one after the other ---- */

struct leaving {
    struct client *client;
    void (*done)(void *arg, int err);
    void *arg;
    struct client_query query;
    struct place place;
    struct buf after; /* The key of the last one. */
    char *user, *by;
};

static void list_read(struct client_query *query, int err);

static void leaving_end(struct leaving *leaving, int err)
{
    leaving->done(leaving->arg, err);
    buf_free(&leaving->query.query.rows);
    buf_free(&leaving->after);
    free(leaving->user);
    free(leaving->by);
    free(leaving);
}

static void left(struct place *place, int err)
{
    struct leaving *leaving = CONTAINER_OF(place, struct leaving, place);
    char stream[USER_STREAM_BYTES];
    if (err != 0) {
        leaving_end(leaving, err);
        return;
    }
    buf_free(&leaving->query.query.rows);
    leaving->query =
        (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                        .stream = user_stream(stream, slice_str(leaving->user)),
                                        .prefix = slice_str(USER_GROUPS),
                                        .after = buf_bytes(&leaving->after),
                                        .limit_count = 1,
                                        .limit_bytes = VALUE_BYTES_MAX},
                              .done = list_read};
    client_query(leaving->client, &leaving->query);
}

static void list_read(struct client_query *query, int err)
{
    struct leaving *leaving = CONTAINER_OF(query, struct leaving, query);
    struct reader rows = reader_of(buf_bytes(&query->query.rows));
    struct item_view item;
    struct listing listing;
    struct slice chat;
    item_decode(&rows, &item);
    if (err != 0 || rows.failed || !key_strip(item.key, USER_CHAT, &chat)) {
        leaving_end(leaving, err);
        return;
    }
    buf_keep(&leaving->after, item.key);
    if (listing_decode(item.value, &listing) == 0 && listing.member)
        place_bot(&leaving->place, leaving->client, chat, slice_str(leaving->user), false,
                  slice_str(leaving->by));
    else
        left(&leaving->place, 0);
}

void place_nowhere(struct client *client, struct slice user, struct slice by,
                   void (*done)(void *arg, int err), void *arg)
{
    struct leaving *leaving = mem_zero(sizeof(*leaving));
    leaving->client = client;
    leaving->done = done;
    leaving->arg = arg;
    leaving->place.done = left;
    leaving->user = mem_string(user);
    leaving->by = mem_string(by);
    left(&leaving->place, 0);
}
