/* chatd/config/values.h -- reading the values of settings, for the functions that set them.
 *
 * Thread: any; no state. */
#ifndef CHATD_CONFIG_VALUES_H_
#define CHATD_CONFIG_VALUES_H_

#include "log/base/base.h"

/* Replace *text with a copy of value. Returns -1 if value is empty. */
MUST_CHECK int config_text(char **text, const char *value, const char **why);
/* Read a key file without its final newline. The caller frees the result. NULL: it is unreadable.
 */
char *config_file(const char *path, size_t *bytes);

#endif /* CHATD_CONFIG_VALUES_H_ */
