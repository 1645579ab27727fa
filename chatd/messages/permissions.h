/* chatd/messages/permissions.h -- sends that are about a message: edits, deletions, reactions,
 * pins, and what is said in its thread.
 *
 * Who wrote the message never changes, so it is looked up before. What can change until the commit
 * point is checked there: that the message is not deleted, and that the sender still has the role.
 * One who may not is refused there as well: so the number has one outcome, whoever asks again.
 * Thread: any; no state. */
#ifndef CHATD_MESSAGES_PERMISSIONS_H_
#define CHATD_MESSAGES_PERMISSIONS_H_

#include "chatd/db/chat_codec.h"
#include "chatd/proto/args.h"
#include "chatd/proto/error.h"

/* What is known of the message, and of the sender. */
struct about_facts {
    enum role role; /* The sender's. */
    bool own;       /* They wrote it. */
    bool readable;  /* They may read it: it came after they joined. */
    bool threaded;  /* It is in a thread itself. */
    bool deletable; /* It is no message, but a member sent it, and `del` may erase it. */
    uint16_t kind;  /* The event's: 0 when it is deleted, trimmed or to come. */
};

/* The transaction's checks, in this order; the number of the one that failed is stored. */
enum about_check { ABOUT_MEMBER, ABOUT_THERE, ABOUT_MAY, ABOUT_HEAD, ABOUT_CHECKS };

/* Fill in all behind ABOUT_MEMBER; ABOUT_HEAD holds, unless the caller puts a check of the head in
 * its place. member: the key of the sender's membership; borrowed. */
void about_checks(enum event_kind kind, seq_t re, const struct about_facts *facts,
                  struct slice member, struct txn_check checks[ABOUT_CHECKS]);
/* Why it was rejected; failed: of its outcome. */
struct fault about_fault(enum event_kind kind, unsigned failed);

/* Refuse a body that is not as PROTOCOL.md says. */
void about_body(enum event_kind kind, const struct op *op, struct args *args);

#endif /* CHATD_MESSAGES_PERMISSIONS_H_ */
