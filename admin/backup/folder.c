/* admin/backup/folder.c -- see folder.h. */
#include "admin/backup/folder.h"

#include <limits.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "admin/backup/remote.h"
#include "admin/backup/repository/recovery_file.h"
#include "admin/cli/dates.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"
#include "log/base/mutant.h"
#include "log/base/pack.h"
#include "raft/program/drill.h"
#include "raft/program/small_file.h"

#define SALVAGE_HINT "restore with --salvage to recover whatever is readable"

enum { SECRET_BYTES_MAX = 64 * 1024, SUBFOLDER_BYTES_MAX = 64, LOCK_RETRY_MS = 100 };

const struct command_option FOLDER_OPTIONS[] = {
    {"key", "FILE",
     "Encrypt and decrypt with FILE: a secret of at least 32 bytes, or a recovery file",
     OPTION_NONEMPTY(folder_options, key)},
    {"s3-endpoint", "URL", "Use the S3 server at URL (https://HOST) for s3://BUCKET/NAME",
     OPTION_NONEMPTY(folder_options, s3_endpoint)},
    {"s3-region", "NAME", "Set the bucket's region (default: us-east-1)",
     OPTION_NONEMPTY(folder_options, s3_region)},
    {"s3-login", "FILE", "Read the bucket's KEY-ID:SECRET from FILE (default: AWS variables)",
     OPTION_NONEMPTY(folder_options, s3_login)},
    {"outbound-proxy", "URL", "Connect to S3 through this HTTP proxy (http://HOST:PORT)",
     OPTION_NONEMPTY(folder_options, proxy)},
    {"outbound-proxy-login", "FILE", "Read the proxy's USER:PASSWORD from FILE",
     OPTION_NONEMPTY(folder_options, proxy_login)},
    {0},
};

int folder_foreign(const struct backup_folder *folder, uint64_t cluster)
{
    return cli_fail(EXIT_FAILED,
                    "%s contains backups of another cluster (%016" PRIx64
                    "): use a different folder",
                    folder->path, cluster);
}

/* If the file is readable, ERR_PERM means a wrong key rather than wrong permissions. */
static bool is_readable(const char *path)
{
    struct stat facts;
    return stat(path, &facts) == 0 && S_ISREG(facts.st_mode) && access(path, R_OK) == 0;
}

bool folder_is_other_key(const struct backup_folder *folder, const char *path, int err)
{
    return err == ERR_PERM && (folder->remote != NULL || is_readable(path));
}

int folder_fail(const struct backup_folder *folder, const char *path, int err)
{
    if (err == ERR_IO && folder->remote != NULL && remote_why(folder->remote)[0] != '\0')
        return cli_fail(EXIT_FAILED, "%s: %s", folder->path, remote_why(folder->remote));
    if (folder_is_other_key(folder, path, err) && folder->key_is_saved)
        return cli_fail(EXIT_FAILED,
                        "%s: the key in the recovery file does not match. Check that your copy of "
                        "that file is exact, or name the folder and its key: FOLDER --key FILE",
                        path);
    if (folder_is_other_key(folder, path, err))
        return cli_fail(EXIT_FAILED, "%s: %s", path,
                        folder->key.given ? "--key does not match: the file was encrypted with a "
                                            "different key, or is not encrypted"
                                          : "the file is encrypted: pass the key file with --key");
    return cli_fail(EXIT_FAILED, "%s: %s", path, err_text(err));
}

bool folder_is_damage(const struct backup_folder *folder, int err)
{
    return err == ERR_NOT_FOUND || err == ERR_CORRUPT || err == ERR_FOREIGN ||
           (err == ERR_IO && folder->remote == NULL);
}

int folder_fail_salvage(const struct backup_folder *folder, const char *path, int err)
{
    if (!folder_is_damage(folder, err)) return folder_fail(folder, path, err);
    return cli_fail(EXIT_FAILED, "%s: %s; " SALVAGE_HINT, path, err_text(err));
}

void folder_warn(const char *path, int err, const char *consequence)
{
    fprintf(stderr, "parley: warning: %s: %s; %s\n", path, err_text(err), consequence);
}

size_t folder_unwrap_key(char *text, size_t len)
{
    char *copy = mem_copy(text, len);
    struct slice clean = secret_clean(copy, len);
    json_t *file = json_loadb(clean.data, clean.len, 0, NULL);
    struct slice hex = json_member_slice(file, "key-hex");
    if (json_object_get(file, RECOVERY_VERSION_KEY) != NULL)
        len = hex_decode(hex, (uint8_t *)text, hex.len / 2) ? hex.len / 2 : 0;
    json_decref(file);
    free(copy);
    return len;
}

