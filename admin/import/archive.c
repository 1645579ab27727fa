/* admin/import/archive.c -- see archive.h. */
#include "admin/import/archive.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "admin/import/zip.h"
#include "chatd/accounts/text.h"
#include "chatd/files/file.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "log/base/escape.h"

enum { DEPTH_MAX = 100 }; /* The deepest nesting of folders. */

int archive_fail(const struct archive *archive, const char *path, const char *why)
{
    return cli_fail(EXIT_FAILED, "%s: %s%s%s", archive->path, path, path[0] == '\0' ? "" : ": ",
                    why);
}

/* ---- paths ---- */

void archive_path(const char *path, struct buf *out)
{
    size_t from = out->len;
    while (starts_with(path, "./"))
        path += 2;
    text_nfkc(slice_str(path), out);
    for (size_t i = from; i < out->len; i++)
        if (out->data[i] == '\\') out->data[i] = '/'; /* Some Windows archivers use backslashes. */
    buf_u8(out, 0);
}

/* Like archive_path, for the name of a file. Returns false if it is invalid in archive->charset. A
 * name in UTF-8 is never converted, because --encoding may be meant for the --emails file. */
static bool path_of_name(const struct archive *archive, const char *name, struct buf *out)
{
    struct buf utf8 = {0};
    bool valid = true;
    if (utf8_valid_bytes(slice_str(name)) < strlen(name)) {
        valid = charset_decode(slice_str(name), archive->charset, &utf8);
        buf_u8(&utf8, '\0');
        name = (const char *)utf8.data;
    }
    archive_path(name, out);
    buf_free(&utf8);
    return valid;
}

/* Fail if a name in the zip file or folder `source` could not be converted. */
static int check_names(const struct archive *archive, const char *source)
{
    if (archive->bad_name == NULL) return 0;
    struct buf name = {0};
    escape_text(slice_str(archive->bad_name), &name);
    int rv = cli_fail(EXIT_FAILED,
                      "%s: the file name \"%.*s\" is not in %s; name its encoding, as in "
                      "--encoding cp850 (Western European), cp866 (Russian) or cp932 (Japanese)",
                      source, (int)name.len, (const char *)name.data, archive->charset.name);
    buf_free(&name);
    return rv;
}

/* ---- listing ---- */

/* Add a file to the `entries` table. `place` is its position in the zip directory, or -1 for a
 * plain file at the path `disk`. Folders and macOS metadata files are skipped. */
static void list(struct archive *archive, const char *name, int64_t place, const char *disk)
{
    struct buf path = {0};
    bool valid = path_of_name(archive, name, &path);
    const char *text = (const char *)path.data;
    bool wanted = path.len > 1 && text[path.len - 2] != '/' && !starts_with(text, "__MACOSX/") &&
                  !starts_with(text, "._") && strstr(text, "/__MACOSX/") == NULL &&
                  strstr(text, "/._") == NULL;
    if (wanted && !valid && archive->bad_name == NULL)
        archive->bad_name = mem_string(slice_str(name));
    if (wanted && valid) {
        stage_do(archive->stage, "INSERT OR IGNORE INTO entries(path, place, disk) VALUES(?, ?, ?)",
                 "sis", text, place, disk);
        if (place >= 0 && sqlite3_changes(archive->stage->db) == 0) {
            stage_place(archive->stage, text, 0);
            stage_skip(archive->stage, STAGED_OTHER, "files whose name the zip file has twice",
                       text);
        }
    }
    buf_free(&path);
    output_progress("listing the archive: %" PRId64 " files so far",
                    (int64_t)sqlite3_total_changes64(archive->stage->db));
}

/* List a folder recursively. `path` is NUL-terminated, and its first `root_bytes` bytes are omitted
 * from entry names. Returns 0 or an errno. This avoids fts(3), which loads a folder's whole listing
 * into memory. */
