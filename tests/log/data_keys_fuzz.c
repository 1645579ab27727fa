/* tests/log/data_keys_fuzz.c -- parses the input as a key file, and as the body of an encrypted
 * file. */
#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "log/store/contents.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Rewrite `text` as a Windows editor might save it: with a byte order mark, CRLF and trailing
 * spaces. */
static void text_resave(struct slice text, struct buf *out)
{
    buf_str(out, "\xef\xbb\xbf\r\n");
    while (text.len > 0) {
        buf_append(out, slice_split(&text, '\n'));
        buf_str(out, " \r\n");
    }
}

static void ring_check(const struct data_keys *keys)
{
    CHECK(keys->count <= DATA_KEYS_MAX);
    CHECK(keys->current == KEY_ID_PLAIN || keys->current == keys->keys[0].id);
    for (unsigned i = 0; i < keys->count; i++) {
        CHECK(keys->keys[i].id != KEY_ID_PLAIN);
        CHECK(data_keys_find(keys, keys->keys[i].id) == &keys->keys[i]);
    }
}

/* Decrypt a file that consists of a valid header for the ring's first key, followed by `pieces`. */
static void file_try(const struct data_keys *keys, struct slice pieces)
{
    static const uint8_t salt[KEY_SALT_BYTES];
    uint8_t derived[DATA_KEY_DERIVED_BYTES];
    struct buf file = {0}, plain = {0};
    data_key_derive(&keys->keys[0], (struct slice){salt, sizeof(salt)}, derived);
    buf_str(&file, "parlseal");
    buf_u32(&file, 2);
    buf_u32(&file, keys->keys[0].id);
    buf_put(&file, salt, sizeof(salt));
    buf_put(&file, derived + 32, 8);
    buf_u64(&file, hash64(buf_bytes(&file)));
    buf_append(&file, pieces);
    CHECK(contents_decrypt(keys, buf_bytes(&file), &plain) == 0);
    CHECK(plain.len < pieces.len);
    CHECK(contents_decrypt(NULL, buf_bytes(&file), &plain) == ERR_DATA_KEY);
    buf_free(&file);
    buf_free(&plain);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice text = {data, size};
    struct data_keys keys = {0}, again = {0};
    struct buf resaved = {0};
    char why[256] = "";
    int err = data_keys_parse(text, "k", &keys, why, sizeof(why));
    CHECK((err != 0) == (why[0] != '\0'));
    text_resave(text, &resaved);
    CHECK(data_keys_parse(buf_bytes(&resaved), "k", &again, why, sizeof(why)) == err);
    CHECK(memcmp(&keys, &again, sizeof(keys)) == 0);
    buf_free(&resaved);
    ring_check(&keys);
    if (keys.count > 0) file_try(&keys, text);
    return 0;
}
