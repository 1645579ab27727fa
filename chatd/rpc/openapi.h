/* chatd/rpc/openapi.h -- the OpenAPI 3.1 description of the operation table.
 *
 * Each operation has the schemas NAME.request and NAME.response, and a path unless it needs a
 * WebSocket. Each path and schema is one line, so that changes to chatd/openapi.json can be merged.
 * Thread: any; no state. Tests: reference_test, openapi_test. */
#ifndef CHATD_RPC_OPENAPI_H_
#define CHATD_RPC_OPENAPI_H_

#include "chatd/rpc/ops.h"

/* Append the OpenAPI description of these operations as JSON text. */
void openapi_write(struct buf *out, const struct op_row rows[], size_t count);

#endif /* CHATD_RPC_OPENAPI_H_ */
