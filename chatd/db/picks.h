/* chatd/db/picks.h -- reads the records with the given seqs from a stream, page by page.
 *
 * Owns:   its query and the list of seqs, until done. Thread: the loop's.
 * Bounds: QUERY_PICKS_MAX seqs; one page is in memory at a time. */
#ifndef CHATD_DB_PICKS_H_
#define CHATD_DB_PICKS_H_

#include "raft/client/client.h"

/* A read request. The caller owns it, zeroes it, and sets the first three fields. */
struct picks {
    /* Called in order for each record that has not expired. `record` is valid only during the call.
     * A record in cold history is passed as a stub (RECORD_COLD), because loading a user's inbox
     * must not wait for S3. */
    void (*each)(struct picks *picks, const struct record_view *record);
    void (*done)(struct picks *picks, int err); /* Runs once, asynchronously. */
    struct buf seqs; /* The seqs to read, as u64 values in ascending order. */

    struct client *client; /* Fields from here on are private. */
    struct client_query query;
};

/* Start reading. picks->seqs must not be empty, and `stream` must stay valid until `done` runs. */
void picks_read(struct picks *picks, struct client *client, struct slice stream);

#endif /* CHATD_DB_PICKS_H_ */
