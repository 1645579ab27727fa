/* raft/serve/rights.h -- role-based authorization of requests.
 *
 * The role comes from the client's certificate. If certificates are not required, every client has
 * operator rights.
 * Thread: any. Tests: serve_rights_test. */
#ifndef RAFT_SERVE_RIGHTS_H_
#define RAFT_SERVE_RIGHTS_H_

#include "raft/program/cert.h"
#include "raft/wire/wire.h"

/* Whether `role` may make this request. `stream` is the request's target, or empty if it has
 * none. */
bool rights_allow(enum cert_role role, enum wire_kind kind, struct slice stream);
/* Whether `role` may run this kind of WIRE_QUERY. Check this in addition to rights_allow. */
bool rights_allow_query(enum cert_role role, enum store_query_kind kind);

#endif /* RAFT_SERVE_RIGHTS_H_ */
