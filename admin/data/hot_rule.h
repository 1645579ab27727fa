/* admin/data/hot_rule.h -- the rules that say when the messages of groups and direct chats move to
 * the cold history bucket. Like the default retention policy, the rules are stored in each
 * partition (see raft/part/keep.h).
 *
 * A rule is removed only when `parley cold recall` completes, so a cluster without rules has no
 * cold history.
 *
 * Thread: the functions block, running the connection's event loop.
 * Errors: they return 0 or an ERR_*, unless noted. */
#ifndef ADMIN_DATA_HOT_RULE_H_
#define ADMIN_DATA_HOT_RULE_H_

#include "admin/cli/cli.h"

enum hot_kind { HOT_GROUPS, HOT_DIRECT, HOT_KINDS };

struct hot_rule {
    enum hot_mode {
        HOT_NONE,
        HOT_MOVE,
        HOT_PAUSED,
        HOT_RECALL,
        HOT_MIXED, /* The partitions have different rules, because a command was interrupted. */
    } mode;
    uint64_t age_ms; /* With HOT_MOVE, the age at which messages move to the bucket. */
};

/* Parse the value of --hot-days into `field`, which is a struct hot_rule. */
int hot_rule_parse(void *field, const char *value, const char **why);

MUST_CHECK int hot_rules_read(struct cli_link *link, struct hot_rule out[HOT_KINDS]);
/* Write the rule for one kind of chat, or for both if `kind` is HOT_KINDS. */
MUST_CHECK int hot_rules_write(struct cli_link *link, enum hot_kind kind, struct hot_rule rule);
/* Remove the rules whose mode is still HOT_RECALL. */
MUST_CHECK int hot_rules_end_recall(struct cli_link *link);
/* Check that the cluster can apply `rule`, store the rule, and record the change in the audit log.
 * Returns 0, or an exit code after printing an error. */
MUST_CHECK int hot_rules_set(struct cli *cli, enum hot_kind kind, struct hot_rule rule);

bool hot_rules_any(const struct hot_rule rules[HOT_KINDS]);
json_t *hot_rules_json(const struct hot_rule rules[HOT_KINDS]); /* The caller frees the result. */
void hot_rules_print(const struct hot_rule rules[HOT_KINDS]);

#endif /* ADMIN_DATA_HOT_RULE_H_ */
