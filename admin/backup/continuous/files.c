/* admin/backup/continuous/files.c -- see files.h. */
#include "admin/backup/continuous/files.h"

#include <stdlib.h>
#include <unistd.h>

const char *segments_dir(const struct backup_folder *folder, char out[BACKUP_PATH_BYTES])
{
    snprintf(out, BACKUP_PATH_BYTES, "%s/continuous", folder->path);
    return out;
}

const char *segment_path(const struct backup_folder *folder, const struct segment_name *name,
                         const char *suffix, char out[BACKUP_PATH_BYTES])
{
    char text[SEGMENT_NAME_BYTES];
    size_t len = strlen(segments_dir(folder, out));
    snprintf(out + len, BACKUP_PATH_BYTES - len, "/%s", segment_name_format(name, suffix, text));
    return out;
}

struct listing {
    const char *suffix;
    struct buf files;
};

static void add_file(void *arg, const char *text)
{
    struct listing *listing = arg;
    struct segment_file file = {0};
    const char *suffix = segment_name_parse(text, &file.name);
    if (suffix == NULL || strlen(suffix) >= sizeof(file.suffix)) return;
    if (listing->suffix != NULL && strcmp(suffix, listing->suffix) != 0) return;
    memcpy(file.suffix, suffix, strlen(suffix));
    buf_put(&listing->files, &file, sizeof(file));
}

static int file_order(const void *a, const void *b)
{
    const struct segment_name *x = &((const struct segment_file *)a)->name;
    const struct segment_name *y = &((const struct segment_file *)b)->name;
    if (x->backup != y->backup) return x->backup < y->backup ? -1 : 1;
    if (x->number != y->number) return x->number < y->number ? -1 : 1;
    return x->id < y->id ? -1 : x->id > y->id;
}

int segments_list(const struct backup_folder *folder, const char *suffix, struct segment_list *out)
{
    char dir[BACKUP_PATH_BYTES];
    struct listing listing = {.suffix = suffix};
    int err = env_dir_list(folder->env, segments_dir(folder, dir), add_file, &listing);
    if (err != 0) buf_free(&listing.files);
    *out = (struct segment_list){(void *)listing.files.data,
                                 listing.files.len / sizeof(struct segment_file)};
    if (out->count > 0) qsort(out->files, out->count, sizeof(*out->files), file_order);
    return err == ERR_NOT_FOUND || err == ERR_NOT_DIR ? 0 : err;
}

const struct segment_name *segments_last(const struct segment_list *list, uint64_t backup)
{
    for (size_t i = list->count; i-- > 0;)
        if (list->files[i].name.backup == backup &&
            strcmp(list->files[i].suffix, SEGMENT_SUFFIX) == 0)
            return &list->files[i].name;
    return NULL;
}

int segment_read(const struct backup_folder *folder, const struct segment_name *name,
                 const struct segment_visitor *visitor)
{
    char path[BACKUP_PATH_BYTES];
    struct sealed_reader *reader;
    struct slice piece = {0};
    cli_sleep(folder->link, 0); /* This keeps the connections to the cluster alive. */
    int err = sealed_open(folder->env, segment_path(folder, name, SEGMENT_SUFFIX, path),
                          &folder->key, &reader);
    if (err != 0) return err;
    struct segment_parser *parser = segment_parser_create(*visitor);
    do {
        err = sealed_next(reader, SEALED_PIECE_BYTES, &piece);
        if (err == 0) err = segment_parser_put(parser, piece);
    } while (err == 0 && piece.len > 0);
    if (err == 0) err = segment_parser_end(parser);
    segment_parser_destroy(parser);
    sealed_close(reader);
    return err;
}

static int note_backup_time(void *backup_ms, const struct segment_head *head)
{
    *(int64_t *)backup_ms = head->backup_ms;
    return ERR_CANCELED;
}

bool segment_is_stale(const struct backup_folder *folder, const struct segment_name *name,
                      const struct backup *backup)
{
    int64_t backup_ms = backup->time_ms;
    (void)!segment_read(folder, name,
                        &(struct segment_visitor){.head = note_backup_time, .arg = &backup_ms});
    return backup_ms != backup->time_ms;
}

int segments_delete_last(const struct backup_folder *folder, struct segment_list *list)
{
    char path[BACKUP_PATH_BYTES];
    CHECK(list->count > 0);
    const struct segment_file *file = &list->files[--list->count];
    int err = env_unlink(folder->env, segment_path(folder, &file->name, file->suffix, path));
    return err == ERR_NOT_FOUND ? 0 : err;
}

int segments_prune(const struct backup_folder *folder, const struct thinning_backup backups[],
                   size_t count)
{
    char dir[BACKUP_PATH_BYTES];
    struct segment_list list;
    bool any_kept = false;
    int err = segments_list(folder, NULL, &list);
    while (err == 0 && list.count > 0) {
        uint64_t number = list.files[list.count - 1].name.backup;
        /* A backup may have been added on another machine since `backups` was read. */
        bool kept = number > backups[count - 1].number;
        for (size_t i = 0; i < count; i++)
            kept |= backups[i].kept && backups[i].number == number;
        if (kept)
            list.count--;
        else
            err = segments_delete_last(folder, &list);
    }
    free(list.files);
    segments_dir(folder, dir);
    /* The writer needs the subfolder even before a kept backup has its first segment. */
    for (size_t i = 0; i < count; i++)
        any_kept |= backups[i].kept;
    if (!any_kept && folder->remote == NULL) (void)rmdir(dir);
    return err == 0 ? 0 : folder_fail(folder, dir, err);
}
