/* admin/cluster/prompt.h -- a last question before a step that an operator may regret.
 *
 * Thread: the main one; it blocks. */
#ifndef ADMIN_CLUSTER_PROMPT_H_
#define ADMIN_CLUSTER_PROMPT_H_

#include <stdbool.h>

/* Whether a person at a terminal can answer. Scripts are never asked. */
bool prompt_possible(void);
/* Ask "Continue? [y/N]" on stderr. Returns whether the answer is yes. */
bool prompt_continue(void);

#endif /* ADMIN_CLUSTER_PROMPT_H_ */
