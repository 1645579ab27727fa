/* tests/chatd/lib/store_walk.h -- compares a real store with the table of life cycles. */
#ifndef TESTS_CHATD_LIB_STORE_WALK_H_
#define TESTS_CHATD_LIB_STORE_WALK_H_

#include "chatd/task/task.h"

/* Fail the test for each stream, attribute, cursor or record that has no row in
 * chatd/db/life_cycle/table.c. Dropped attributes count too. */
void expect_life_cycles(struct task *task);

#endif /* TESTS_CHATD_LIB_STORE_WALK_H_ */
