/* chatd/operations.h -- the registry of all operations and routes, and request dispatch. */
#ifndef CHATD_OPERATIONS_H_
#define CHATD_OPERATIONS_H_

#include "chatd/rpc/ops.h"

/* op_rows returns all operations, in the order of the API reference. op_row_find returns the
 * operation with this name, or NULL. */
const struct op_row *op_rows(size_t *count);
const struct op_row *op_row_find(const char *name);
/* Return the HTTP route at `index`, or NULL if `index` is past the last route. */
const struct op_row *route_row(size_t index);
/* Return the operations that every `hello` response lists as features (chatd/sync/features.h). The
 * result is in static storage. */
struct slice ops_announced(void);
/* Append the generated part of REFERENCE.md. */
void ops_reference(struct buf *out);
/* The OpenAPI description (chatd/rpc/openapi.h), in static storage. */
struct slice ops_openapi(void);

/* Callbacks for worker_create. ops_line handles one line of a client's frame, and ops_request
 * handles an HTTP request (routes.c). */
void ops_line(struct session *session, struct slice line);
void ops_request(struct worker *worker, struct request *request, const struct asked *asked);

#endif /* CHATD_OPERATIONS_H_ */
