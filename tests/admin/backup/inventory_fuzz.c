/* tests/admin/backup/inventory_fuzz.c -- fuzzes the parsers of a backup's object inventory and
 * object file names. Every input must either be rejected or survive a round trip. */
#include <stdlib.h>

#include "admin/backup/objects/inventory.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    char name[OBJECT_FILE_NAME_BYTES];
    struct inventory first = {0}, second = {0};
    struct slice input = {data, bytes}, rest;
    struct buf file = {0};
    struct object_id id;
    if (object_file_name_parse(input, &id, &rest))
        CHECK(strlen(object_file_name(&id, name)) + rest.len == bytes);
    if (inventory_decode(input, &first) == 0) {
        inventory_encode(&first, &file);
        CHECK(inventory_decode(buf_bytes(&file), &second) == 0);
        inventory_sort(&second);
        for (size_t i = 0; i < first.count; i++) {
            CHECK(inventory_find(&second, first.entries[i].id) != NULL);
            CHECK(object_file_name_parse(slice_str(object_file_name(&first.entries[i].id, name)),
                                         &id, &rest));
        }
    }
    free(first.entries);
    free(second.entries);
    buf_free(&file);
    return 0;
}
