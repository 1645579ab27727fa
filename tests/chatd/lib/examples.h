/* tests/chatd/lib/examples.h -- runs the example of every operation on a cluster.
 *
 * The state is global, because each test runs in its own process. Errors fail the test. */
#ifndef TESTS_CHATD_LIB_EXAMPLES_H_
#define TESTS_CHATD_LIB_EXAMPLES_H_

#include "chatd/operations.h"
#include "tests/chatd/lib/browser.h"

extern struct cluster cluster;
/* Alice is an administrator, only Zoe has an account, and `shop` is a namespace. */
extern struct talker alice, bob, zoe, shop;
/* The values of the examples' placeholders. */
extern char group[64], file[64], account[64], bot[64], suspended[64], site[64];
extern int asked; /* The id of the latest request. */

/* Start the cluster and connect the users, or stop it. */
void examples_set_up(void);
void examples_tear_down(void);

/* Parse an example, and replace its placeholders. */
json_t *fill(const char *example);
struct talker *caller_of(const struct op_row *row);

/* Send a request, and take ownership of `args`. The caller owns the result: `ask` returns the whole
 * response, and `ask_ok` requires success and returns its `ok`. */
typedef json_t *example_runner(struct talker *who, const char *name, json_t *args);
example_runner ask, ask_ok;

/* Prepare each example, in the order of the table, and pass it to `run`. That works like ask_ok,
 * but may return NULL except for chat.new, bot.add and file.new. */
void run_examples(example_runner *run);
/* After run_examples: remove the bot that posted a button, and click it again. */
void miss_click(void);

#endif /* TESTS_CHATD_LIB_EXAMPLES_H_ */
