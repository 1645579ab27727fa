/* chatd/notify/fcm_access.h -- the OAuth access token for FCM. This module fetches the token on
 * first use, with a service account's key. It keeps the token until shortly before it expires.
 *
 * Owns:   the token, and one request. Borrows: the worker. Thread: the worker's.
 * Format: RFC 7523, as in Google's "Using OAuth 2.0 for server to server applications". */
#ifndef CHATD_NOTIFY_FCM_ACCESS_H_
#define CHATD_NOTIFY_FCM_ACCESS_H_

#include "chatd/config/config_notices.h"
#include "chatd/net/outgoing.h"
#include "chatd/notify/notice.h"

struct worker;

struct fcm_access {
    struct worker *worker;
    /* Called when a fetch ends. `end` is NOTICE_SENT on success, or else the reason for failure. */
    void (*fetched)(struct fcm_access *access, enum notification_result end,
                    const struct outgoing_request *request);
    /* The settings that the token was fetched with. This and the following fields are private. */
    const struct front_fcm *config;
    bool fetching;
    struct outgoing_request request;
    struct buf form, token;
    uint64_t until_ms;
};
/* Call after outgoing_destroy. */
void fcm_access_close(struct fcm_access *access);

/* Get the access token, which stays valid until the next loop iteration. Returns ERR_BUSY during a
 * fetch (call again after `fetched` has run), or ERR_IO if a fetch cannot start. `config` must
 * outlive `access`. */
MUST_CHECK int fcm_access_get(struct fcm_access *access, const struct front_fcm *config,
                              struct slice *token);
/* Report that FCM rejected the Authorization header `header`. If that header holds the cached
 * token, discard the token. */
void fcm_access_refused(struct fcm_access *access, const char *header);

/* Build a token request, without its callback. The request borrows the arguments, and its body is
 * written to `form`. */
struct outgoing_request fcm_access_request(const struct front_fcm *config,
                                           const struct egress *reach, int64_t now_ms,
                                           struct buf *form);

#endif /* CHATD_NOTIFY_FCM_ACCESS_H_ */
