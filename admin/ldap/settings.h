/* admin/ldap/settings.h -- startup code that the `parley ldap` commands share. */
#ifndef ADMIN_LDAP_SETTINGS_H_
#define ADMIN_LDAP_SETTINGS_H_

#include "admin/doctor/settings.h"
#include "chatd/provision/ldap_sync.h"

#define CONFIG_HELP "Read the LDAP settings from FILE (default: " SETTINGS_INSTALLED ")"

/* Connect to the cluster, and read a front-end's LDAP settings, which are allocated from
 * cli->link->task. `path` is the value of --config. Returns 0, or an exit code after printing an
 * error. */
MUST_CHECK int ldap_command_begin(struct cli *cli, const char *path, bool dry_run,
                                  const struct ldap_settings **settings);

#endif /* ADMIN_LDAP_SETTINGS_H_ */
