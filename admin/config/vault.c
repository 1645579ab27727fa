/* admin/config/vault.c -- see vault.h. */
#include "admin/config/vault.h"

#include <endian.h>
#include <errno.h>
#include <limits.h>
#include <sodium.h>
#include <sys/stat.h>

#include "admin/cli/replace_file.h"
#include "chatd/db/cluster.h"
#include "raft/program/small_file.h"

enum {
    FORMAT = 1,
    HEAD_BYTES = 1 + crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    SERIAL_BYTES = sizeof(uint64_t),
    OVERHEAD_BYTES = HEAD_BYTES + SERIAL_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES,
    PARTS_MAX = VAULT_BYTES_MAX / VALUE_BYTES_MAX,
    NAME_LEN_MAX = 64,
    DOCUMENTS_MAX = 1000,
    READ_TRIES = 5,
};

int vault_open(struct vault *vault, struct task *task, const char *key_path)
{
    static const uint8_t PURPOSE[] = "parley vault key";
    uint8_t memory[4096];
    struct slice secret;
    *vault = (struct vault){.task = task, .key_path = key_path};
    if (!small_file_secret(key_path, memory, sizeof(memory), &secret))
        return cli_fail(EXIT_FAILED, "cannot read %s: %s; %s", key_path, strerror(errno),
                        errno == ENOENT ? "`parley-server setup` creates this key"
                                        : "run this command as root");
    if (secret.len < VAULT_KEY_BYTES)
        return cli_fail(EXIT_FAILED, "%s: the key must be at least %d bytes long", key_path,
                        VAULT_KEY_BYTES);
    crypto_generichash(vault->key, VAULT_KEY_BYTES, secret.data, secret.len, PURPOSE,
                       sizeof(PURPOSE) - 1);
    return 0;
}

/* ---- encryption ---- */

static struct slice seal(struct vault *vault, const char *name, uint64_t serial,
                         const json_t *content)
{
    size_t json_bytes = json_dumpb(content, NULL, 0, JSON_COMPACT);
    uint8_t *sealed = task_alloc(vault->task, OVERHEAD_BYTES + json_bytes);
    uint8_t *body = sealed + HEAD_BYTES;
    sealed[0] = FORMAT;
    randombytes_buf(sealed + 1, HEAD_BYTES - 1);
    serial = htole64(serial);
    memcpy(body, &serial, SERIAL_BYTES);
    CHECK(json_dumpb(content, (char *)body + SERIAL_BYTES, json_bytes, JSON_COMPACT) > 0);
    crypto_aead_xchacha20poly1305_ietf_encrypt(body, NULL, body, SERIAL_BYTES + json_bytes,
                                               (const uint8_t *)name, strlen(name), NULL,
                                               sealed + 1, vault->key);
    return (struct slice){sealed, OVERHEAD_BYTES + json_bytes};
}

/* The result's serial is 0 if the key does not open the document. */
static struct vault_document unseal(struct vault *vault, const char *name, struct slice sealed)
{
    struct vault_document document = {0};
    const uint8_t *bytes = sealed.data;
    if (sealed.len <= OVERHEAD_BYTES || bytes[0] != FORMAT) return document;
    uint8_t *body = task_alloc(vault->task, sealed.len);
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(body, NULL, NULL, bytes + HEAD_BYTES,
                                                   sealed.len - HEAD_BYTES, (const uint8_t *)name,
                                                   strlen(name), bytes + 1, vault->key) != 0)
        return document;
    document.content = db_json(
        vault->task,
        json_loadb((char *)body + SERIAL_BYTES, sealed.len - OVERHEAD_BYTES, JSON_ALLOW_NUL, NULL));
    if (json_is_object(document.content)) memcpy(&document.serial, body, SERIAL_BYTES);
    document.serial = le64toh(document.serial);
    return document;
}

/* ---- this machine's copies ---- */

static bool is_permanent(const char *name)
{
    return strchr(name, '/') == NULL;
}

static void copy_path(const struct vault *vault, const char *name, char out[PATH_MAX])
{
    const char *slash = strrchr(vault->key_path, '/');
    int folder_len = slash == NULL ? 0 : (int)(slash + 1 - vault->key_path);
    snprintf(out, PATH_MAX, "%.*svault/%s", folder_len, vault->key_path, name);
}

