/* admin/cluster/senders_since.c -- exact counts of who sent what in a period; see senders.h.
 *
 * Each partition is scanned with one request at a time: a page of its streams, then the period's
 * events of each chat in that page. An error ends the scan of that partition. */
#include <stdlib.h>

#include "admin/cluster/senders_impl.h"

enum { PAGE_STREAMS = 1024, PAGE_EVENTS = 1000, PAGE_BYTES = 256 * 1024 };

struct period {
    struct cli_link link;
    struct senders *out;
    int64_t since_ms, until_ms;
    struct sender *tally;
    unsigned scans_count; /* Still running. */
    bool done;
};

struct scan {
    struct period *period;
    struct client_changed listing;
    struct reader left;  /* The streams of the page that are still to be read. */
    struct slice stream; /* The current one; borrowed from the page. */
    struct client_query reading;
    struct sender *tally; /* The senders in the current stream. */
};

static void scan_end(struct scan *scan, int err)
{
    struct period *period = scan->period;
    if (period->out->err == 0) period->out->err = err;
    period->done = --period->scans_count == 0;
    tally_free(&scan->tally);
    buf_free(&scan->listing.streams);
    buf_free(&scan->reading.query.rows);
    free(scan);
}

static void events_read(struct client_query *request, int err);

static void events_ask(struct scan *scan, enum store_query_kind kind, uint64_t from, seq_t last)
{
    scan->reading = (struct client_query){.query = {.kind = kind,
                                                    .stream = scan->stream,
                                                    .from = from,
                                                    .to = last,
                                                    .limit_count = PAGE_EVENTS,
                                                    .limit_bytes = PAGE_BYTES,
                                                    .rows = scan->reading.query.rows},
                                          .done = events_read};
    client_query(scan->period->link.client, &scan->reading);
}

/* Goes on with the next chat that has events in the period, the next page, or the end. */
static void scan_next(struct scan *scan)
{
    const struct period *period = scan->period;
    while (reader_left(&scan->left) > 0) {
        struct stream_head head;
        scan->stream = read_slice(&scan->left, STREAM_NAME_BYTES_MAX);
        stream_head_decode(&scan->left, &head);
        CHECK(!scan->left.failed); /* The client library has checked the page. */
        if (head.last < head.first || head.last == 0 || head.time_ms < period->since_ms) continue;
        if (chat_parse(scan->stream, NULL, NULL) == CHAT_INVALID) continue;
        events_ask(scan, STORE_RECORDS_AT, (uint64_t)period->since_ms, head.last);
        return;
    }
    if (!scan->listing.more) {
        scan_end(scan, 0);
        return;
    }
    scan->listing.after = scan->stream;
    client_changed(period->link.client, &scan->listing);
}

static void events_read(struct client_query *request, int err)
{
    struct scan *scan = CONTAINER_OF(request, struct scan, reading);
    struct period *period = scan->period;
    struct slice rows = buf_bytes(&request->query.rows);
    seq_t seq = 0, last = request->query.to;
    bool within = true;
    for (struct record_view record; err == 0 && within && next_record(&rows, &record);) {
        seq = record.seq;
        within = record.time_ms < period->until_ms;
        /* An imported message was written before it was stored. */
        if (within && event_written_ms(&record) == record.time_ms)
            tally_add(&scan->tally, &record, 1);
    }
    if (err != 0) {
        scan_end(scan, err);
    } else if (within && seq != 0 && seq < last) {
        events_ask(scan, STORE_RECORDS, seq + 1, last);
    } else {
        tally_merge(&period->tally, &scan->tally, scan->stream);
        scan_next(scan);
    }
}

static void streams_listed(struct client_changed *request, int err)
{
    struct scan *scan = CONTAINER_OF(request, struct scan, listing);
    scan->left = reader_of(buf_bytes(&request->streams));
    if (err != 0)
        scan_end(scan, err);
    else
        scan_next(scan);
}

int senders_since(struct cli *cli, int64_t since_ms, int64_t until_ms, struct senders *out)
{
    struct period period = {
        .out = out, .since_ms = since_ms, .until_ms = until_ms != 0 ? until_ms : INT64_MAX};
    *out = (struct senders){0};
    int rv = cli_open(cli, &period.link, true);
    if (rv != 0) return rv;
    period.scans_count = client_partitions(period.link.client);
    for (unsigned part = 0; part < period.scans_count; part++) {
        struct scan *scan = mem_zero(sizeof(*scan));
        scan->period = &period;
        scan->listing = (struct client_changed){
            .part = (part_t)part, .limit_count = PAGE_STREAMS, .done = streams_listed};
        client_changed(period.link.client, &scan->listing);
    }
    while (!cli_run(&period.link, &period.done, CLIENT_DEADLINE_MS))
        continue; /* Each request has its own deadline. */
    tally_report(&period.tally, &period.link, out);
    cli_close(&period.link);
    tally_free(&period.tally);
    return 0;
}
