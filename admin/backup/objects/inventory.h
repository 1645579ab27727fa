/* admin/backup/objects/inventory.h -- the set of S3 objects that one backup needs.
 *
 * Owns: about 50 bytes for each object. Thread: any.
 * Format: log/FORMAT.md, chapter "A backup". Tests: inventory_fuzz, backup_objects_test. */
#ifndef ADMIN_BACKUP_OBJECTS_INVENTORY_H_
#define ADMIN_BACKUP_OBJECTS_INVENTORY_H_

#include "log/cold/object.h"

/* These numbers are on disk: never change them. */
enum object_kind { OBJECT_COLD, OBJECT_UPLOAD, OBJECT_KINDS };

/* All members are bytes, so the struct can be stored and compared directly. */
struct object_id {
    uint8_t kind;
    uint8_t cluster[8]; /* For cold history, the big-endian cluster id. Zero for an upload. */
    uint8_t random[16]; /* The random part of the S3 key. For an upload, this is its data id. */
};
struct object_id object_id_of_cold(const struct cold_name *name);
/* Write the object's S3 key to `out`, and return `out`. */
const char *object_key(const struct object_id *id, char out[COLD_NAME_TEXT_BYTES]);

/* Format and parse the file name of an object's copy in the pool. The parser returns any extra
 * suffix in *rest. */
enum { OBJECT_FILE_NAME_BYTES = 64 };
const char *object_file_name(const struct object_id *id, char out[OBJECT_FILE_NAME_BYTES]);
bool object_file_name_parse(struct slice name, struct object_id *out, struct slice *rest);

struct inventory_entry {
    struct object_id id;
    uint8_t file[16];              /* For an upload, its file id. */
    bool stored, damaged, dropped; /* Flags for the caller's use. They are not saved. */
};

/* A zeroed inventory is empty. The caller frees `entries`. */
struct inventory {
    struct inventory_entry *entries;
    size_t count, capacity;
};
/* Add an entry. This may move and sort the entries, and duplicates are eventually removed. */
void inventory_add(struct inventory *inventory, struct inventory_entry entry);
/* Sort the entries, and remove duplicates and those that are marked as dropped. */
void inventory_sort(struct inventory *inventory);
/* Find an entry in a sorted inventory, or return NULL. */
struct inventory_entry *inventory_find(const struct inventory *inventory, struct object_id id);

/* Both functions append to `out`. inventory_decode returns 0, ERR_CORRUPT or ERR_VERSION, and may
 * have added some entries before it fails. */
void inventory_encode(const struct inventory *inventory, struct buf *out);
MUST_CHECK int inventory_decode(struct slice bytes, struct inventory *out);

#endif /* ADMIN_BACKUP_OBJECTS_INVENTORY_H_ */
