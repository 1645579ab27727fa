/* admin/config/apply.h -- brings this machine up to date with the stored settings.
 *
 * Thread: blocks, and runs the event loop. Errors: 0, or an exit code after its message. */
#ifndef ADMIN_CONFIG_APPLY_H_
#define ADMIN_CONFIG_APPLY_H_

#include "admin/config/stored.h"

/* Write the settings to this machine for `parley config import`. `sources` maps the stored_name of
 * each imported setting that names files to its local values. Later runs report changes to those.
 */
MUST_CHECK int apply_imported(struct stored *stored, const json_t *sources);

#endif /* ADMIN_CONFIG_APPLY_H_ */