static int key_read(const char *path, struct sealed_key *out)
{
    static char bytes[SECRET_BYTES_MAX];
    struct slice secret;
    struct sealed_key older;
    if (!small_file_read(path, bytes, sizeof(bytes), &secret))
        return cli_fail(EXIT_USAGE, "cannot read the key file %s", path);
    secret.len = folder_unwrap_key(bytes, secret.len);
    if (sealed_key_make(secret_trim(secret), &older) == 0) {
        secret = secret_clean(bytes, secret.len);
        secret_warn_of_spaces(path, secret);
        if (sealed_key_make(secret, out) != 0) *out = older;
        memcpy(out->older, older.bytes, sizeof(out->older));
        out->has_older = memcmp(out->older, out->bytes, sizeof(out->older)) != 0;
        return 0;
    }
    return cli_fail(
        EXIT_USAGE,
        "%s: the key must be at least %d bytes long; generate one with `openssl rand -hex 32`",
        path, SEALED_KEY_BYTES);
}

/* Choose the key for this folder. Version 0.2 treated a byte order mark in the key file as part of
 * the key. Folders created by 0.2 keep using that key. */
static void key_choose(struct backup_folder *folder)
{
    struct sealed_key older = {.given = true};
    struct backup first;
    uint64_t *numbers;
    unsigned count;
    if (!folder->key.has_older || backup_lists(folder->env, folder->path, &numbers, &count) != 0)
        return;
    memcpy(older.bytes, folder->key.older, sizeof(older.bytes));
    if (count > 0 && backup_load(folder->env, folder->path, &older, numbers[0], &first) == 0) {
        memcpy(folder->key.older, folder->key.bytes, sizeof(older.bytes));
        memcpy(folder->key.bytes, older.bytes, sizeof(older.bytes));
        backup_free(&first);
    }
    free(numbers);
}

static int local_find(const struct folder_options *options, const char *name,
                      struct backup_folder *out)
{
    /* A missing or mistyped scheme must not silently create a local folder. */
    if (strstr(name, ":/") != NULL || (options->s3_endpoint[0] != '\0' && !options->has_second))
        return cli_fail(EXIT_USAGE, "%.200s: to use a bucket, write the folder as s3://BUCKET/NAME",
                        name);
    return cli_absolute(name, out->path);
}

static int remote_find(const struct folder_options *options, struct cli_link *link,
                       const char *name, struct backup_folder *out)
{
    size_t len = strlen(name);
    while (len > strlen(REMOTE_SCHEME) && name[len - 1] == '/')
        len--;
    if (len >= sizeof(out->path))
        return cli_fail(EXIT_USAGE, "%.80s: the folder name is too long", name);
    memcpy(out->path, name, len);
    int rv = remote_open(options, link, out->path, &out->remote);
    if (rv == 0) out->env = remote_env(out->remote);
    return rv;
}

int folder_locate(const struct folder_options *options, struct cli_link *link, const char *name,
                  struct backup_folder *out)
{
    *out = (struct backup_folder){.link = link, .env = link->env};
    if (options->writes && drill_is_active())
        return cli_fail(EXIT_FAILED, "backups are " DRILL_REFUSAL);
    int rv = strncasecmp(name, REMOTE_SCHEME, strlen(REMOTE_SCHEME)) == 0
                 ? remote_find(options, link, name, out)
                 : local_find(options, name, out);
    out->root_len = strlen(out->path);
    if (rv == 0 && out->root_len + SUBFOLDER_BYTES_MAX >= sizeof(out->path))
        rv = cli_fail(EXIT_USAGE, "%.80s: the folder name is too long", name);
    return rv;
}

int folder_use_key(struct backup_folder *folder, const char *path)
{
    int rv = key_read(path, &folder->key);
    folder->named_key = folder->key;
    if (rv == 0) key_choose(folder);
    return rv;
}

void folder_enter(struct backup_folder *folder, const char *subfolder)
{
    folder->path[folder->root_len] = '\0';
    if (subfolder != NULL)
        snprintf(folder->path + folder->root_len, SUBFOLDER_BYTES_MAX, "/%.62s", subfolder);
    key_choose(folder);
}

