/* chatd/live/org.h -- a worker's cache of the organization's settings.
 *
 * The settings are attributes of the stream sys/org. `parley org` writes that stream, and every
 * worker subscribes to it. If the setting "people" is PEOPLE_SHARED, users see each other only if
 * they share a group (chatd/live/visibility.h). Otherwise everybody sees everybody.
 * Thread: the worker's. */
#ifndef CHATD_LIVE_ORG_H_
#define CHATD_LIVE_ORG_H_

#include "chatd/db/lease.h"
#include "chatd/proto/limits.h"
#include "log/env/env.h"

struct client_tail;
struct worker;

/* A callback that pushes a changed setting to all connections of the worker. */
typedef void org_announce(struct worker *worker, const char *field, struct slice value);

/* Per-worker state. Only org.c writes it. */
struct org {
    struct client_tail *tail;
    struct env_timer retry;
    bool known, shared;
    bool notify_mentions; /* The default notification rule is NOTIFY_MENTIONS. */
    enum org_notices notices;
    enum factor_policy factor;
    struct leases renewals; /* See ORG_LEASE. */
    const char *encryption; /* One of the ENCRYPTION_ values, or NULL if no policy is set. */
    const char *announced;  /* The encryption policy last pushed to sessions, or NULL. */
    bool encrypted;         /* Some chat has been encrypted. */
    uint64_t emoji;         /* A hash of ORG_EMOJI, or 0. */
    struct org_application *unconfirmed; /* See ORG_UNCONFIRMED. */
    org_announce *announce;
    int64_t trace_ms; /* When tracing of the user `traced` ends; 0 if tracing is off. */
    char traced[ID_BYTES_MAX];
    uint8_t traced_len;
};

/* Start following the settings. `announce` is called when the encryption policy or the custom emoji
 * are first loaded, and when they change. */
void org_open(struct worker *worker, org_announce *announce);
void org_close(struct worker *worker); /* Call before client_destroy. */
/* Whether all users can see each other. False until the settings have loaded. */
bool org_open_to_all(const struct worker *worker);
/* The encryption policy for `hello`. It is "unknown" until it has been read. */
const char *org_encryption(const struct worker *worker);
/* Whether an operator has yet to confirm that the application was reset after a restore. */
bool org_is_unconfirmed(const struct worker *worker, struct slice application);
/* Whether `parley trace` is following this user's requests (see request_log.h). */
bool org_traces(const struct worker *worker, struct slice user);

#endif /* CHATD_LIVE_ORG_H_ */
