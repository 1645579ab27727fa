/* log/crypt/data_keys.c -- see data_keys.h. */
#include "log/crypt/data_keys.h"

#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <stdio.h>

#include "log/base/bytes.h"
#include "log/base/sha.h"

void data_key_derive(const struct data_key *key, struct slice context,
                     uint8_t out[DATA_KEY_DERIVED_BYTES])
{
    unsigned len = 0;
    CHECK(HMAC(EVP_sha512(), key->bytes, DATA_KEY_BYTES, context.data, context.len, out, &len) !=
          NULL);
    CHECK(len == DATA_KEY_DERIVED_BYTES);
}

/* ---- the key file ---- */

static void key_make(struct slice secret, struct data_key *out)
{
    struct sha sha;
    uint8_t digest[DATA_KEY_DERIVED_BYTES];
    sha_init(&sha);
    sha_256(&sha, secret, out->bytes);
    sha_close(&sha);
    data_key_derive(out, slice_str("parley data key id"), digest);
    out->id = get_u32(digest) != KEY_ID_PLAIN ? get_u32(digest) : 1;
}

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\r';
}

/* Remove a comment and the surrounding white space. A # inside a word is part of the secret. */
static struct slice line_trim(struct slice line)
{
    const char *text = line.data;
    size_t from = 0, to = 0;
    while (to < line.len && !(text[to] == '#' && (to == 0 || is_blank(text[to - 1]))))
        to++;
    while (to > 0 && is_blank(text[to - 1]))
        to--;
    while (from < to && is_blank(text[from]))
        from++;
    return slice_range(line, from, to);
}

/* Validate a secret, and return an error message or NULL. Spaces are rejected, because a title or a
 * PEM header would otherwise become a key that anyone can guess. Control and non-ASCII characters
 * are rejected, because they may be invisible or depend on the file's encoding. */
static const char *secret_problem(struct slice line)
{
    const uint8_t *bytes = line.data;
    for (size_t i = 0; i < line.len; i++) {
        if (bytes[i] == ' ' || bytes[i] == '\t')
            return "a key must not contain spaces; if this is a comment, put # before it";
        if (bytes[i] == '\r') return "lines must end with LF or CRLF, not with CR only";
        if (bytes[i] < ' ' || bytes[i] > '~')
            return "a key must be ASCII text, such as the output of `openssl rand -hex 32`";
    }
    if (line.len >= DATA_KEY_CHARS_MIN) return NULL;
    return "a key must have at least 32 characters; create one with `openssl rand -hex 32`";
}

/* Add the secret on this line to `keys`. Returns an error message, or NULL. */
static const char *secret_add(struct data_keys *keys, struct slice line, bool first)
{
    struct data_key key;
    if (slice_is_nocase(line, "none")) return first ? NULL : "`none` must come before all keys";
    const char *problem = secret_problem(line);
    if (problem != NULL) return problem;
    key_make(line, &key);
    const struct data_key *same = data_keys_find(keys, key.id);
    if (same != NULL && memcmp(same->bytes, key.bytes, DATA_KEY_BYTES) != 0)
        problem = "this key has the same id as an earlier one; create another key";
    else if (same == NULL && keys->count == DATA_KEYS_MAX)
        problem = "the file can have at most 16 keys; remove those that are no longer in use";
    else if (same == NULL)
        keys->keys[keys->count++] = key;
    if (first) keys->current = key.id;
    OPENSSL_cleanse(&key, sizeof(key));
    return problem;
}

int data_keys_parse(struct slice text, const char *path, struct data_keys *out, char *why,
                    size_t why_bytes)
{
    struct data_keys keys = {0};
    const char *problem = NULL;
    unsigned number = 0;
    bool first = true;
    snprintf(keys.path, sizeof(keys.path), "%s", path);
    while (text.len > 0 && problem == NULL) {
        struct slice line = slice_split(&text, '\n');
        number++;
        /* Concatenating two key files can leave a byte order mark on any line. */
        if (slice_starts(line, "\xef\xbb\xbf")) line = slice_from(line, 3);
        line = line_trim(line);
        if (line.len == 0) continue;
        problem = secret_add(&keys, line, first);
        first = false;
    }
    if (problem != NULL)
        snprintf(why, why_bytes, "data-key %s, line %u: %s", path, number, problem);
    else if (first)
        snprintf(why, why_bytes,
                 "data-key %s: the file contains no key; restore it from your backup, or create a "
                 "first key with `parley data-key add`",
                 path);
    else
        *out = keys;
    data_keys_wipe(&keys);
    return problem != NULL || first ? ERR_INVAL : 0;
}

/* ---- the key ring ---- */

void data_keys_wipe(struct data_keys *keys)
{
    OPENSSL_cleanse(keys, sizeof(*keys));
}

const struct data_key *data_keys_find(const struct data_keys *keys, key_id_t id)
{
    for (unsigned i = 0; keys != NULL && i < keys->count; i++)
        if (keys->keys[i].id == id) return &keys->keys[i];
    return NULL;
}

key_id_t data_keys_writing(const struct data_keys *keys)
{
    return keys != NULL ? keys->current : KEY_ID_PLAIN;
}

int data_keys_missing(const struct data_keys *keys, key_id_t id, const char *path, char *why,
                      size_t why_bytes)
{
    if (keys == NULL || keys->path[0] == '\0')
        snprintf(why, why_bytes,
                 "%s is encrypted with key %08x, but data-key is not set; name the file that "
                 "contains this key in that setting, or with --data-key FILE",
                 path, id);
    else
        snprintf(why, why_bytes,
                 "%s is encrypted with key %08x, which is not in the data-key file %s; add the key "
                 "to that file",
                 path, id, keys->path);
    return ERR_DATA_KEY;
}

/* ---- bytes stored under each key ---- */

void key_usage_add(struct key_usage *usage, key_id_t id, uint64_t bytes)
{
    unsigned i = 0;
    while (i < usage->count && usage->of[i].id != id)
        i++;
    CHECK(i < ARRAY_COUNT(usage->of));
    if (i == usage->count) usage->of[usage->count++] = (struct key_bytes){.id = id};
    usage->of[i].bytes += bytes;
}

uint64_t key_usage_of(const struct key_usage *usage, key_id_t id)
{
    for (unsigned i = 0; i < usage->count; i++)
        if (usage->of[i].id == id) return usage->of[i].bytes;
    return 0;
}
