/* admin/import/archive.c -- see archive.h. The one file that knows libzip. */
#include "admin/import/archive.h"

#include <errno.h>
#include <fts.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <zip.h>

#include "chatd/accounts/text.h"
#include "chatd/files/file.h"
#include "log/base/bytes.h"

void archive_path(const char *path, struct buf *out)
{
    size_t from = out->len;
    while (starts_with(path, "./"))
        path += 2;
    text_form(slice_str(path), out);
    for (size_t i = from; i < out->len; i++)
        if (out->data[i] == '\\') out->data[i] = '/'; /* As some programs of Windows write it. */
    buf_u8(out, 0);
}

int archive_fail(const struct archive *archive, const char *path, const char *why)
{
    return cli_fail(EXIT_FAILED, "%s: %s%s%s", archive->path, path, path[0] == '\0' ? "" : ": ",
                    why);
}

/* ---- listing ---- */

/* place: in the zip; or disk: where it lies. What macOS adds to a zip is left out. */
static void list(struct archive *archive, const char *name, int64_t place, const char *disk)
{
    struct buf path = {0};
    archive_path(name, &path);
    stage_do(archive->stage,
             "INSERT OR IGNORE INTO entries(path, place, disk) SELECT ?1, ?2, ?3 WHERE NOT"
             " (?1 GLOB '*/' OR '/' || ?1 GLOB '*/__MACOSX/*' OR '/' || ?1 GLOB '*/._*')",
             "sis", (const char *)path.data, place, disk);
    buf_free(&path);
}

static int list_folder(struct archive *archive, const char *folder)
{
    char *real = realpath(folder, NULL), *roots[] = {real, NULL};
    FTS *walk = real == NULL ? NULL : fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    int rv = walk == NULL ? cli_fail(EXIT_FAILED, "%s: %s", folder, strerror(errno)) : 0;
    for (const FTSENT *found; rv == 0 && (found = fts_read(walk)) != NULL;) {
        if (found->fts_info == FTS_F && found->fts_level == 0)
            rv = cli_fail(EXIT_FAILED, "%s: %s", folder, strerror(ENOTDIR));
        else if (found->fts_info == FTS_F)
            list(archive, found->fts_path + strlen(real) + 1, -1, found->fts_path);
        else if (found->fts_info == FTS_DNR || found->fts_info == FTS_ERR ||
                 found->fts_info == FTS_NS)
            rv = cli_fail(EXIT_FAILED, "%s: %s", found->fts_path, strerror(found->fts_errno));
    }
    if (walk != NULL) fts_close(walk);
    free(real);
    return rv;
}

static bool is_link(struct zip *zip, zip_uint64_t place)
{
    zip_uint8_t system;
    zip_uint32_t attributes;
    return zip_file_get_external_attributes(zip, place, 0, &system, &attributes) == 0 &&
           system == ZIP_OPSYS_UNIX && S_ISLNK(attributes >> 16);
}

static int list_zip(struct archive *archive)
{
    int code;
    archive->zip = zip_open(archive->path, ZIP_RDONLY, &code);
    if (archive->zip == NULL)
        return archive_fail(archive, "", "the zip file is damaged or incomplete");
    for (zip_int64_t i = 0; i < zip_get_num_entries(archive->zip, 0); i++) {
        const char *name = zip_get_name(archive->zip, (zip_uint64_t)i, 0);
        if (name != NULL && !is_link(archive->zip, (zip_uint64_t)i)) list(archive, name, i, NULL);
    }
    sqlite3_stmt *odd =
        stage_ask(archive->stage,
                  "SELECT path FROM entries WHERE path GLOB '/*' OR '/' || path GLOB '*/../*'", "");
    if (!stage_row(archive->stage, odd)) return 0;
    return archive_fail(archive, stage_text(odd, 0), "this path points outside the archive");
}

static int list_file(struct archive *archive)
{
    char magic[2] = "";
    FILE *file = fopen(archive->path, "re");
    if (file == NULL) return archive_fail(archive, "", strerror(errno));
    bool begins = fread(magic, 1, sizeof(magic), file) == sizeof(magic);
    fclose(file);
    if (begins && memcmp(magic, "PK", 2) == 0) return list_zip(archive);
    if (begins && memcmp(magic, "\x1f\x8b", 2) == 0)
        return archive_fail(archive, "", "the file is compressed with gzip; decompress it first");
    const char *slash = strrchr(archive->path, '/');
    list(archive, slash == NULL ? archive->path : slash + 1, -1, archive->path);
    return 0;
}

