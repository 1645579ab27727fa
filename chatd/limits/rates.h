/* chatd/limits/rates.h -- rate limits per user, chat and IP address.
 *
 * Each user, chat and address has a token bucket that holds RATE_BURST_S seconds' worth of
 * requests. Workers count independently, so a client that connects to several workers gets the full
 * rate from each one. Only logins and emails are counted per front-end. When a limit is exceeded,
 * the functions below return false, and set *fault to an error with the retry delay.
 * Thread: the worker's. Bounds: buckets are evicted soon after they have refilled. */
#ifndef CHATD_LIMITS_RATES_H_
#define CHATD_LIMITS_RATES_H_

#include "chatd/proto/error.h"
#include "log/base/base.h"

struct session;
struct worker;

enum {
    RATE_BURST_S = 10,
    RATE_HOOK_DEFAULT = 10, /* Requests per second to one webhook; allows a burst of 100 alerts. */
    RATE_REPORTS_PER_MIN = 5, /* Per user. Each per-minute limit is also its burst size. */
    RATE_CALLS_PER_MIN = 30,  /* Group call joins per user. */
    RATE_LINKS_PER_MIN = 30,  /* Link previews per user. */
    RATE_TESTS_PER_MIN = 5,   /* Test notifications per user. */
    RATE_TRIES = 10,          /* Failed logins allowed in a burst, per login name and address. */
    RATE_TRY_S = 600,         /* Seconds between attempts once RATE_TRIES is used up. */
    /* Failed logins allowed in a burst, per address. A whole office may share one address. */
    RATE_ADDRESS_TRIES = 50,
    RATE_ADDRESS_TRY_S = 10, /* Seconds between attempts once RATE_ADDRESS_TRIES is used up. */
    RATE_MAILS_PER_MIN = 10, /* Emails requested per IP address. */
};

struct rate; /* A bucket in the worker's table, which only rates.c writes. */

/* Count a request against the session's user and address. */
MUST_CHECK bool rate_request(struct session *session, struct fault *fault);
/* Count a message against the chat's rate limit. Call this only for members, or an outsider could
 * exhaust the limit. */
MUST_CHECK bool rate_message(struct worker *worker, struct slice chat, struct fault *fault);
/* Count a server-side copy, such as a forwarded message, as one request per KiB. */
MUST_CHECK bool rate_copy(struct session *session, size_t bytes, struct fault *fault);
/* Count a message against `limit-message-bytes`, and charge its indexing to the user's budget. */
MUST_CHECK bool rate_bytes(struct session *session, size_t bytes, struct fault *fault);
/* Count an abuse report. The limit is low because a person has to read each one. */
MUST_CHECK bool rate_report(struct session *session, struct fault *fault);
/* Count joining a group call. Joins are limited because each is pushed to all members. */
MUST_CHECK bool rate_call(struct session *session, struct fault *fault);
/* Count a page fetch for a link preview. */
MUST_CHECK bool rate_link(struct session *session, struct fault *fault);
/* Count a test notification. */
MUST_CHECK bool rate_push_test(struct session *session, struct fault *fault);
/* Count an HTTP request from this address, regardless of the user. */
MUST_CHECK bool rate_address(struct worker *worker, uint64_t address, struct fault *fault);
/* Count a login attempt for `name` from this address. */
MUST_CHECK bool rate_login(struct worker *worker, uint64_t address, struct slice name,
                           struct fault *fault);
/* Call after a successful login. Refunds the attempt that rate_login counted, and clears the
 * failures for `name` from this address. */
void rate_succeeded(struct worker *worker, uint64_t address, struct slice name);
/* Undo one rate_login for this name, because the password could not be checked. */
void rate_refund_login(struct worker *worker, uint64_t address, struct slice name);
/* Count a request from this address to send an email. */
MUST_CHECK bool rate_mail(struct worker *worker, uint64_t address, struct fault *fault);
/* Count a request for the webhook whose bot id is `user`. */
MUST_CHECK bool rate_hook(struct worker *worker, struct slice user, struct fault *fault);
void rates_destroy(struct worker *worker);

#endif /* CHATD_LIMITS_RATES_H_ */
