/* chatd/admin/op_settings.c -- admin.settings and admin.set: the settings of the organization. */
#include "chatd/admin/settings.h"
#include "chatd/db/access_rows.h"
#include "chatd/live/permit.h"
#include "chatd/rpc/rpc.h"

static const char *const NAMES[SETTINGS_COUNT] = {
    [SETTING_VISIBILITY] = "visibility",       [SETTING_NOTIFICATIONS] = "notifications",
    [SETTING_ENCRYPTION] = "encryption",       [SETTING_NOTIFY_DEFAULT] = "notify_default",
    [SETTING_SECOND_FACTOR] = "second_factor", [SETTING_ADDRESSES] = "addresses"};

static int op_admin_settings(struct rpc *rpc)
{
    for (size_t i = 0; i < SETTINGS_COUNT; i++) {
        const struct org_value *value;
        int err = setting_read(rpc->task, &ORG_SETTINGS[i], &value);
        if (err != 0) return err;
        out_key_string(rpc->reply, NAMES[i], slice_str(value->name));
    }
    return 0;
}

/* Refuse a second-factor policy that would block the session that asks for it. */
static int check_own_factor(struct rpc *rpc, const struct org_value *policy)
{
    struct slice rows;
    if (rpc->browser.len == 0) return 0;
    int err = access_rows_get(rpc->task, rpc->user_stream, &rows, NULL);
    if (err != 0 || !factor_missing(factor_policy_of(slice_str(policy->name)),
                                    factor_state_of(rows, rpc->browser, true)))
        return err;
    return rpc_fail(
        rpc, FAULT_DENIED,
        "this would block you: first set up an authenticator app, or log in with a passkey");
}

static int op_admin_set(struct rpc *rpc)
{
    const struct org_setting *setting = &ORG_SETTINGS[arg_choice(rpc->args, "setting")];
    const struct org_value *value = setting_value(setting, arg_text(rpc->args, "value"));
    if (value == NULL) return rpc_fail(rpc, FAULT_FIELD, "value must be %s", setting->expected);
    int err = setting == &ORG_SETTINGS[SETTING_SECOND_FACTOR] ? check_own_factor(rpc, value) : 0;
    return err != 0 ? err : setting_write(rpc->task, setting, value);
}

const struct op_row SETTINGS_OPS[] = {
    {.name = "admin.settings",
     .guards = GUARD_READ_ONLY,
     .run = op_admin_settings,
     .flags = OP_ORG_ADMIN,
     .does = "Returns the settings of the organization. For its administrators.",
     .fields = NO_FIELDS,
     .answers = FIELDS(
         ALWAYS("visibility", "string",
                "whom users can see: `all`, or `shared` for those who share a channel with them"),
         ALWAYS("notifications", "string",
                "how much of a message a push notification shows: `text`, `name` or `none`"),
         ALWAYS("encryption", "string",
                "the end-to-end encryption policy: `off`, `allowed` or `default`"),
         ALWAYS("notify_default", "string",
                "what notifies a user who has not chosen a rule: `all` or `mentions`"),
         ALWAYS("second_factor", "string",
                "who must set up a second factor: `optional`, `admins` or `everyone`"),
         ALWAYS("addresses", "string",
                "who sees email addresses: `members`, which includes bots, or `hidden`")),
     .example = "{}",
     .answer = "{\"visibility\":\"all\",\"notifications\":\"text\",\"encryption\":\"allowed\","
               "\n           \"notify_default\":\"all\",\"second_factor\":\"optional\","
               "\n           \"addresses\":\"members\"}"},

    {.name = "admin.set",
     .audit_when = "a change",
     .run = op_admin_set,
     .flags = OP_ORG_ADMIN,
     .does = "Changes one setting of the organization. For its administrators. A `second_factor` "
             "that would block the caller's own session gets 403 `DENIED`.",
     .fields = FIELDS(REQUIRED("setting", CHOICE,
                               "the name of a field that `admin.settings` returns", CHOICES(NAMES)),
                      REQUIRED("value", STRING, "one of that field's values", .max = 32)),
     .answers = NO_FIELDS,
     .example = "{\"setting\":\"notifications\",\"value\":\"text\"}",
     .answer = "{}"},
    {0},
};
