/* admin/backup/folder.c -- see folder.h. */
#include "admin/backup/folder.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "log/base/mutant.h"

enum { SECRET_BYTES_MAX = 64 * 1024, TELL_MS = 2000 };

int folder_fail(const char *path, int err)
{
    if (err == ERR_PERM)
        return cli_fail(EXIT_FAILED,
                        "%s: permission denied, or --key names another key than it was made with "
                        "(or none)",
                        path);
    return cli_fail(EXIT_FAILED, "%s: %s", path, err_text(err));
}

static int key_read(const char *path, struct sealed_key *out)
{
    static char bytes[SECRET_BYTES_MAX];
    FILE *file = fopen(path, "re");
    if (file == NULL) return cli_fail(EXIT_USAGE, "%s: the key cannot be read", path);
    size_t got = fread(bytes, 1, sizeof(bytes), file);
    fclose(file);
    while (got > 0 && (bytes[got - 1] == '\n' || bytes[got - 1] == '\r'))
        got--;
    int err = sealed_key_make((struct slice){bytes, got}, out);
    if (err == 0) return 0;
    return cli_fail(EXIT_USAGE, "%s: a key has at least %d bytes: `openssl rand -hex 32` makes one",
                    path, SEALED_KEY_BYTES);
}

int folder_find(const struct cli *cli, struct backup_folder *out)
{
    struct cli named = {0};
    const char *why;
    *out = (struct backup_folder){0};
    if (cli_set_dir(&named, cli->words[0], &why) != 0)
        return cli_fail(EXIT_USAGE, "%s: %s", cli->words[0], why);
    snprintf(out->path, sizeof(out->path), "%s", named.dir);
    return cli->key[0] == '\0' ? 0 : key_read(cli->key, &out->key);
}

int folder_backup(const struct cli *cli, struct env *env, const struct backup_folder *folder,
                  struct backup *out)
{
    char path[BACKUP_PATH_BYTES];
    uint64_t *numbers;
    unsigned count;
    int err = backup_lists(env, folder->path, &numbers, &count), rv = -1;
    if (err != 0) return folder_fail(folder->path, err);
    if (MUTANT(backup_behind) && count > 1) count--;
    while (count-- > 0 && rv < 0) {
        backup_list_path(path, folder->path, numbers[count]);
        err = backup_load(env, folder->path, &folder->key, numbers[count], out);
        if (err != 0)
            rv = folder_fail(path, err);
        else if (cli->until_ms == 0 || out->time_ms / 1000 <= cli->until_ms / 1000)
            rv = 0;
        else
            backup_free(out);
    }
    free(numbers);
    if (rv >= 0) return rv;
    return cli_fail(EXIT_FAILED, "%s: no complete backup %s", folder->path,
                    cli->until_ms == 0 ? "is here" : "here is that old");
}

void folder_time(int64_t time_ms, char out[FOLDER_TIME_BYTES])
{
    struct tm parts;
    time_t seconds = (time_t)(time_ms / 1000);
    (void)gmtime_r(&seconds, &parts);
    strftime(out, FOLDER_TIME_BYTES, "%Y-%m-%d %H:%M:%S UTC", &parts);
}

void folder_progress(const struct cli *cli, struct env *env, struct folder_progress *progress,
                     uint64_t bytes, unsigned part, unsigned parts)
{
    uint64_t now_ms = env_now_ms(env);
    progress->bytes += bytes;
    if (progress->told_ms == 0) progress->told_ms = now_ms;
    if (cli->json || now_ms - progress->told_ms < TELL_MS) return;
    progress->told_ms = now_ms;
    fprintf(stderr, "partition %u of %u, %.1f MB so far\n", part + 1, parts,
            (double)progress->bytes / 1e6);
}
