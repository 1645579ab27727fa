/* admin/check/rules.h -- the rules of `parley check`. Each compares one kind of copy with its
 * source.
 *
 * Thread: the task's. Errors: those of chatd/db/db.h. Tests: consistency_test. */
#ifndef ADMIN_CHECK_RULES_H_
#define ADMIN_CHECK_RULES_H_

#include "chatd/db/db.h"

/* One comparison. */
struct probe {
    struct slice stream;
    struct slice owner;   /* The stream's name without the rule's prefix, such as a user. */
    struct slice subject; /* The attribute's key without the rule's prefix, or empty. */
    bool repair;
    /* The result: 0 if the copy is right. Otherwise, a number that changes when the copy or its
     * source does, so that two changes in progress do not look like one lasting difference. */
    uint64_t difference;
};

struct check_rule {
    const char *name; /* A public name, used in JSON output. */
    const char *problem;
    /* A prefix that ends in a slash, or the name of one stream. NULL: all that store intents. */
    const char *streams;
    const char *keys; /* Probe each attribute with this prefix. NULL: probe the stream once. */
    /* Read both sides afresh. A repair must be safe beside other writers, and may return
     * ERR_REJECTED to be repeated. */
    int (*run)(struct task *task, struct probe *probe);
    bool by_first_part; /* Subjects end at the first slash, and each is probed once. */
};

/* Each table ends with a zeroed row. */
extern const struct check_rule CHAT_RULES[], USER_RULES[], ORG_RULES[];
extern const struct check_rule RETENTION_RULE; /* This one is probed once for the cluster. */

/* Record the result, and return whether the rule should now repair the copy. */
static inline bool probe_differs(struct probe *probe, bool differs, uint64_t versions)
{
    probe->difference = differs ? versions + 1 : 0;
    return differs && probe->repair;
}

/* Set *present to whether the stream has the attribute. */
static inline int attribute_present(struct task *task, struct slice stream, const char *key,
                                    bool *present)
{
    struct item_view item;
    int err = db_get(task, stream, slice_str(key), &item);
    *present = item.version != 0;
    return err;
}

#endif /* ADMIN_CHECK_RULES_H_ */
