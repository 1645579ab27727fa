/* admin/config/ini.h -- writes and edits the daemons' configuration files.
 *
 * Thread: any; ini_replace blocks. Format: raft/program/settings.h. */
#ifndef ADMIN_CONFIG_INI_H_
#define ADMIN_CONFIG_INI_H_

#include "raft/program/shared_settings.h"

/* Append the line `name = value`, with quotes if it needs them. Returns false, and appends nothing,
 * if no line can hold this value. */
bool ini_put(struct buf *out, const char *name, const char *value);
/* Append the daemon's valid UTF-8 file `text`, without the settings that the object `names` has.
 * Lines with only a comment are kept. */
void ini_remove(struct slice text, const char *daemon, const json_t *names, struct buf *out);
/* Replace an existing file atomically, and keep its owner and mode. Returns 0, or an exit code
 * after its message. */
MUST_CHECK int ini_replace(const char *path, struct slice text);

#endif /* ADMIN_CONFIG_INI_H_ */
