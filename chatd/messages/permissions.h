/* chatd/messages/permissions.h -- who may send, edit, delete, react to and pin a message.
 *
 * This file only decides. send_checks.c enforces its decisions at the commit point.
 * Thread: any; no state. Tests: rights_test, about_test. */
#ifndef CHATD_MESSAGES_PERMISSIONS_H_
#define CHATD_MESSAGES_PERMISSIONS_H_

#include "chatd/rpc/permission.h"

/* The lowest role that may send an event of this kind. EVENT_NONE is `void`. */
const struct permission *send_permission(enum event_kind kind);

/* In a larger group, only owners, admins and bots may mention everybody. */
enum { MENTION_ALL_MEMBERS_MAX = 100 };
bool may_mention_all(enum role role, size_t members_count);

/* The event that a send changes, or in whose thread it replies. */
struct target {
    uint16_t kind;  /* 0 if it is deleted, has expired or does not exist. */
    bool own;       /* The sender wrote it. */
    bool readable;  /* The chat's history setting lets the sender read it. */
    bool threaded;  /* It is a reply in a thread. */
    bool deletable; /* It is not a message, but a member sent it, so `del` applies to it. */
    bool reaction;  /* It is deletable, and a reaction. */
};

enum verdict {
    VERDICT_DENIED,
    VERDICT_ALLOWED,
    VERDICT_BY_ROLE, /* Allowed, provided that the sender still has the role. */
};
/* Whether a sender who has send_permission may apply kind to this target. */
enum verdict target_verdict(enum event_kind kind, enum role role, const struct target *target);
/* The refusal for VERDICT_DENIED. */
struct fault target_fault(enum event_kind kind);

#endif /* CHATD_MESSAGES_PERMISSIONS_H_ */
