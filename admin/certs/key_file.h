/* admin/certs/key_file.h -- creates and edits the key file for encryption at rest (the `data-key`
 * setting).
 *
 * A change replaces the file atomically and durably, and keeps its owner, permissions and comments.
 * Errors: 0, or an exit code after printing an error. Tests: at_rest_test. */
#ifndef ADMIN_CERTS_KEY_FILE_H_
#define ADMIN_CERTS_KEY_FILE_H_

#include "log/crypt/data_keys.h"

/* Insert a new random key before the existing keys. The file is created if it is missing. */
MUST_CHECK int key_file_add(const char *path, key_id_t *id);
/* Remove the key with this id. The active key cannot be removed. A key is inactive if it follows
 * another key or the word `none` in the file. */
MUST_CHECK int key_file_remove(const char *path, key_id_t id);

#endif /* ADMIN_CERTS_KEY_FILE_H_ */