static struct slice copy_read(struct vault *vault, const char *name)
{
    char path[PATH_MAX];
    struct slice sealed;
    copy_path(vault, name, path);
    bool found =
        is_permanent(name) &&
        small_file_read(path, task_alloc(vault->task, VAULT_BYTES_MAX), VAULT_BYTES_MAX, &sealed);
    return found ? sealed : (struct slice){0};
}

static int copy_write(const struct vault *vault, const char *name, struct slice sealed)
{
    char path[PATH_MAX];
    if (!is_permanent(name)) return 0;
    copy_path(vault, "", path);
    (void)mkdir(path, 0700); /* A failure shows when the file is written. */
    copy_path(vault, name, path);
    return replace_file(path, sealed, 0600, (gid_t)-1);
}

/* ---- the cluster ---- */

static bool is_name(struct slice name)
{
    const char *text = name.data;
    for (size_t i = 0; i < name.len; i++)
        if (text[i] == '\0' || strchr("abcdefghijklmnopqrstuvwxyz0123456789-/", text[i]) == NULL)
            return false;
    return name.len > 0 && name.len <= NAME_LEN_MAX;
}

static int check_name(const char *name)
{
    return is_name(slice_str(name)) ? 0
                                    : cli_fail(EXIT_USAGE, "invalid document name \"%.80s\"", name);
}

static struct slice part_key(struct vault *vault, const char *name, unsigned part)
{
    char suffix[] = {'#', (char)('a' + part), '\0'};
    return db_name(vault->task, name, slice_str(suffix));
}

static int unavailable(const char *verb, int err)
{
    return cli_fail(err == ERR_PERM ? EXIT_FAILED : EXIT_UNHEALTHY,
                    "cannot %s the settings in the cluster: %s; see `parley status`", verb,
                    err_text(err));
}

/* All parts fit into one page, so they belong to the same version. */
static int load(struct vault *vault, const char *name, struct slice *sealed, uint64_t *version)
{
    struct task *task = vault->task;
    struct slice rows;
    int err = db_list(task, slice_str(VAULT_STREAM), db_name(task, name, slice_str("#")), PARTS_MAX,
                      &rows);
    if (err != 0) return unavailable("read", err);
    uint8_t *bytes = task_alloc(task, rows.len + 1);
    *sealed = (struct slice){bytes, 0};
    *version = find_item(rows, part_key(vault, name, 0)).version;
    for (unsigned part = 0; part < PARTS_MAX; part++) {
        struct slice value = find_item(rows, part_key(vault, name, part)).value;
        if (value.len == 0) break;
        memcpy(bytes + sealed->len, value.data, value.len);
        sealed->len += value.len;
    }
    return 0;
}

static int store(struct vault *vault, const char *name, struct slice sealed, uint64_t version)
{
    struct db_txn *txn = db_txn(vault->task, slice_str(VAULT_STREAM));
    db_if_version(txn, part_key(vault, name, 0), version);
    for (unsigned part = 0; part < PARTS_MAX; part++) {
        size_t len = sealed.len < VALUE_BYTES_MAX ? sealed.len : VALUE_BYTES_MAX;
        db_set_or_drop(txn, part_key(vault, name, part), (struct slice){sealed.data, len});
        sealed = (struct slice){(const char *)sealed.data + len, sealed.len - len};
    }
    int err = db_commit(txn);
    /* After an unknown outcome, the next read shows what happened. */
    if (err == ERR_REJECTED || err == ERR_UNKNOWN) return EXIT_CONFLICT;
    return err == 0 ? 0 : unavailable("store", err);
}

static bool is_older(const struct vault_document *a, const struct vault_document *b)
{
    json_int_t x = json_integer_value(json_object_get(a->content, "generation")),
               y = json_integer_value(json_object_get(b->content, "generation"));
    return x != y ? x < y : a->serial < b->serial;
}

