/* chatd/db/picks.c -- see picks.h. Calls the log client. */
#include "chatd/db/picks.h"

enum { PAGE_BYTES = 256 * 1024 };

static void page_read(struct client_query *query, int err)
{
    struct picks *picks = CONTAINER_OF(query, struct picks, query);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct record_view record = {0};
    while (err == 0 && reader_left(&r) > 0) {
        record_decode(&r, &record);
        if (r.failed)
            err = ERR_CORRUPT;
        else
            picks->each(picks, &record);
    }
    buf_free(&query->query.rows);
    size_t at = 0;
    while (at < picks->seqs.len && get_u64(picks->seqs.data + at) <= record.seq)
        at += sizeof(seq_t);
    if (err == 0 && query->query.more && at > 0 && at < picks->seqs.len) {
        query->query.picks = (struct slice){picks->seqs.data + at, picks->seqs.len - at};
        client_query(picks->client, query);
        return;
    }
    buf_free(&picks->seqs);
    picks->done(picks, err);
}

void picks_read(struct picks *picks, struct client *client, struct slice stream)
{
    CHECK(picks->seqs.len > 0);
    picks->client = client;
    picks->query = (struct client_query){.query = {.kind = STORE_PICKED,
                                                   .stream = stream,
                                                   .picks = buf_bytes(&picks->seqs),
                                                   .hot_only = true,
                                                   .limit_count = QUERY_PICKS_MAX,
                                                   .limit_bytes = PAGE_BYTES},
                                         .done = page_read};
    client_query(client, &picks->query);
}
