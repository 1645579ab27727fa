/* chatd/keys/signatures.c -- see signatures.h. */
#include "chatd/keys/signatures.h"

#include "chatd/proto/json.h"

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

/* key: NULL for all. */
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
