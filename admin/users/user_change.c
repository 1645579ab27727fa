/* admin/users/user_change.c -- see user_change.h. */
#include "admin/users/user_change.h"

#include <stdlib.h>

#include "chatd/erasure/erase.h"

static int apply(struct cli *cli, const struct user_change *change, struct person_view *user)
{
    struct cli_link *link = cli->link;
    int rv = change->restricts ? people_find_to_restrict(link, cli->words[0], user)
                               : people_find(link, cli->words[0], change->allow_new, user);
    if (rv != 0) return rv;

    struct db_txn *txn = db_txn(link->task, KEY(USER_STREAM, slice_str(user->id)));
    db_if_absent(txn, intent_key(link->task, &(struct intent){.kind = &ERASURE_INTENT}));
    int err = user_state_commit(txn, &change->state);
    if (err == ERR_REJECTED)
        return cli_fail(EXIT_FAILED, "%s is being erased, which cannot be undone", cli->words[0]);
    return err == 0 ? 0 : cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
}

int user_change(struct cli *cli, const struct user_change *change)
{
    struct person_view *user = person_new(cli->link->task);
    int rv = apply(cli, change, user);
    if (rv == 0) {
        char *name = person_text(user);
        rv = output_result(
            json_pack("{s:s, s:O}", "user", user->id, change->json_key, change->json_value),
            "%s %s%s\n", name, change->result, user->known ? "" : "; they have never logged in");
        free(name);
        if (user->ldap && change->ldap_undoes != NULL)
            output_note("parley: the account is linked to LDAP, so the sync will undo this %s\n",
                        change->ldap_undoes);
        if (!change->restricts && person_is_unconfirmed(user, env_wall_ms(cli->link->env)))
            output_note("parley: however, " UNCONFIRMED_ADVICE "\n");
        if (change->then != NULL) change->then(cli->link->task, user->id);
    }
    json_decref(change->json_value);
    return rv;
}
