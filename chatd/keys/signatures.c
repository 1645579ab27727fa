/* chatd/keys/signatures.c -- see signatures.h. */
#include "chatd/keys/signatures.h"

#include <openssl/evp.h>

#include "chatd/proto/base64.h"
#include "chatd/proto/json.h"
#include "chatd/proto/public_key.h"

enum { ED25519_KEY_BYTES = 32, ED25519_KEY_CHARS = 43 };

static json_t *parse(struct slice json)
{
    return json_loadb(json.data, json.len, JSON_ALLOW_NUL, NULL);
}

bool signed_first_key(struct slice json, struct buf *out)
{
    json_t *tree = parse(json);
    struct slice key =
        json_slice(json_object_iter_value(json_object_iter(json_object_get(tree, "keys"))));
    buf_append(out, key);
    json_decref(tree);
    return key.len > 0;
}

static json_t *parse_content(struct slice json)
{
    json_t *tree = parse(json);
    json_object_del(tree, "signatures");
    json_object_del(tree, "unsigned");
    return tree;
}

bool signed_same_content(struct slice a, struct slice b)
{
    json_t *tree_a = parse_content(a), *tree_b = parse_content(b);
    bool same = json_equal(tree_a, tree_b);
    json_decref(tree_a);
    json_decref(tree_b);
    return same;
}

/* Count the signatures made by `key`, or all signatures if `key` is NULL. */
static size_t count_by(struct slice json, const struct slice *key)
{
    json_t *tree = parse(json), *by_user, *signature;
    const char *user, *key_id;
    size_t count = 0;
    struct slice name;
    json_object_foreach(json_object_get(tree, "signatures"), user, by_user)
        json_object_foreach(by_user, key_id, signature) count +=
        key == NULL ||
        (slice_after(slice_str(key_id), "ed25519:", &name) && slice_equal(name, *key));
    json_decref(tree);
    return count;
}

size_t signatures_count(struct slice json)
{
    return count_by(json, NULL);
}

bool signatures_have(struct slice json, struct slice key)
{
    return count_by(json, &key) > 0;
}

static json_t *object_member(json_t *object, const char *key)
{
    if (!json_is_object(json_object_get(object, key)))
        json_object_set_new(object, key, json_object());
    return json_object_get(object, key);
}

static bool add_signature(json_t *tree, const char *user, const char *key_id, json_t *signature)
{
    json_t *by_user = object_member(object_member(tree, "signatures"), user);
    if (by_user == NULL || json_equal(json_object_get(by_user, key_id), signature)) return false;
    json_object_set(by_user, key_id, signature);
    while (json_object_size(by_user) > SIGNATURES_PER_USER_MAX) {
        void *second = json_object_iter_next(by_user, json_object_iter(by_user));
        json_object_del(by_user, json_object_iter_key(second));
    }
    return true;
}

static int append_text(const char *text, size_t bytes, void *out)
{
    buf_put(out, text, bytes);
    return 0;
}

bool signatures_merge(struct slice json, struct slice from, struct buf *out)
{
    json_t *tree = parse(json), *added = parse(from), *by_user, *signature;
    const char *user, *key_id;
    bool changed = false;
    json_object_foreach(json_object_get(added, "signatures"), user, by_user)
        json_object_foreach(by_user, key_id, signature) changed |=
        json_is_string(signature) && add_signature(tree, user, key_id, signature);
    if (changed) CHECK(json_dump_callback(tree, append_text, out, JSON_COMPACT) == 0);
    json_decref(tree);
    json_decref(added);
    return changed;
}

static bool decode_unpadded(struct slice text, struct buf *out)
{
    struct buf padded = {0};
    buf_append(&padded, text);
    while (padded.len % 4 != 0)
        buf_u8(&padded, '=');
    bool valid = text.len > 0 && base64_decode(BASE64, buf_bytes(&padded), out);
    buf_free(&padded);
    return valid;
}

bool signature_valid(struct slice key, struct slice text, struct slice signature)
{
    struct buf raw_key = {0}, raw_signature = {0};
    EVP_PKEY *pkey = NULL;
    if (decode_unpadded(key, &raw_key) && raw_key.len == ED25519_KEY_BYTES &&
        decode_unpadded(signature, &raw_signature))
        pkey = EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, NULL, raw_key.data, raw_key.len);
    bool valid =
        pkey != NULL && public_key_verify(pkey, NULL, false, text, buf_bytes(&raw_signature));
    EVP_PKEY_free(pkey);
    buf_free(&raw_key);
    buf_free(&raw_signature);
    return valid;
}

bool signed_dehydrated_is_forged(struct slice json, struct slice id, struct slice key)
{
    if (key.len != ED25519_KEY_CHARS) return false;
    struct buf name = {0}, canonical = {0};
    buf_append(&name, slice_str("ed25519:"));
    buf_append(&name, key);
    json_t *tree = parse(json), *content = parse_content(json);
    json_t *own = json_object_get(json_object_get(tree, "signatures"),
                                  json_string_value(json_object_get(tree, "user_id")));
    struct slice signature = json_slice(json_object_getn(own, (const char *)name.data, name.len));
    bool genuine =
        json_is_true(json_object_get(content, "dehydrated")) &&
        slice_equal(json_slice(json_object_get(content, "device_id")), id) &&
        json_dump_callback(content, append_text, &canonical, JSON_COMPACT | JSON_SORT_KEYS) == 0 &&
        signature_valid(key, buf_bytes(&canonical), signature);
    json_decref(tree);
    json_decref(content);
    buf_free(&name);
    buf_free(&canonical);
    return !genuine;
}
