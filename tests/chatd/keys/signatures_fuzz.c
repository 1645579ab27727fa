/* tests/chatd/keys/signatures_fuzz.c -- splits the input at its first newline into two signed JSON
 * objects, and merges their signatures. Also decodes the input as several kinds of key directory
 * attribute. */
#include "chatd/db/keys.h"
#include "chatd/keys/signatures.h"
#include "log/base/bytes.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void decode_as(const char *key, struct slice value)
{
    struct buf rows = {0};
    struct user_keys keys = {0};
    item_encode(&(struct item_view){.key = slice_str(key), .value = value, .version = 1}, &rows);
    if (keys_decode(buf_bytes(&rows), &keys) == 0) {
        for (struct key_device *device = NULL; keys_next(&keys, &device);)
            CHECK(keys_find(&keys, device->id) == device);
        CHECK(keys_list_find(keys.earlier, slice_str("M")).id.len <= 1);
    }
    buf_free(&rows);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    static const char *const KEYS[] = {KEYS_STATE "13", KEYS_IDENTITY, KEYS_EARLIER, KEYS_VERSION};
    struct slice from = {data, bytes};
    struct buf key = {0}, merged = {0};
    if (bytes == 0 || bytes > VALUE_BYTES_MAX) return 0;
    for (size_t i = 0; i < ARRAY_COUNT(KEYS); i++)
        decode_as(KEYS[i], from);

    struct slice json = slice_split(&from, '\n');
    if (signed_first_key(json, &key)) (void)signatures_have(from, buf_bytes(&key));
    if (signatures_merge(json, from, &merged)) {
        CHECK(signed_same_content(json, buf_bytes(&merged)));
        CHECK(signatures_count(buf_bytes(&merged)) > 0);
    }
    buf_free(&key);
    buf_free(&merged);
    return 0;
}
