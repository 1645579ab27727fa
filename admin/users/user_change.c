/* admin/users/user_change.c -- see user_change.h. */
#include "admin/users/user_change.h"

#include <stdlib.h>

#include "admin/cli/audit.h"
#include "chatd/db/roster.h"

static int apply(struct cli *cli, const struct user_change *change, struct person_view *user)
{
    struct cli_link *link = cli->link;
    struct audit *audit;
    int rv = change->restricts ? people_find_to_restrict(link, cli->words[0], user)
                               : people_find(link, cli->words[0], change->new_too, user);
    if (rv != 0) return rv;
    if (client_level(link->client) < change->level)
        return cli_fail(EXIT_FAILED, "%s: %s", change->details, err_text(ERR_LEVEL));
    rv = record_begin(cli, link, change->action, user->id, change->details, &audit);
    if (rv != 0) return rv;

    struct db_txn *txn = db_txn(link->task, KEY(USER_STREAM, slice_str(user->id)));
    for (size_t i = 0; i < ARRAY_COUNT(change->sets); i++)
        if (change->sets[i].key.len > 0) db_put(txn, change->sets[i]);
    /* A new version of the profile makes the user's devices read it again. */
    db_set(txn, slice_str(USER_PROFILE_VERSION), slice_str(VALUE_SET));
    int err = db_commit(txn);
    if (err == 0 && change->fences) err = roster_fence_account(link->task, slice_str(user->id));
    record_end(link, audit, err);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", cli->words[0], err_text(err));
    /* The directory shows who is active. If this fails, the next login or change updates it. */
    directory_update(link->client, txn->txn.stream, task_wake, link->task);
    (void)task_wait(link->task);
    return 0;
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
    }
    json_decref(change->json_value);
    return rv;
}
