/* chatd/files/reference.c -- see carried.h. Calls the log client.
 *
 * The log store knows the last TAG_SEQS_MAX messages of a tag, also those that are deleted. */
#include "chatd/files/reference.h"

static void tag_ask(struct carried *carried, struct slice chat, const struct txn_check *check);

static void none_found(struct carried *carried, int err)
{
    carried->told(carried, err, carried->erased_count < TAG_SEQS_MAX ? CARRIED_NOT : CARRIED_MAYBE);
}

/* A page can end before a long message that still carries the file. */
static void records_read(struct client_query *query, int err)
{
    struct carried *carried = CONTAINER_OF(query, struct carried, query);
    struct reader rows = reader_of(buf_bytes(&query->query.rows));
    while (err == 0 && reader_left(&rows) > 0) {
        struct record_view record;
        record_decode(&rows, &record);
        if (rows.failed) {
            err = ERR_CORRUPT;
        } else if ((record.flags & RECORD_ERASED) == 0) {
            carried->seq = record.seq;
            carried->first = query->query.head.first;
            carried->told(carried, 0, CARRIED);
            return;
        }
        carried->erased_count++;
        carried->after = record.seq;
    }
    if (err == 0 && query->query.more && carried->erased_count < TAG_SEQS_MAX)
        tag_ask(carried, query->query.stream, NULL);
    else
        none_found(carried, err);
}

static void tag_read(struct client_query *query, int err)
{
    struct carried *carried = CONTAINER_OF(query, struct carried, query);
    struct reader rows = reader_of(buf_bytes(&query->query.rows));
    struct slice chat = query->query.stream;
    struct buf picks = {0};
    while (err == 0 && reader_left(&rows) > 0) {
        struct item_view item;
        item_decode(&rows, &item);
        if (rows.failed) err = ERR_CORRUPT;
        if (item.seq >= carried->from) buf_u64(&picks, item.seq);
    }
    if (err != 0 || picks.len == 0) {
        none_found(carried, err);
    } else {
        buf_free(&query->query.rows);
        *query = (struct client_query){.query = {.kind = STORE_PICKED,
                                                 .stream = chat,
                                                 .picks = buf_bytes(&picks),
                                                 .limit_count = TAG_SEQS_MAX,
                                                 .limit_bytes = PAYLOAD_BYTES_MAX},
                                       .done = records_read};
        client_query(carried->client, query);
    }
    buf_free(&picks);
}

static void tag_ask(struct carried *carried, struct slice chat, const struct txn_check *check)
{
    carried_end(carried);
    carried->query = (struct client_query){.query = {.kind = STORE_TAG,
                                                     .stream = chat,
                                                     .prefix = slice_str(carried->tag),
                                                     .from = carried->after,
                                                     .checks = check,
                                                     .checks_count = check != NULL,
                                                     .limit_count = TAG_SEQS_MAX,
                                                     .limit_bytes = PAYLOAD_BYTES_MAX},
                                           .done = tag_read};
    client_query(carried->client, &carried->query);
}

void carried_ask(struct carried *carried, struct client *client, struct slice chat, struct slice id,
                 const struct txn_check *check)
{
    carried->client = client;
    carried->after = carried->erased_count = 0;
    (void)file_tag(carried->tag, id);
    tag_ask(carried, chat, check);
}

void carried_end(struct carried *carried)
{
    buf_free(&carried->query.query.rows);
}
