/* chatd/config/values.h -- parsers for the values of settings.
 *
 * Each parser stores the parsed `value` in its first argument and returns 0. On failure it returns
 * -1 and sets *why to a static message. A parser with an `allowed` argument uses that as the
 * message. A previously stored string is freed. Thread: any; no state. */
#ifndef CHATD_CONFIG_VALUES_H_
#define CHATD_CONFIG_VALUES_H_

#include "log/env/env.h"

/* The most items in a list. `parley dev` passes three origins for each of up to 16 front-ends. */
enum { CONFIG_LIST_MAX = 64 };
enum { KEY_FILE_BYTES_MAX = 16 * 1024 };

/* Set *flag to true, for an option that takes no value. */
MUST_CHECK int config_flag(bool *flag, const char *value, const char **why);
/* Set *flag to true if `value` equals `yes`, and to false if it equals `no`. Case is ignored. */
MUST_CHECK int config_choice(bool *flag, const char *value, const char **why, const char *yes,
                             const char *no, const char *allowed);
/* Parse on/off, true/false, yes/no or 1/0. *off is true if the option is turned off. */
MUST_CHECK int config_off(bool *off, const char *value, const char **why);
MUST_CHECK int config_number(uint64_t *number, const char *value, const char **why, uint64_t min,
                             uint64_t max, const char *allowed);
/* Parse a number with an optional unit (raft/program/options.h). */
MUST_CHECK int config_bytes(uint64_t *number, const char *value, const char **why, uint64_t min,
                            uint64_t max, const char *allowed);
MUST_CHECK int config_seconds(uint64_t *number, const char *value, const char **why, uint64_t min,
                              uint64_t max, const char *allowed);
MUST_CHECK int config_address(struct env_address *address, const char *value, const char **why);

/* Store a copy of a nonempty string. config_checked also validates it with `is_valid`. config_path
 * accepts only an absolute path. */
MUST_CHECK int config_text(char **text, const char *value, const char **why);
MUST_CHECK int config_checked(char **text, const char *value, const char **why,
                              bool (*is_valid)(const char *value), const char *allowed);
MUST_CHECK int config_path(char **path, const char *value, const char **why);
/* Store the contents of the file at the path `value`. The file must not be empty. */
MUST_CHECK int config_secret(char **secret, const char *value, const char **why);

/* Split `value` at commas and white space, and append a copy of each item to `list`. `check`
 * returns an error message for an invalid item, or NULL. */
MUST_CHECK int config_list(char *list[CONFIG_LIST_MAX], const char *value, const char **why,
                           size_t *count, const char *(*check)(const char *item));
/* config_origins is like config_list, and config_server is like config_checked. Both normalize each
 * origin to the form that a browser sends. */
MUST_CHECK int config_origins(char *list[CONFIG_LIST_MAX], const char *value, const char **why,
                              size_t *count, const char *(*check)(const char *item));
MUST_CHECK int config_server(char **text, const char *value, const char **why,
                             bool (*is_valid)(const char *value), const char *allowed);
/* Remove the first list item from *value, and return a copy that the caller frees. Returns NULL if
 * no item is left. */
char *config_next_item(const char **value);
void config_list_free(char *list[CONFIG_LIST_MAX], size_t *count);

/* Read a key file, and strip what a text editor may have added (raft/program/small_file.h). The
 * caller frees the result. Returns NULL and sets errno if the file is unreadable. */
char *config_file(const char *path, size_t *bytes);

#endif /* CHATD_CONFIG_VALUES_H_ */
