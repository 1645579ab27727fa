/* log/crypt/key_ledger.h -- tracks which data key encrypts each numbered file in a directory.
 *
 * A file's entry is added before the file is created, and removed after it is deleted. So a key
 * that no entry refers to is safe to remove.
 *
 * Owns:   its entries. Thread: the loop's. */
#ifndef LOG_CRYPT_KEY_LEDGER_H_
#define LOG_CRYPT_KEY_LEDGER_H_

#include "log/crypt/data_keys.h"

/* A zeroed struct is an empty ledger. The fields are private. */
struct key_ledger {
    struct ledger_entry *entries;
    unsigned count, capacity;
};

void key_ledger_add(struct key_ledger *ledger, uint64_t number, key_id_t id);
/* Record the length of a file's content. Both key_ledger_resize and key_ledger_remove ignore
 * unknown file numbers. */
void key_ledger_resize(struct key_ledger *ledger, uint64_t number, uint64_t content_bytes);
void key_ledger_remove(struct key_ledger *ledger, uint64_t number);
/* Add the sizes of all files to `usage`. A file of unknown length counts as a few bytes, so that
 * its key still shows as in use. */
void key_ledger_usage(const struct key_ledger *ledger, struct key_usage *usage);
void key_ledger_free(struct key_ledger *ledger);

#endif /* LOG_CRYPT_KEY_LEDGER_H_ */
