/* admin/import/values.c -- see values.h. */
#include "admin/import/values.h"

#include <inttypes.h>

#include "admin/import/json_split.h"

struct values {
    struct archive *archive;
    const char *path;
    int (*each)(void *arg, json_t *object);
    void *arg;
    bool required, report;
};

static int take_value(void *arg, uint64_t line, json_t *object, const char *why)
{
    const struct values *values = arg;
    char text[JSON_ERROR_TEXT_LENGTH + 40];
    stage_place(values->archive->stage, values->path, line);
    if (object != NULL) {
        fields_begin(&values->archive->fields);
        int rv = values->each(values->arg, object);
        fields_end();
        return rv;
    }
    snprintf(text, sizeof(text), "line %" PRIu64 ": %s", line, why);
    bool damaged = strcmp(why, JSON_SPLIT_NOT_OBJECT) != 0;
    if (values->required && damaged) return archive_fail(values->archive, values->path, text);
    if (!values->report) return 0;
    char detail[sizeof(text) + 100];
    snprintf(detail, sizeof(detail), "%.96s: %s", values->path, text);
    values->archive->damaged += damaged;
    stage_skip(values->archive->stage, STAGED_OTHER,
               strcmp(why, JSON_SPLIT_TRUNCATED) == 0
                   ? "the rest of files that are truncated (an unknown number of records is lost)"
                   : "records that cannot be parsed",
               detail);
    return 0;
}

static int read_values(struct values *values)
{
    struct json_split split = {.each = take_value, .arg = values};
    uint8_t chunk[64 * 1024];
    struct archived entry;
    int rv = 0;
    int64_t got = archived_open(values->archive, values->path, &entry);
    while (rv == 0 && got >= 0 && (got = archived_read(&entry, chunk, sizeof(chunk))) > 0) {
        rv = json_split_feed(&split, (struct slice){chunk, (size_t)got});
        output_progress("reading the archive: %" PRId64 " entries so far",
                        (int64_t)sqlite3_total_changes64(values->archive->stage->db));
    }
    if (rv == 0 && got < 0) rv = archive_fail(values->archive, values->path, entry.why);
    if (rv == 0) rv = json_split_end(&split);
    archived_close(&entry);
    json_split_close(&split);
    return rv;
}

int values_each(struct archive *archive, const char *path, int (*each)(void *arg, json_t *object),
                void *arg)
{
    /* Verify the file before parsing it. The parser would notice a bad checksum only at the end,
     * after staging the file's records. */
    const char *why = strcmp(path, archive->lines) == 0 ? NULL : archive_verify(archive, path);
    if (why == NULL) return read_values(&(struct values){archive, path, each, arg, .report = true});
    char detail[256];
    snprintf(detail, sizeof(detail), "%.120s: %s", path, why);
    archive->damaged++;
    stage_place(archive->stage, path, 0);
    stage_skip(archive->stage, STAGED_OTHER, "JSON files that are damaged or cannot be read",
               detail);
    return 0;
}

int values_require(struct archive *archive, const char *path,
                   int (*each)(void *arg, json_t *object), void *arg, bool report)
{
    return read_values(&(struct values){archive, path, each, arg, true, report});
}
