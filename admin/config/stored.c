/* admin/config/stored.c -- see stored.h. */
#include "admin/config/stored.h"

#include <errno.h>
#include <sodium.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/audit.h"
#include "admin/cli/machine.h"
#include "admin/config/files.h"
#include "chatd/db/cluster.h"
#include "log/base/bytes.h"
#include "raft/program/typo.h"

#define DOCUMENT "settings"

enum { LOCK_POLL_MS = 50, LOCK_MS = 60000, UPDATE_TRIES = 10, DIGEST_BYTES = 16 };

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

static int read_document(struct stored *stored)
{
    uint8_t salt[DIGEST_BYTES];
    int rv = vault_read(&stored->vault, DOCUMENT, &stored->document);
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
    if (stat(dir, &folder) != 0 || folder.st_uid != geteuid() || (folder.st_mode & 022) != 0)
        return cli_fail(
            EXIT_FAILED,
            "other users can replace the files in %s; run `chown root %s` and `chmod go-w %s`", dir,
            dir, dir);
    if ((rv = lock(stored, key)) != 0) return rv;
    local_open(&stored->local, task, dir);
    return read_document(stored);
}

/* ---- changes ---- */

/* If the cluster has lost the document, the first change must not drop the settings in use. */
static int recover_from_files(struct stored *stored, const char *daemon)
{
    char error[OPTIONS_WHY_BYTES];
    const char *name, *why, *path = local_path(&stored->local, SHARED_FILE);
    json_t *texts, *settings = db_json(stored->task, json_object());
    if (shared_read_stored(path, daemon, settings, error) != 0)
        return cli_fail(EXIT_FAILED, "%s", error);
    json_object_foreach(settings, name, texts)
    {
        const struct shared_setting *row = shared_find(daemon, slice_str(name));
        json_t *values = values_capture(&stored->local, row, texts, VALUE_BY_DAEMON, &why);
        if (values == NULL) return cli_fail(EXIT_FAILED, "%s: %s: %s", path, name, why);
        stored_set(stored, row, values);
    }
    return 0;
}

static json_t *changed_names(const struct stored *stored, const json_t *before)
{
    json_t *names = db_json(stored->task, json_array());
    for (const struct shared_setting *row = SHARED_SETTINGS; row->name != NULL; row++) {
        const json_t *old = values_in(before, row), *new = stored_get(stored, row);
        if (old != new && !json_equal(old, new))
            json_array_append_new(names, json_string(stored_name(stored->task, row)));
    }
    return names;
}

static int commit(struct stored *stored, const char *action, const json_t *before)
{
    struct cli *cli = stored->cli;
    struct audit *audit;
    const json_t *names = changed_names(stored, before);
    if (json_array_size(names) == 0) return 0;
    const char *why = files_check(stored, true);
    if (why != NULL) return cli_fail(EXIT_USAGE, "nothing was changed: %s", why);
    json_object_set_new(stored->document.content, "version",
                        json_integer(stored_version(stored) + 1));
    int rv = record_begin(cli, cli->link, action, "", stored_join(stored->task, names), &audit);
    if (rv != 0) return rv;
    rv = vault_write(&stored->vault, DOCUMENT, &stored->document);
    record_end(cli->link, audit, rv == 0 ? 0 : ERR_REJECTED);
    return rv;
}

int stored_update(struct stored *stored, const char *action,
                  int (*edit)(struct stored *stored, void *arg), void *arg)
{
    for (unsigned i = 0; i < UPDATE_TRIES; i++) {
        const json_t *before = db_json(stored->task, json_deep_copy(stored->document.content));
        bool is_new = stored->document.serial == 0;
        int rv = is_new ? recover_from_files(stored, "logd") : 0;
        if (rv == 0 && is_new) rv = recover_from_files(stored, "chatd");
        if (rv == 0) rv = edit(stored, arg);
        if (rv == 0) rv = commit(stored, action, before);
        if (rv != EXIT_CONFLICT) return rv == 0 ? read_document(stored) : rv;
        if ((rv = read_document(stored)) != 0) return rv;
    }
    return cli_fail(EXIT_FAILED, "other commands keep changing the settings; try again");
}