static int walk(struct archive *archive, struct buf *path, size_t root_bytes, unsigned depth)
{
    size_t len = path->len - 1;
    DIR *folder = depth < DEPTH_MAX ? opendir((const char *)path->data) : NULL;
    if (folder == NULL) return depth < DEPTH_MAX ? errno : ELOOP;
    for (const struct dirent *found; errno = 0, (found = readdir(folder)) != NULL;) {
        struct stat about;
        if (strcmp(found->d_name, ".") == 0 || strcmp(found->d_name, "..") == 0) continue;
        path->len = len;
        buf_printf(path, "/%s%c", found->d_name, '\0');
        size_t end = path->len - 1;
        int code = fstatat(dirfd(folder), found->d_name, &about, AT_SYMLINK_NOFOLLOW) ? errno : 0;
        if (code == 0 && S_ISDIR(about.st_mode)) code = walk(archive, path, root_bytes, depth + 1);
        path->data[end] = 0;
        const char *disk = (const char *)path->data;
        if (code == 0 && S_ISREG(about.st_mode)) list(archive, disk + root_bytes, -1, disk);
        if (code == 0) continue;
        archive->damaged++;
        stage_place(archive->stage, disk + root_bytes, 0);
        stage_skip(archive->stage, STAGED_OTHER, "folders that cannot be read", strerror(code));
    }
    int code = errno;
    closedir(folder);
    return code;
}

int archive_add_folder(struct archive *archive, const char *folder)
{
    struct buf path = {0};
    buf_put(&path, folder, strlen(folder) + 1);
    int code = walk(archive, &path, path.len, 0);
    buf_free(&path);
    return code == 0 ? check_names(archive, folder)
                     : cli_fail(EXIT_FAILED, "%s: %s", folder, strerror(code));
}

static void list_zipped(void *archive, const char *name, int64_t place)
{
    list(archive, name, place, NULL);
}

static int list_zip(struct archive *archive)
{
    if (!zip_list(archive->file, list_zipped, archive))
        return archive_fail(archive, "", "the zip file is damaged, incomplete or empty");
    sqlite3_stmt *odd = stage_query(
        archive->stage,
        "SELECT path FROM entries WHERE path GLOB '/*' OR '/' || path GLOB '*/../*'", "");
    if (!stage_row(archive->stage, odd)) return check_names(archive, archive->path);
    return archive_fail(archive, stage_text(odd, 0), "this path points outside the archive");
}

static int list_file(struct archive *archive)
{
    char magic[2] = "";
    archive->file = fopen(archive->path, "re");
    if (archive->file == NULL) return archive_fail(archive, "", strerror(errno));
    bool begins = fread(magic, 1, sizeof(magic), archive->file) == sizeof(magic);
    if (begins && memcmp(magic, "PK", 2) == 0) return list_zip(archive);
    const char *slash = strrchr(archive->path, '/');
    list(archive, slash == NULL ? archive->path : slash + 1, -1, archive->path);
    return check_names(archive, archive->path);
}

int archive_open(struct archive *archive)
{
    struct stat about;
    if (stat(archive->path, &about) != 0) return archive_fail(archive, "", strerror(errno));
    if (S_ISDIR(about.st_mode)) return archive_add_folder(archive, archive->path);
    if (S_ISREG(about.st_mode)) return list_file(archive);
    return archive_fail(archive, "",
                        "cannot import from a pipe or device; save it as a file first");
}

void archive_close(struct archive *archive)
{
    if (archive->file != NULL) fclose(archive->file);
    fields_close(&archive->fields);
    free(archive->lines);
    free(archive->bad_name);
}

/* ---- reading ---- */

enum { PLACE, DISK, SIZE, SHA }; /* The columns of the row that entry_find returns. */

static sqlite3_stmt *entry_find(struct archive *archive, const char *path)
{
    sqlite3_stmt *row = stage_query(
        archive->stage, "SELECT place, disk, size, sha FROM entries WHERE path = ?", "s", path);
    return stage_row(archive->stage, row) ? row : NULL;
}

bool archive_has(struct archive *archive, const char *path)
{
    return entry_find(archive, path) != NULL;
}

static int read_failed(struct archived *entry, const char *why)
{
    entry->why = why;
    return ERR_IO;
}

int archived_open(struct archive *archive, const char *path, struct archived *out)
{
    sqlite3_stmt *row = entry_find(archive, path);
    *out = (struct archived){0};
    if (row == NULL) return read_failed(out, strerror(ENOENT));
    if (sqlite3_column_int64(row, PLACE) >= 0) {
        out->zipped = zip_reader_create(archive->file, sqlite3_column_int64(row, PLACE), &out->why);
        return out->zipped != NULL ? 0 : ERR_IO;
    }
    out->plain = fopen(stage_text(row, DISK), "re");
    return out->plain != NULL ? 0 : read_failed(out, strerror(errno));
}

