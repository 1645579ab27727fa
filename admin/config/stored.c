/* admin/config/stored.c -- see stored.h. */
#include "admin/config/stored.h"

#include <errno.h>
#include <sodium.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/machine.h"
#include "chatd/db/cluster.h"
#include "log/base/bytes.h"
#include "raft/program/typo.h"

enum { LOCK_POLL_MS = 50, LOCK_MS = 60000, DIGEST_BYTES = 16 };

/* ---- names ---- */

const char *stored_name(struct task *task, const struct shared_setting *setting)
{
    struct slice name = slice_str(setting->name);
    if (shared_find("logd", name) == NULL || shared_find("chatd", name) == NULL)
        return setting->name;
    return task_format(task, "%s.%s", shared_daemon(setting), setting->name).data;
}

int stored_lookup(struct slice name, const struct shared_setting *out[3])
{
    struct slice plain = name;
    size_t count = 0;
    bool only_logd = slice_after(name, "logd.", &plain),
         only_chatd = slice_after(name, "chatd.", &plain);
    if (!only_logd && (out[count] = shared_find("chatd", plain)) != NULL) count++;
    if (!only_chatd && (out[count] = shared_find("logd", plain)) != NULL) count++;
    out[count] = NULL;
    if (count > 0) return 0;
    char hint[64] = "";
    unsigned best = TYPO_UNRELATED;
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        unsigned distance = typo_distance(plain, slice_str(row->name));
        if (distance >= best) continue;
        best = distance;
        snprintf(hint, sizeof(hint), " (did you mean %s?)", row->name);
    }
    return cli_fail(
        EXIT_USAGE,
        "\"%.*s\" is not a setting that the cluster stores%s; a machine's addresses, folders, "
        "certificates and resources are set in its logd.ini and chatd.ini",
        (int)name.len, (const char *)name.data, hint);
}

const char *stored_join(struct task *task, const json_t *names)
{
    struct buf *text = task_buf(task);
    for (size_t i = 0; i < json_array_size(names); i++)
        buf_printf(text, "%s%s", i > 0 ? ", " : "", json_string_value(json_array_get(names, i)));
    buf_u8(text, '\0');
    return (const char *)text->data;
}

/* ---- the document ---- */

static json_t *values_in(const json_t *content, const struct shared_setting *setting)
{
    return json_object_get(json_object_get(content, shared_daemon(setting)), setting->name);
}

json_t *stored_get(const struct stored *stored, const struct shared_setting *setting)
{
    return values_in(stored->document.content, setting);
}

void stored_set(struct stored *stored, const struct shared_setting *setting, json_t *values)
{
    json_t *section = json_object_get(stored->document.content, shared_daemon(setting));
    if (values == NULL)
        json_object_del(section, setting->name);
    else
        json_object_set(section, setting->name, values);
}

json_int_t stored_version(const struct stored *stored)
{
    return json_integer_value(json_object_get(stored->document.content, "version"));
}

static const char *hex(struct task *task, const uint8_t bytes[DIGEST_BYTES])
{
    return hex_encode(bytes, DIGEST_BYTES, task_alloc(task, 2 * DIGEST_BYTES + 1)).data;
}

const char *stored_digest(const struct stored *stored, const json_t *tree)
{
    uint8_t digest[DIGEST_BYTES];
    json_t *salted = json_pack("[O?, O?]", json_object_get(stored->document.content, "salt"), tree);
    char *text = json_dumps(db_json(stored->task, salted), JSON_COMPACT | JSON_SORT_KEYS);
    /* Dumping fails for a local value that is not UTF-8. */
    crypto_generichash(digest, sizeof(digest), (const uint8_t *)text,
                       text == NULL ? 0 : strlen(text), NULL, 0);
    free(text);
    return hex(stored->task, digest);
}

int stored_read(struct stored *stored)
{
    uint8_t salt[DIGEST_BYTES];
    int rv = vault_read(&stored->vault, STORED_DOCUMENT, &stored->document);
    if (rv != 0) return rv;
    randombytes_buf(salt, sizeof(salt));
    json_object_update_missing_new(
        stored->document.content,
        json_pack("{s:s, s:{}, s:{}}", "salt", hex(stored->task, salt), "logd", "chatd"));
    return 0;
}

static void close_file(void *file)
{
    fclose(file);
}

/* The key serves as the lock, because the daemons' user cannot open it. */
static int lock(struct stored *stored, const char *path)
{
    FILE *file = fopen(path, "re");
    if (file == NULL) return cli_fail(EXIT_FAILED, "cannot open %s: %s", path, strerror(errno));
    task_defer(stored->task, close_file, file);
    for (unsigned ms = 0; flock(fileno(file), LOCK_EX | LOCK_NB) != 0; ms += LOCK_POLL_MS) {
        if (ms >= LOCK_MS)
            return cli_fail(EXIT_FAILED,
                            "another `parley config` command is still running on this machine");
        cli_sleep(stored->cli->link, LOCK_POLL_MS);
    }
    return 0;
}

int stored_open(struct stored *stored, struct cli *cli)
{
    struct stat folder;
    int rv = cli_connect(cli);
    if (rv != 0) return rv;
    struct task *task = cli->link->task;
    *stored = (struct stored){.cli = cli, .task = task};
    const char *dir = machine_path("", task_alloc(task, CLI_PATH_BYTES));
    const char *key = machine_path("config.key", task_alloc(task, CLI_PATH_BYTES));
    if ((rv = vault_open(&stored->vault, task, key)) != 0) return rv;
    /* This machine's copy of the document would carry a test cluster's settings into its own. */
    if ((rv = machine_require_own(cli, "run this command on one of their machines")) != 0)
        return rv;
    if (stat(dir, &folder) != 0 || folder.st_uid != geteuid() || (folder.st_mode & 022) != 0)
        return cli_fail(
            EXIT_FAILED,
            "other users can replace the files in %s; run `chown root %s` and `chmod go-w %s`", dir,
            dir, dir);
    if ((rv = lock(stored, key)) != 0) return rv;
    local_open(&stored->local, task, dir);
    return stored_read(stored);
}
