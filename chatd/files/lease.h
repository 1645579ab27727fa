/* chatd/files/lease.h -- a short-lived permission for an upload or download to continue.
 *
 * A transfer can last for hours, and its user can lose access in the meantime. Each access check
 * therefore lets the transfer run for only LEASE_MS. The next check is made when there is more data
 * to transfer, so a stalled transfer costs nothing.
 * Thread: the worker's. Bounds: one check at a time, retried for LEASE_TIMEOUT_MS. */
#ifndef CHATD_FILES_LEASE_H_
#define CHATD_FILES_LEASE_H_

#include "chatd/files/file.h"
#include "chatd/live/http_session.h"

enum {
    LEASE_MS = 2000,
    /* How long to retry a check: enough to outlast a leader election or the user's rate limit. */
    LEASE_TIMEOUT_MS = 30000,
};

/* Embedded in struct transfer, and initially zeroed. */
struct lease {
    /* The arguments and user for file.get, set by the caller. Strings are zero-terminated. */
    char id[FILE_ID_BYTES + 1], chat[CHAT_BYTES_MAX + 1];
    bool upload;
    struct internal_user user;

    struct worker *worker; /* Fields from here on are private. */
    uint64_t until_ms;
    struct renewal *renewal;
    void (*renewed)(struct lease *lease, const struct fault *refusal);
};

/* Start the lease, right after a successful access check. */
void lease_begin(struct lease *lease, struct worker *worker);
bool lease_valid(const struct lease *lease);
/* Check access again. The `renewed` callback runs asynchronously, with a NULL refusal if the
 * transfer may continue. If a check is already running, `renewed` replaces that check's
 * callback. */
void lease_renew(struct lease *lease,
                 void (*renewed)(struct lease *lease, const struct fault *refusal));
void lease_end(struct lease *lease); /* Ends the lease. No callback runs afterwards. */

#endif /* CHATD_FILES_LEASE_H_ */