int64_t archived_read(void *arg, uint8_t *out, size_t bytes_max)
{
    struct archived *entry = arg;
    if (entry->zipped != NULL) {
        int64_t got = zip_read(entry->zipped, out, bytes_max, &entry->why);
        return got < 0 ? ERR_IO : got;
    }
    size_t got = fread(out, 1, bytes_max, entry->plain);
    return ferror(entry->plain) ? read_failed(entry, strerror(errno)) : (int64_t)got;
}

void archived_close(struct archived *entry)
{
    if (entry->plain != NULL) fclose(entry->plain);
    if (entry->zipped != NULL) zip_reader_destroy(entry->zipped);
}

bool archive_read_start(struct archive *archive, const char *path, size_t bytes_max,
                        struct buf *out)
{
    uint8_t chunk[FILE_CHUNK_BYTES];
    struct archived entry;
    int64_t got = archived_open(archive, path, &entry) == 0 ? 1 : ERR_IO;
    for (size_t left = bytes_max; got > 0 && left > 0; left -= (size_t)got) {
        got = archived_read(&entry, chunk, left < sizeof(chunk) ? left : sizeof(chunk));
        if (got > 0) buf_put(out, chunk, (size_t)got);
    }
    archived_close(&entry);
    archive->damaged += got < 0;
    return got >= 0;
}

const char *archive_why_missing(struct archive *archive, const char *path, const char *what)
{
    sqlite3_stmt *row = stage_query(archive->stage,
                                    "SELECT ? || ' that were not downloaded (' || why || ')'"
                                    " FROM downloads WHERE path = ? AND why IS NOT NULL",
                                    "ss", what, path);
    return stage_row(archive->stage, row) ? stage_text(row, 0) : NULL;
}

const char *archive_verify(struct archive *archive, const char *path)
{
    uint8_t chunk[FILE_CHUNK_BYTES];
    struct archived entry;
    int64_t got = archived_open(archive, path, &entry);
    while (got >= 0 && (got = archived_read(&entry, chunk, sizeof(chunk))) > 0) {
        if (got == sizeof(chunk)) output_progress("checking a large file of the archive");
    }
    archived_close(&entry);
    return got < 0 ? entry.why : NULL;
}

/* Store a file's size and SHA-256 in the `entries` table. The size is -1 if the file cannot be
 * read. */
static void measure(struct archive *archive, const char *path)
{
    uint8_t chunk[FILE_CHUNK_BYTES], digest[SHA_BYTES];
    struct archived entry;
    struct sha sha;
    int64_t size = 0;
    sha_init(&sha);
    sha_begin(&sha);
    int64_t got = archived_open(archive, path, &entry);
    while (got >= 0 && (got = archived_read(&entry, chunk, sizeof(chunk))) > 0) {
        sha_add(&sha, (struct slice){chunk, (size_t)got});
        size += got;
        stage_yield(archive->stage);
        output_progress("reading an attachment: %" PRIu64 " byte%s so far", PLURAL(size));
    }
    sha_end(&sha, digest);
    sha_close(&sha);
    archive->damaged += got < 0;
    archived_close(&entry);
    stage_do(archive->stage, "UPDATE entries SET size = ?, sha = CAST(? AS BLOB) WHERE path = ?",
             "ibs", got < 0 ? -1 : size, (struct slice){digest, sizeof(digest)}, path);
}

const char *archive_measure(struct archive *archive, const char *path, struct file *file)
{
    sqlite3_stmt *row = entry_find(archive, path);
    if (row != NULL && sqlite3_column_type(row, SIZE) == SQLITE_NULL) {
        measure(archive, path);
        row = entry_find(archive, path);
    }
    if (row == NULL)
        return archive_why_missing(archive, path, "files") ?: "files that are not in the archive";
    if (sqlite3_column_int64(row, SIZE) < 0) return "files that are damaged or cannot be read";
    file->size = (uint64_t)sqlite3_column_int64(row, SIZE);
    memcpy(file->sha, sqlite3_column_blob(row, SHA), SHA_BYTES);
    return NULL;
}
