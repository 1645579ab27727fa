/* chatd/accounts/sign_up.c -- see sign_up.h. */
#include "chatd/accounts/sign_up.h"

/* The intent's value is the cluster id, and then these slices. Its subject is the user. */
#define STORED_FIELDS(account)                                                                     \
    &(account)->created_via, &(account)->by, &(account)->chat, &(account)->name, &(account)->rank, \
        &(account)->login, &(account)->login_stream, &(account)->password, &(account)->org

static struct intent intent_for(struct slice user)
{
    return (struct intent){&SIGN_UP_INTENT, slice_str(INVITES_STREAM), .subject = user};
}

int sign_up_begin(struct task *task, struct found_invite *found, const struct account *account)
{
    const struct slice *fields[] = {STORED_FIELDS(account)};
    struct intent intent = intent_for(account->user);
    struct buf *value = task_buf(task);
    buf_u64(value, client_cluster(task->client));
    for (size_t i = 0; i < ARRAY_COUNT(fields); i++)
        buf_slice(value, *fields[i]);
    intent.value = buf_bytes(value);
    return invite_redeem(task, found, intent);
}

int sign_up_finish(struct task *task, const struct account *account)
{
    struct intent intent = intent_for(account->user);
    int err = account_sign_up(task, account, "by an invitation");
    if (err == 0 && intent_load(task, &intent) == 0) (void)intent_complete(task, &intent);
    return err;
}

static int create_account(struct task *task, const struct intent *intent)
{
    struct account account = {.user = intent->subject};
    struct slice *fields[] = {STORED_FIELDS(&account)};
    struct reader r = reader_of(intent->value);
    struct item_view profile; /* Unlike USER_ACCOUNT, this key survives an erasure. */
    /* After a restore, the account would miss the revocations that have been applied. */
    if (read_u64(&r) != client_cluster(task->client)) return 0;
    for (size_t i = 0; i < ARRAY_COUNT(fields); i++)
        *fields[i] = read_slice(&r, VALUE_BYTES_MAX);
    if (r.failed || !id_valid(account.user)) return ERR_CORRUPT;
    int err =
        db_get(task, KEY(USER_STREAM, account.user), slice_str(USER_PROFILE_VERSION), &profile);
    if (err != 0 || profile.version != 0) return err;
    /* The reservation may have expired. If someone else has the login now, leave it to them. */
    if (account.login.len > 0)
        err = login_claim(task, slice_str(""), account.login_stream, account.user);
    if (err == ERR_EXISTS) account.login.len = account.password.len = 0;
    if (err == 0 || err == ERR_EXISTS) err = sign_up_finish(task, &account);
    return err == ERR_NOT_FOUND ? 0 : err;
}

const struct intent_kind SIGN_UP_INTENT = {"sign-up", .run = create_account};

int sign_up_resume(struct task *task, struct slice user)
{
    struct intent intent = intent_for(user);
    int err = intent_load(task, &intent);
    return err != 0 || intent.version == 0 ? err : create_account(task, &intent);
}
