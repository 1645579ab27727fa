/* chatd/rpc/rows.h -- the table of operations, in a file for each subject: rows_*.c.
 *
 * Limits that stand there as numbers are those of the op_*.c, which keep them to themselves:
 * tests/chatd/rpc/reference_test.c compares them. */
#ifndef CHATD_RPC_ROWS_H_
#define CHATD_RPC_ROWS_H_

#include "chatd/rpc/ops.h"

#define NEEDED ARG_REQUIRED
#define OPTION ARG_OPTIONAL
#define FIELDS(...) ((const struct field[]){__VA_ARGS__, {0}})
#define NOTHING ((const struct field[]){{0}})

struct op_subject {
    const struct op_row *rows;
    size_t count;
};
extern const struct op_subject TALK_ROWS, GROUPS_ROWS, MINE_ROWS, ORG_ROWS, USER_ROWS, PUSH_ROWS;

#endif /* CHATD_RPC_ROWS_H_ */
