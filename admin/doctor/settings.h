/* admin/doctor/settings.h -- reads the configuration of this machine's front-end. */
#ifndef ADMIN_DOCTOR_SETTINGS_H_
#define ADMIN_DOCTOR_SETTINGS_H_

#include "admin/cli/cli.h"
#include "chatd/doctor/doctor.h"

#define SETTINGS_INSTALLED "/etc/parley/chatd.ini"

/* Read a front-end's configuration from the file at `path`, or from the `parley dev` cluster in
 * `dir`. If both are empty, use SETTINGS_INSTALLED if it exists, and otherwise the default folder
 * of `parley dev`. If `as_service` is set and the process runs as root, it switches to the
 * service's user before reading SETTINGS_INSTALLED.
 *
 * Returns 0, or an exit code after printing an error. The caller frees `config` in either case. */
MUST_CHECK int doctor_settings_read(const char *path, const char *dir, bool as_service,
                                    struct front_config *config);
/* Build a configuration with `origin` as its only setting. chatd's option parser validates and
 * normalizes the value. */
MUST_CHECK int doctor_settings_origin(const char *origin, struct front_config *config);

#endif /* ADMIN_DOCTOR_SETTINGS_H_ */
