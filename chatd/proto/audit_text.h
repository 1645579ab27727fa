/* chatd/proto/audit_text.h -- the table of audit actions, with an English sentence for each.
 *
 * A new action needs a row here, or the tests fail when it is recorded. audit_text.test.mjs then
 * asks for its sentence in the admin console. Thread: any. */
#ifndef CHATD_PROTO_AUDIT_TEXT_H_
#define CHATD_PROTO_AUDIT_TEXT_H_

#include "log/base/codec.h"

/* Whether the table has a sentence for the action. */
bool audit_action_is_known(struct slice what);

/* `label` returns the text to show for the id of a user or chat. */
struct audit_names {
    const char *(*label)(void *arg, struct slice id);
    void *arg;
};
/* Append a description of an audit event. `what` and `how` are as recorded (chatd/db/audit.h); `on`
 * is the target's display name. Unknown actions are printed as recorded. */
void audit_describe(const char *what, const char *on, const char *how, struct audit_names names,
                    struct buf *out);

#endif /* CHATD_PROTO_AUDIT_TEXT_H_ */
