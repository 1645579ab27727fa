/* admin/config/value.h -- one value of a stored setting, with the contents of the file that it
 * names.
 *
 * Format: a string, or for a file {"before": TEXT, "file": BASE64, "after": TEXT}. The path is not
 * stored, so the cluster has no say in where a machine writes.
 * Borrows: the task, whose memory holds all results. Thread: the main one; blocks on files. */
#ifndef ADMIN_CONFIG_VALUE_H_
#define ADMIN_CONFIG_VALUE_H_

#include "admin/config/local.h"

/* Who wrote a value. Its file is read with that user's permissions. */
enum value_author { VALUE_BY_OPERATOR, VALUE_BY_DAEMON };

/* Convert an array of strings to an array of values. Returns NULL, and sets *why, if they cannot be
 * stored. The message never quotes them, because people type a secret in place of its file. */
json_t *values_capture(const struct local *local, const struct shared_setting *setting,
                       const json_t *texts, enum value_author author, const char **why);
/* Return the value's text, with `path` in place of its file. */
const char *value_text(struct task *task, const json_t *value, const char *path);
/* Return the contents of the value's file, which are empty if it has none. */
struct slice value_file(struct task *task, const json_t *value);

#endif /* ADMIN_CONFIG_VALUE_H_ */