/* The export begins in the highest folder that has a file by which one is known. */
static void drop_top(struct stage *stage)
{
    sqlite3_stmt *row =
        stage_ask(stage,
                  "SELECT rtrim(path, replace(path, '/', '')) AS top FROM entries"
                  " WHERE '/' || path GLOB '*/users.json' OR '/' || path GLOB '*/org_users.json'"
                  " OR path GLOB '*.jsonl' ORDER BY length(top) LIMIT 1",
                  "");
    if (!stage_row(stage, row) || stage_text(row, 0)[0] == '\0') return;
    char *top = mem_string(sql_text(row, 0));
    stage_do(stage, "DELETE FROM entries WHERE instr(path, ?) != 1", "s", top);
    stage_do(stage, "UPDATE OR REPLACE entries SET path = substr(path, length(?) + 1)", "s", top);
    free(top);
}

int archive_open(struct archive *archive, const char *beside)
{
    struct stat about;
    if (stat(archive->path, &about) != 0) return archive_fail(archive, "", strerror(errno));
    int rv = S_ISDIR(about.st_mode) ? list_folder(archive, archive->path) : list_file(archive);
    if (rv == 0) drop_top(archive->stage);
    return rv == 0 && beside[0] != '\0' ? list_folder(archive, beside) : rv;
}

void archive_close(struct archive *archive)
{
    if (archive->zip != NULL) zip_discard(archive->zip);
}

/* ---- reading ---- */

static sqlite3_stmt *entry_find(struct archive *archive, const char *path)
{
    sqlite3_stmt *row = stage_ask(
        archive->stage, "SELECT place, disk, sha IS NULL FROM entries WHERE path = ?", "s", path);
    return stage_row(archive->stage, row) ? row : NULL;
}

bool archive_has(struct archive *archive, const char *path)
{
    return entry_find(archive, path) != NULL;
}

int archived_open(struct archive *archive, const char *path, struct archived *out)
{
    sqlite3_stmt *row = entry_find(archive, path);
    *out = (struct archived){.why = strerror(ENOENT)};
    if (row == NULL) return ERR_IO;
    int64_t place = sqlite3_column_int64(row, 0);
    if (place >= 0)
        out->zipped = zip_fopen_index(archive->zip, (zip_uint64_t)place, 0);
    else
        out->plain = fopen(stage_text(row, 1), "re");
    if (out->zipped != NULL || out->plain != NULL) return 0;
    out->why = place >= 0 ? zip_strerror(archive->zip) : strerror(errno);
    return ERR_IO;
}

int64_t archived_read(void *arg, uint8_t *out, size_t bytes_max)
{
    struct archived *entry = arg;
    int64_t got = entry->zipped != NULL ? zip_fread(entry->zipped, out, bytes_max)
                                        : (int64_t)fread(out, 1, bytes_max, entry->plain);
    if (got >= 0 && (entry->plain == NULL || !ferror(entry->plain))) return got;
    entry->why = entry->zipped != NULL ? zip_file_strerror(entry->zipped) : strerror(errno);
    return ERR_IO;
}

void archived_close(struct archived *entry)
{
    if (entry->zipped != NULL) zip_fclose(entry->zipped);
    if (entry->plain != NULL) fclose(entry->plain);
}

int archive_measure(struct archive *archive, const char *path)
{
    uint8_t chunk[FILE_CHUNK_BYTES], digest[SHA_BYTES];
    struct archived entry;
    struct sha sha;
    int64_t size = 0;
    sqlite3_stmt *row = entry_find(archive, path);
    if (row == NULL || sqlite3_column_int(row, 2) == 0) return 0;
    sha_init(&sha);
    sha_begin(&sha);
    int64_t got = archived_open(archive, path, &entry);
    while (got >= 0 && (got = archived_read(&entry, chunk, sizeof(chunk))) > 0) {
        sha_add(&sha, (struct slice){chunk, (size_t)got});
        size += got;
        output_progress("reading the archive: a file, %" PRIu64 " byte%s", PLURAL(size));
    }
    sha_end(&sha, digest);
    sha_close(&sha);
    int rv = got < 0 ? archive_fail(archive, path, entry.why) : 0;
    archived_close(&entry);
    stage_do(archive->stage, "UPDATE entries SET size = ?, sha = CAST(? AS BLOB) WHERE path = ?",
             "ibs", size, (struct slice){digest, sizeof(digest)}, path);
    return rv;
}