const char *folder_temporary(void)
{
    const char *path = getenv("TMPDIR");
    return path != NULL && path[0] != '\0' ? path : "/var/tmp";
}

void folder_close(struct backup_folder *folder)
{
    remote_close(folder->remote);
    folder->remote = NULL;
    if (folder->staged[0] == '\0') return;
    (void)cli_remove_tree(folder->staged);
    close(folder->staged_fd);
    folder->staged[0] = '\0';
}

int folder_readable(const struct backup_folder *folder, int64_t until_ms, struct backup *out,
                    uint64_t *damaged)
{
    char path[BACKUP_PATH_BYTES];
    uint64_t *numbers;
    unsigned count;
    *out = (struct backup){0};
    *damaged = 0;
    int err = backup_lists(folder->env, folder->path, &numbers, &count), rv = 0;
    if (err != 0) return folder_fail(folder, folder->path, err);
    if (MUTANT(backup_behind) && count > 1) count--;
    while (count-- > 0 && rv == 0 && out->number == 0) {
        backup_list_path(path, folder->path, numbers[count]);
        err = backup_load(folder->env, folder->path, &folder->key, numbers[count], out);
        if (err == 0 && until_ms != 0 && out->time_ms / 1000 > until_ms / 1000) {
            backup_free(out);
            /* This backup is newer than `until_ms`. The damaged manifests seen so far are newer
             * still, so they do not matter. */
            *damaged = 0;
        } else if (err != 0 && !folder_is_damage(folder, err)) {
            rv = folder_fail(folder, path, err);
        } else if (err != 0 && *damaged == 0) {
            *damaged = numbers[count];
        }
    }
    free(numbers);
    return rv;
}

int folder_backup(const struct backup_folder *folder, int64_t until_ms, bool salvage,
                  struct backup *out)
{
    char path[BACKUP_PATH_BYTES], time[DATE_TEXT_BYTES];
    uint64_t damaged;
    int rv = folder_readable(folder, until_ms, out, &damaged);
    if (rv != 0) return rv;
    backup_list_path(path, folder->path, damaged);
    if (damaged != 0 && (until_ms != 0 || salvage)) {
        folder_warn(path, ERR_CORRUPT, "skipping this backup manifest");
    } else if (damaged != 0 && out->number == 0) {
        return folder_fail_salvage(folder, path, ERR_CORRUPT);
    } else if (damaged != 0) {
        date_text(out->time_ms, time);
        backup_free(out);
        return cli_fail(EXIT_FAILED,
                        "%s: %s; --until '%s' selects the newest readable backup, or " SALVAGE_HINT,
                        path, err_text(ERR_CORRUPT), time);
    }
    if (out->number != 0 || (salvage && until_ms == 0)) return 0;
    return cli_fail(EXIT_FAILED, "%s: no complete backup %s", folder->path,
                    until_ms == 0 ? "found" : "found from the --until time or earlier");
}

/* There are many more kinds of network file system than of local ones, so the latter are listed. */
bool folder_is_shared(const struct backup_folder *folder)
{
    enum { ZFS = 0x2fc12fc1, JFS = 0x3153464a, NTFS3 = 0x7366746e };
    static const uint32_t LOCAL_TYPES[] = {EXT4_SUPER_MAGIC,
                                           XFS_SUPER_MAGIC,
                                           BTRFS_SUPER_MAGIC,
                                           ZFS,
                                           F2FS_SUPER_MAGIC,
                                           JFS,
                                           NTFS3,
                                           0xca451a4e /* bcachefs */,
                                           MSDOS_SUPER_MAGIC,
                                           EXFAT_SUPER_MAGIC,
                                           OVERLAYFS_SUPER_MAGIC,
                                           TMPFS_MAGIC};
    struct statfs facts;
    if (folder->remote != NULL) return true;
    if (statfs(folder->path, &facts) != 0) return false;
    for (size_t i = 0; i < ARRAY_COUNT(LOCAL_TYPES); i++)
        if ((uint32_t)facts.f_type == LOCAL_TYPES[i]) return false;
    return true;
}

uint64_t folder_id(const struct backup_folder *folder)
{
    char memory[32];
    struct slice machine;
    uint64_t id = hash64(slice_str(folder->path));
    bool local = !folder_is_shared(folder) &&
                 small_file_read("/etc/machine-id", memory, sizeof(memory), &machine);
    return local && machine.len > 0 ? id ^ hash64(machine) : id;
}

