/* chatd/admin/settings.h -- the organization's multiple-choice settings.
 *
 * The settings are attributes of ORG_STREAM, which every worker watches (chatd/live/org.h).
 * Thread: the task's. Errors: those of db_query and db_commit. */
#ifndef CHATD_ADMIN_SETTINGS_H_
#define CHATD_ADMIN_SETTINGS_H_

#include "chatd/db/db.h"

enum org_setting_id {
    SETTING_VISIBILITY,
    SETTING_NOTIFICATIONS,
    SETTING_ENCRYPTION,
    SETTING_NOTIFY_DEFAULT,
    SETTING_SECOND_FACTOR,
    SETTING_ADDRESSES,
    SETTINGS_COUNT
};

struct org_value {
    const char *name, *meaning;
};

struct org_setting {
    const char *key;
    const char *action;         /* The action name that the audit log records for a change. */
    const char *expected;       /* The allowed values, as text for error messages. */
    struct org_value values[4]; /* Terminated by an entry without a name. */
    unsigned initial;           /* The index of the default in `values`. */
};
extern const struct org_setting ORG_SETTINGS[SETTINGS_COUNT];

/* Look up a value by name. Returns NULL if the setting has no such value. */
const struct org_value *setting_value(const struct org_setting *setting, struct slice name);

/* Read or write a setting. setting_read sets *value to an element of setting->values. */
MUST_CHECK int setting_read(struct task *task, const struct org_setting *setting,
                            const struct org_value **value);
MUST_CHECK int setting_write(struct task *task, const struct org_setting *setting,
                             const struct org_value *value);

#endif /* CHATD_ADMIN_SETTINGS_H_ */
