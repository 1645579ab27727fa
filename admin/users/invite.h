/* admin/users/invite.h -- invitations that operators make. */
#ifndef ADMIN_USERS_INVITE_H_
#define ADMIN_USERS_INVITE_H_

#include "admin/cli/cli.h"
#include "chatd/proto/secret.h"

/* Make one, as cli's options say. 0, or an exit code after its message. */
MUST_CHECK int invite_link(struct cli *cli, struct cli_link *link, char code[SECRET_BYTES + 1]);

/* Where people open the page, without a slash behind: where --url says, else at the first front-end
 * of `parley dev`. 0, or an exit code after its message. */
MUST_CHECK int invite_page(struct cli *cli, char out[CLI_PATH_BYTES]);

#endif /* ADMIN_USERS_INVITE_H_ */