bool folder_is_local(const struct backup_folder *folder)
{
    return folder_id(folder) != hash64(slice_str(folder->path));
}

/* Remove the last part of an absolute path. Returns false for the root folder. */
static bool go_up(char *path)
{
    char *slash = strrchr(path, '/');
    if (slash == NULL || path[1] == '\0') return false;
    slash[slash == path] = '\0';
    return true;
}

struct slice folder_mount(const struct backup_folder *folder)
{
    char path[PATH_MAX], mount[PATH_MAX] = "/";
    struct stat own = {0}, parent;
    struct statfs facts = {0};
    if (folder->remote != NULL) return slice_str("");
    snprintf(path, sizeof(path), "%.*s", (int)folder->root_len, folder->path);
    while (realpath(path, mount) == NULL && go_up(path)) {
    }
    (void)stat(mount, &own);
    (void)statfs(mount, &facts);
    memcpy(path, mount, sizeof(path));
    while (go_up(path) && stat(path, &parent) == 0 && parent.st_dev == own.st_dev)
        memcpy(mount, path, sizeof(mount));
    return task_format(folder->link->task, "%" PRIx32 " %s", (uint32_t)facts.f_type, mount);
}

int folder_lock(const struct backup_folder *folder, const char *dir, uint64_t wait_ms,
                struct env_file **lock)
{
    struct env *env = folder->link->env;
    uint64_t until_ms = env_now_ms(env) + wait_ms;
    int err;
    while ((err = env_dir_lock(folder->env, dir, lock)) == ERR_LOCKED &&
           env_now_ms(env) < until_ms) {
        output_progress("waiting for another backup job to finish with %s", dir);
        /* The pause is random, because two machines that try at once can both fail. */
        cli_sleep(folder->link, LOCK_RETRY_MS + env_random_below(env, LOCK_RETRY_MS));
    }
    return err;
}

void folder_file_path(char out[BACKUP_PATH_BYTES], const char *dir, uint64_t number,
                      const char *suffix)
{
    int len = snprintf(out, BACKUP_PATH_BYTES, "%s/%08" PRIu64 "%s", dir, number, suffix);
    CHECK(len > 0 && len < BACKUP_PATH_BYTES);
}

struct numbered_files {
    const char *suffix;
    struct buf numbers; /* An array of uint64_t. */
};

static void numbered_file_add(void *arg, const char *name)
{
    struct numbered_files *files = arg;
    size_t digits = strspn(name, "0123456789");
    if (digits >= 8 && strcmp(name + digits, files->suffix) == 0)
        buf_put(&files->numbers, &(uint64_t){strtoull(name, NULL, 10)}, sizeof(uint64_t));
}

static int number_order(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return x < y ? -1 : x > y;
}

int folder_list_files(const struct backup_folder *folder, const char *dir, const char *suffix,
                      struct folder_numbers *out)
{
    struct numbered_files files = {.suffix = suffix};
    int err = env_dir_list(folder->env, dir, numbered_file_add, &files);
    *out =
        (struct folder_numbers){(void *)files.numbers.data, files.numbers.len / sizeof(uint64_t)};
    if (out->count > 0) qsort(out->numbers, out->count, sizeof(uint64_t), number_order);
    return err;
}

int folder_newest_file(const struct backup_folder *folder, const char *dir, const char *suffix,
                       uint64_t last, uint64_t *number)
{
    struct folder_numbers found;
    int err = folder_list_files(folder, dir, suffix, &found);
    *number = 0;
    for (size_t i = 0; i < found.count && found.numbers[i] <= last; i++)
        *number = found.numbers[i];
    free(found.numbers);
    return err;
}

int folder_delete_files(const struct backup_folder *folder, const char *dir, const char *suffix)
{
    char path[BACKUP_PATH_BYTES];
    struct folder_numbers found;
    int err = folder_list_files(folder, dir, suffix, &found);
    for (size_t i = 0; i < found.count && err == 0; i++) {
        folder_file_path(path, dir, found.numbers[i], suffix);
        err = env_unlink(folder->env, path);
    }
    free(found.numbers);
    return err == 0 || err == ERR_NOT_FOUND ? 0 : folder_fail(folder, dir, err);
}

void folder_progress(uint64_t *total, uint64_t bytes, unsigned part, unsigned parts)
{
    *total += bytes;
    output_progress("partition %u of %u, %.1f MB so far", part + 1, parts, (double)*total / 1e6);
}
