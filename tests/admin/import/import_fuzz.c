/* tests/admin/import/import_fuzz.c -- fuzzes the importer's CSV, JSON and zip parsers.
 *
 * CSV cells must be valid UTF-8. Splitting a valid JSON array must yield exactly its objects,
 * however the array is formatted. */
#include "admin/import/csv.h"
#include "admin/import/json_split.h"
#include "admin/import/zip.h"
#include "chatd/proto/out.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void check_row(void *arg, const struct csv_row *row)
{
    uint64_t *previous_line = arg;
    CHECK(row->line > *previous_line);
    *previous_line = row->line;
    for (unsigned i = 0; i < CSV_CELLS_MAX; i++)
        CHECK(utf8_valid_bytes(slice_str(row->cells[i])) == strlen(row->cells[i]));
}

static int collect(void *objects, uint64_t line, json_t *object, const char *why)
{
    CHECK(line > 0);
    CHECK((object == NULL) != (why == NULL));
    return json_array_append(objects, object == NULL ? json_null() : object);
}

static bool is_array_of_objects(const json_t *array)
{
    for (size_t i = 0; i < json_array_size(array); i++)
        if (!json_is_object(json_array_get(array, i))) return false;
    return json_is_array(array);
}

static void read_zipped(void *file, const char *name, int64_t place)
{
    enum { CHUNKS_MAX = 100 };
    uint8_t chunk[16];
    const char *why = NULL;
    int64_t got = 1;
    (void)name;
    struct zip_reader *reader = zip_reader_create(file, place, &why);
    for (unsigned i = 0; reader != NULL && got > 0 && i < CHUNKS_MAX; i++)
        got = zip_read(reader, chunk, sizeof(chunk), &why);
    CHECK((reader == NULL || got < 0) == (why != NULL));
    if (reader != NULL) zip_reader_destroy(reader);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes)
{
    FILE *file = fmemopen((void *)(uintptr_t)data, bytes, "r");
    bool listed = file != NULL && zip_list(file, read_zipped, file);
    CHECK(!listed || memmem(data, bytes, "PK\1\2", 4) != NULL);
    if (file != NULL) fclose(file);

    uint64_t previous_line = 0, line;
    struct charset charset = CHARSET_UTF8;
    if (bytes % 2 == 1) CHECK(charset_named(slice_str("ISO-8859-1"), &charset));
    (void)csv_parse((struct slice){data, bytes}, charset, check_row, &previous_line, &line);

    json_t *objects = json_array();
    struct json_split split = {.each = collect, .arg = objects};
    CHECK(json_split_feed(&split, (struct slice){data, bytes}) == 0);
    CHECK(json_split_end(&split) == 0);
    json_split_close(&split);
    /* Compare the result with Jansson's. Skip inputs that contain a NUL byte, because Jansson
     * ignores a NUL after a number or a literal. */
    json_t *whole = memchr(data, 0, bytes) ? NULL : json_loadb((const char *)data, bytes, 0, NULL);
    CHECK(!is_array_of_objects(whole) || json_equal(whole, objects));
    json_decref(whole);
    json_decref(objects);
    return 0;
}
