/* chatd/accounts/qr_request.h -- stores a pending login by QR code, which route_qr.c advances.
 *
 *     QR_SHOWN --a phone presents the code--> QR_SCANNED --the desktop approves--> QR_APPROVED
 *
 * The phone can cancel in any state. The request then stays as QR_CANCELED, to tell the desktop.
 *
 * The desktop is the logged-in browser that shows the code, and the phone is the browser that wants
 * to log in. The request is the attribute USER_QR_LOGIN of the user's stream, so any front-end can
 * serve any step. Its code has the form <user>.<secret>, and follows #qr= in the URL. Everything
 * that invalidates reset links (reset_link.h) also invalidates the request.
 *
 * Thread: the task's. Bounds: one request per user; a new one replaces it. Format: log/FORMAT.md.
 * Tests: qr_login_test. */
#ifndef CHATD_ACCOUNTS_QR_REQUEST_H_
#define CHATD_ACCOUNTS_QR_REQUEST_H_

#include "chatd/db/db.h"

enum {
    QR_STEP_MS = 2 * 60 * 1000, /* The request expires this long after it entered its state. */
    QR_CHECK_BYTES = 6,
};

enum qr_state { QR_SHOWN, QR_SCANNED, QR_APPROVED, QR_CANCELED, QR_STATES };

struct qr_request {
    enum qr_state state;
    int64_t since_ms; /* For the phone's session; see struct browser_login. */
    uint64_t cut;     /* The version of USER_RESET_CUT when the request was created. */
    /* The hashes of the code's secret, the desktop's cookie and the phone's key. */
    struct slice secret, desktop, phone;
    struct slice agent; /* The phone's user agent. */
    struct slice check; /* The digits that both screens show. */
    struct slice user;  /* Set by qr_request_read; not stored. */
};

/* Read the request that `code` belongs to. *txn receives a transaction that commits only while the
 * request is unchanged and valid, and its desktop is logged in. Returns ERR_NOT_FOUND if the code
 * is unknown, used or expired, or the account is deactivated. */
MUST_CHECK int qr_request_read(struct task *task, struct slice code, struct qr_request *request,
                               struct db_txn **txn);
/* Make `txn` store the request, which then lasts for QR_STEP_MS. The request is copied. */
void qr_request_put(struct db_txn *txn, const struct qr_request *request);

#endif /* CHATD_ACCOUNTS_QR_REQUEST_H_ */
