/* chatd/admin/settings.c -- see settings.h. */
#include "chatd/admin/settings.h"

#include "chatd/db/audit.h"
#include "chatd/db/conflicts.h"
#include "log/base/bytes.h"

const struct org_setting ORG_SETTINGS[SETTINGS_COUNT] = {
    [SETTING_VISIBILITY] = {.key = ORG_PEOPLE,
                            .action = "org.people",
                            .expected = "all or shared",
                            .values = {{PEOPLE_ALL, "users see everyone in the organization"},
                                       {PEOPLE_SHARED,
                                        "users see only people who share a channel with them"}}},
    [SETTING_NOTIFICATIONS] =
        {.key = ORG_NOTICES,
         .action = "org.notices",
         .expected = "text, name or none",
         .values = {{NOTICES_TEXT, "push notifications show the sender and the text"},
                    {NOTICES_NAME, "push notifications show the sender and the chat"},
                    {NOTICES_NONE, "push notifications say only that there is a message"}}},
    [SETTING_ENCRYPTION] =
        {.key = ORG_ENCRYPTION,
         .action = "org.encrypt",
         .expected = "off, allowed or default",
         .values =
             {{ENCRYPTION_OFF,
               "users cannot turn on end-to-end encryption; encrypted chats stay encrypted"},
              {ENCRYPTION_ALLOWED,
               "users can turn on end-to-end encryption in direct messages and private channels"},
              {ENCRYPTION_DEFAULT,
               "new direct messages and small private channels are end-to-end encrypted"}},
         .initial = 1},
    [SETTING_NOTIFY_DEFAULT] =
        {.key = ORG_NOTIFY_RULE,
         .action = "org.notify",
         .expected = "all or mentions",
         .values = {{NOTIFY_ALL, "by default, users are notified of every message"},
                    {NOTIFY_MENTIONS,
                     "by default, users are notified of direct messages, mentions and keywords"}}},
    [SETTING_SECOND_FACTOR] =
        {.key = ORG_FACTOR,
         .action = "org.factor",
         .expected = "optional, admins or everyone",
         .values = {{FACTOR_OPTIONAL, "a second factor is optional"},
                    {FACTOR_ADMINS, "administrators need an authenticator app or a passkey"},
                    {FACTOR_EVERYONE, "everyone needs an authenticator app or a passkey"}}},
    [SETTING_ADDRESSES] =
        {.key = ORG_ADDRESSES,
         .action = "org.addresses",
         .expected = "hidden or members",
         .values = {{ADDRESSES_HIDDEN, "users do not see each other's email addresses"},
                    {ADDRESSES_MEMBERS, "members and bots can see and look up email addresses"}}},
};

const struct org_value *setting_value(const struct org_setting *setting, struct slice name)
{
    for (const struct org_value *value = setting->values; value->name != NULL; value++)
        if (slice_is(name, value->name)) return value;
    return NULL;
}

int setting_read(struct task *task, const struct org_setting *setting,
                 const struct org_value **value)
{
    struct item_view item;
    int err = db_get(task, slice_str(ORG_STREAM), slice_str(setting->key), &item);
    if (err != 0) return err;
    *value = setting_value(setting, item.value);
    if (*value == NULL) *value = &setting->values[setting->initial];
    return 0;
}

static int try_write(struct task *task, const struct org_setting *setting,
                     const struct org_value *value)
{
    struct slice key = slice_str(setting->key), name = slice_str(value->name);
    struct item_view stored;
    int err = db_get(task, slice_str(ORG_STREAM), key, &stored);
    if (err != 0) return err;
    struct db_txn *txn = db_txn(task, slice_str(ORG_STREAM));
    db_set(txn, key, name);
    txn->decisive = true;
    /* Storing the default changes nothing now, but keeps an upgrade from choosing another value. */
    if (stored.version == 0 && value == &setting->values[setting->initial]) {
        db_if_absent(txn, key);
        audit_skip(task);
        return db_commit(txn);
    }
    return audit_commit(txn, setting->action, slice_str(""), name);
}

int setting_write(struct task *task, const struct org_setting *setting,
                  const struct org_value *value)
{
    return RETRY_CONFLICTS(task, try_write(task, setting, value));
}
