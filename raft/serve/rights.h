/* raft/serve/rights.h -- which request which role may make.
 *
 * The role is that of the client's certificate. Where nobody asks for certificates, everybody may
 * do what an operator may.
 * Thread: any. Tests: serve_rights_test. */
#ifndef RAFT_SERVE_RIGHTS_H_
#define RAFT_SERVE_RIGHTS_H_

#include "raft/program/cert.h"
#include "raft/wire/wire.h"

/* stream: what the request is about; empty: no stream. */
bool rights_allow(enum cert_role role, enum wire_kind kind, struct slice stream);
/* In addition, for WIRE_QUERY. */
bool rights_allow_query(enum cert_role role, enum store_query_kind kind);

#endif /* RAFT_SERVE_RIGHTS_H_ */