int vault_read(struct vault *vault, const char *name, struct vault_document *out)
{
    int rv = check_name(name);
    if (rv != 0) return rv;
    struct slice copy = copy_read(vault, name);
    struct vault_document seen = unseal(vault, name, copy);
    for (unsigned i = 0; i < READ_TRIES; i++) {
        struct slice sealed = {0};
        uint64_t version = 0;
        if ((rv = load(vault, name, &sealed, &version)) != 0) return rv;
        *out = unseal(vault, name, sealed);
        out->version = version;
        if (sealed.len > 0 && out->serial == 0)
            return cli_fail(EXIT_FAILED,
                            "%s does not open the cluster's \"%s\" document. If `parley config "
                            "replace-key` ran on another machine, copy the key from there. If it "
                            "was interrupted, run it again. If the key is right, "
                            "the document was tampered with: run `parley vault discard %s`, and "
                            "the machines put their copy back",
                            vault->key_path, name, name);
        if (out->serial == 0) out->content = db_json(vault->task, json_object());
        if (!is_older(out, &seen))
            return is_older(&seen, out) ? copy_write(vault, name, sealed) : 0;
        rv = store(vault, name, copy, version);
        if (rv != 0 && rv != EXIT_CONFLICT) return rv;
    }
    return cli_fail(EXIT_FAILED,
                    "the cluster's \"%s\" document keeps reverting to an older version", name);
}

int vault_write(struct vault *vault, const char *name, const struct vault_document *document)
{
    if (document->content == NULL) {
        CHECK(!is_permanent(name));
        return store(vault, name, slice_str(""), document->version);
    }
    /* With a plain counter, a change after a restore could lose against an older copy. */
    uint64_t now_ms = (uint64_t)env_wall_ms(vault->task->env);
    uint64_t serial = now_ms > document->serial ? now_ms : document->serial + 1;
    struct slice sealed = seal(vault, name, serial, document->content);
    if (sealed.len > VAULT_BYTES_MAX)
        return cli_fail(EXIT_FAILED,
                        "nothing was changed: the \"%s\" document would take %zu KiB with "
                        "its files, and the limit is %d KiB",
                        name, sealed.len / 1024 + 1, VAULT_BYTES_MAX / 1024);
    int rv = store(vault, name, sealed, document->version);
    return rv == 0 ? copy_write(vault, name, sealed) : rv;
}

int vault_list(struct vault *vault, const char *prefix, json_t **out)
{
    struct db_scan *scan = db_scan(
        vault->task, query_attributes(slice_str(VAULT_STREAM), slice_str(prefix), DOCUMENTS_MAX));
    *out = db_json(vault->task, json_object());
    struct item_view item;
    for (unsigned rows = 0; db_next_item(scan, &item); rows++) {
        if (rows == DOCUMENTS_MAX * PARTS_MAX)
            return cli_fail(EXIT_FAILED, "the stream " VAULT_STREAM " has too many documents");
        if (item.key.len < 2) continue;
        struct slice name = {item.key.data, item.key.len - 2};
        if (is_name(name) && memcmp((const char *)name.data + name.len, "#a", 2) == 0)
            json_object_setn_new(*out, name.data, name.len, json_of_uint(item.version));
    }
    return scan->err == 0 ? 0 : unavailable("read", scan->err);
}

int vault_discard(struct vault *vault, const char *name)
{
    struct slice sealed;
    uint64_t version = 0;
    int rv = check_name(name);
    if (rv == 0) rv = load(vault, name, &sealed, &version);
    return rv != 0 || version == 0 ? rv : store(vault, name, slice_str(""), version);
}

static int reencrypt(struct vault *vault, struct vault *fresh, const char *name)
{
    struct vault_document document;
    struct slice sealed = {0};
    uint64_t version = 0;
    int rv = load(vault, name, &sealed, &version);
    if (rv != 0) return rv;
    if (unseal(fresh, name, sealed).serial != 0) return copy_write(fresh, name, sealed);
    if (!is_permanent(name) && unseal(vault, name, sealed).serial == 0) return 0;
    rv = vault_read(vault, name, &document);
    return rv != 0 || document.serial == 0 ? rv : vault_write(fresh, name, &document);
}

int vault_reencrypt(struct vault *vault, struct vault *fresh)
{
    json_t *names;
    int rv = vault_list(vault, "", &names);
    for (void *at = json_object_iter(names); at != NULL && rv == 0;
         at = json_object_iter_next(names, at)) {
        rv = EXIT_CONFLICT;
        for (unsigned i = 0; i < READ_TRIES && rv == EXIT_CONFLICT; i++)
            rv = reencrypt(vault, fresh, json_object_iter_key(at));
    }
    return rv == EXIT_CONFLICT
               ? cli_fail(EXIT_FAILED, "other commands keep changing the settings; try again")
               : rv;
}
