/* chatd/db/preview.h -- who may preview a group, that is, read it without joining.
 *
 * A group allows previews while it has the attribute CHAT_PREVIEW, which is written together with
 * its settings (chatd/db/group_state.h). The settings must make the group open and its whole
 * history visible, so a preview shows only what the user could read by joining. The "preview" key
 * in the settings is not enough by itself. Clients have always been able to store arbitrary keys
 * there, so an old key with that name may mean something else.
 * Thread: the task's. Errors: those of db_query. Tests: channels_test. */
#ifndef CHATD_DB_PREVIEW_H_
#define CHATD_DB_PREVIEW_H_

#include "chatd/db/db.h"

/* Check whether the user may preview groups at all. Guests and bots may not. Previews are also
 * disabled by `parley org visibility shared`, because they would reveal users who share no group
 * with the viewer. */
MUST_CHECK int preview_user_allowed(struct task *task, struct slice user, bool *allowed);

/* Make a query on a group fail unless the group allows previews and has not banned the user. These
 * checks are atomic with the read, and replace any checks that the query had. */
void preview_require(struct task *task, struct slice user, struct store_query *query);

/* Whether the conditions of preview_user_allowed and preview_require both hold now. */
MUST_CHECK int preview_allowed(struct task *task, struct slice user, struct slice chat,
                               bool *allowed);

#endif /* CHATD_DB_PREVIEW_H_ */
