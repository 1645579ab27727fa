/* raft/wire/denylist.h -- the revoked certificates of a cluster, which are a part of its map.
 *
 * An entry names a holder, such as "node 3" or "operator anna", and a cutoff. It covers all of that
 * holder's certificates whose validity starts at or before the cutoff. A renewal keeps the start of
 * the certificate that it replaces (admin/certs/authority.h), so it is covered too, while a new
 * certificate is not. Serial numbers would not do: renewals are made offline, and nobody may have
 * a copy of the certificate that must be revoked.
 *
 * Thread: any. Units: ms since 1970. Format: {"HOLDER": CUTOFF, ...}. Tests: revoke_test. */
#ifndef RAFT_WIRE_DENYLIST_H_
#define RAFT_WIRE_DENYLIST_H_

#include "raft/program/cert.h"

struct json_t;

enum {
    DENYLIST_MAX = 256,
    DENYLIST_LEVEL = 15, /* Older nodes would not enforce the list, and would reject a long one. */
    /* A certificate's validity starts this long before it is issued, to allow for clock skew. */
    CERT_BACKDATE_MS = 3600 * 1000,
};

struct denylist {
    struct denylist_entry {
        char holder[CERT_TEXT_BYTES];
        int64_t cutoff_ms;
    } entries[DENYLIST_MAX];
    unsigned count;
};

/* Return the entry that just covers this certificate. */
struct denylist_entry denylist_entry_of(const X509 *x509);
/* Return an entry for a holder. For a node, `name` is its number. */
struct denylist_entry denylist_entry_for(enum cert_role role, const char *name, int64_t cutoff_ms);

/* Whether the list already covers every certificate that `entry` does. */
bool denylist_covers(const struct denylist *list, struct denylist_entry entry);
/* Add an entry, or raise its holder's cutoff. A full list drops its oldest entry if that one's
 * cutoff is before `obsolete_ms`, and otherwise returns false. */
bool denylist_add(struct denylist *list, struct denylist_entry entry, int64_t obsolete_ms);
/* Add all entries of `other`. If they do not fit, the oldest are dropped. */
void denylist_merge(struct denylist *list, const struct denylist *other);

/* Add the entries of a JSON object, which may be NULL. Returns false if it is invalid. */
MUST_CHECK bool denylist_parse(const struct json_t *object, struct denylist *list);
struct json_t *denylist_json(const struct denylist *list); /* The caller frees the result. */

#endif /* RAFT_WIRE_DENYLIST_H_ */
