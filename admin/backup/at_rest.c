/* admin/backup/at_rest.c -- see at_rest.h. */
#include "admin/backup/at_rest.h"

#include "admin/backup/remote.h"
#include "admin/backup/scheduled.h"

#define MARKER "encrypted-at-rest"

bool at_rest_is_on(const struct survey *survey)
{
    for (unsigned i = 0; i < survey->cli->nodes_count; i++)
        if (json_is_string(
                json_object_get(json_object_get(survey->nodes[i].tree, "data_keys"), "current")))
            return true;
    return false;
}

int at_rest_require_key(struct backup_folder *folder)
{
    const char *saved = scheduled_key(folder->link->task);
    if (folder->key.given) return 0;
    if (saved[0] == '\0')
        return cli_fail(EXIT_FAILED,
                        "the cluster is encrypted at rest, so its backups need a key: pass --key "
                        "with a file from `openssl rand -hex 32`, or run `parley backup init` with "
                        "a new folder");
    output_note("parley: encrypting with %s, because the cluster is encrypted at rest\n", saved);
    return folder_use_key(folder, saved);
}

/* All months share the marker. Returns its path, and sets *root to the folder that has it. */
static const char *marker_path(const struct backup_folder *folder, struct backup_folder *root)
{
    *root = *folder;
    series_leave_month(root);
    return task_format(folder->link->task, "%s/" MARKER, root->path).data;
}

static void note_marker(void *found, const char *name)
{
    *(bool *)found |= strcmp(name, MARKER) == 0;
}

int at_rest_read(const struct backup_folder *folder, bool *is_on)
{
    struct backup_folder root;
    const char *path = marker_path(folder, &root);
    *is_on = false;
    int err = folder->key.given ? env_dir_list(root.env, root.path, note_marker, is_on) : 0;
    return err == 0 ? 0 : folder_fail(&root, path, err);
}

int at_rest_write(const struct backup_folder *folder, bool is_on)
{
    struct backup_folder root;
    const char *path = marker_path(folder, &root);
    bool was_on;
    int rv = at_rest_read(folder, &was_on);
    if (rv != 0 || was_on == is_on) return rv;
    int err = is_on ? backup_file_save(root.env, root.path, path, &root.named_key, slice_str("1"))
                    : env_unlink(root.env, path);
    /* A bucket may refuse the deletion, which only keeps restores strict. */
    if (err == ERR_IO && !is_on && remote_clear_refusal(root.remote)) return 0;
    return err == 0 ? 0 : folder_fail(&root, path, err);
}
