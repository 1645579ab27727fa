/* admin/log/search.c -- parley log search: check whether any file under a folder contains a string.
 *
 * Each file is decrypted if necessary, and searched both raw and decompressed. Search indexes are
 * also queried. Matching ignores ASCII case and tries three forms of the string: literal,
 * JSON-escaped, and normalized like the names in the user directory. Anything that cannot be
 * searched is reported, and makes the command fail. Each daemon's folder is locked during the
 * search, because a running daemon moves rows between files, which could hide a match. */
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cold/reader.h"
#include "admin/log/read_options.h"
#include "chatd/db/directory.h"
#include "chatd/proto/out.h"
#include "chatd/search/index_key.h"
#include "chatd/search/remains.h"
#include "log/base/bytes.h"
#include "log/store/contents.h"

enum {
    TEXTS_MAX = COMMAND_WORDS_MAX - 1,
    TEXT_BYTES_MIN = 4, /* A shorter search string would match random bytes. */
    TEXT_BYTES_MAX = 1024,
    FORMS = 3,
    PIECE_BYTES = 1024 * 1024, /* The size of the chunks in which a file is searched. */
    /* Chunks overlap by the maximum length of an escaped search string, so that a match across a
     * chunk boundary is found. */
    OVERLAP_BYTES = 6 * TEXT_BYTES_MAX,
    WHERE_BYTES = 96,
    /* The largest file that is decrypted in memory to search its raw bytes. Only LSM run files can
     * be larger, and they are still searched row by row. */
    DECRYPT_BYTES_MAX = 1 << 30,
};

struct text {
    const char *given;
    /* The literal, JSON-escaped and normalized forms of `given`, in lowercase. Empty forms are
     * skipped. */
    struct buf forms[FORMS];
    uint64_t count;          /* The number of matching rows and transactions in the current file. */
    char where[WHERE_BYTES]; /* The location of the first match. */
};

struct search {
    struct env *env;
    struct text texts[TEXTS_MAX];
    unsigned texts_count;
    struct data_keys keys;
    struct buf lower, decrypted;
    struct output_table table;
    uint64_t files_count, bytes, found_count, failed_count;
    unsigned folders_count; /* The number of data directories and index folders found. */
    struct objects objects;
    /* Reads cold history. cold.objects is NULL if no bucket was given, or after a bucket error. */
    struct piece_reader cold;
    uint64_t pieces_count, pieces_searched;
};

/* ---- search strings ---- */

static void copy_lowercase(struct buf *out, struct slice bytes)
{
    const uint8_t *from = bytes.data;
    out->len = 0;
    uint8_t *to = buf_grow(out, bytes.len + 1);
    for (size_t i = 0; i < bytes.len; i++)
        to[i] = from[i] >= 'A' && from[i] <= 'Z' ? from[i] | ('a' - 'A') : from[i];
    out->len = bytes.len;
}

static void text_init(struct text *text, const char *given)
{
    struct words words;
    json_t *string = json_string(given);
    char *escaped = json_dumps(string, JSON_ENCODE_ANY | JSON_ENSURE_ASCII);
    text->given = given;
    words_of(slice_str(given), &words);
    copy_lowercase(&text->forms[0], slice_str(given));
    copy_lowercase(&text->forms[1], (struct slice){escaped + 1, strlen(escaped) - 2});
    if (words.text.len >= TEXT_BYTES_MIN) copy_lowercase(&text->forms[2], buf_bytes(&words.text));
    for (unsigned i = 1; i < FORMS; i++)
        if (slice_equal(buf_bytes(&text->forms[i]), buf_bytes(&text->forms[0])))
            text->forms[i].len = 0;
    words_free(&words);
    free(escaped);
    json_decref(string);
}

static const uint8_t *text_find(const struct text *text, const struct buf *lower)
{
    const uint8_t *at = NULL;
    for (unsigned i = 0; i < FORMS && at == NULL; i++)
        if (text->forms[i].len > 0)
            at = memmem(lower->data, lower->len, text->forms[i].data, text->forms[i].len);
    return at;
}

/* ---- reporting ---- */

static void report_match(struct search *search, const char *path, const char *text, uint64_t count,
                         const char *where)
{
    if (count == 0) return;
    if (search->found_count++ == 0)
        output_row(&search->table, NULL, "TEXT\tFILE\tMATCHES\tFIRST FOUND IN");
    output_row(
        &search->table,
        json_pack("{s:s, s:o, s:o, s:o}", "text", text, "file", json_of_text(slice_str(path)),
                  "times", json_of_uint(count), "in", json_of_text(slice_str(where))),
        "%s\t%s\t%" PRIu64 "\t%s", text, path, count, where);
}

static void report_unsearchable(struct search *search, const char *path, const char *why)
{
    (void)cli_fail(EXIT_FAILED, "cannot search %s: %s", path, why);
    search->failed_count++;
}

/* ---- searching a file ---- */

static void search_content(void *arg, struct slice stream, struct slice bytes)
{
    struct search *search = arg;
    copy_lowercase(&search->lower, bytes);
    for (struct text *text = search->texts; text < search->texts + search->texts_count; text++)
        if (text_find(text, &search->lower) != NULL && text->count++ == 0)
            snprintf(text->where, WHERE_BYTES, "%.*s", (int)stream.len, (const char *)stream.data);
}

/* Search records from cold history. A match is attributed to each local file that holds the
 * records' decryption key. */
static void search_cold_records(void *arg, const struct piece_view *view, struct slice records)
{
    ((struct search *)arg)->pieces_searched++;
    search_content(arg, view->stream, records);
}

static void cold_check(struct search *search, int err)
{
    if (err == 0) return;
    report_unsearchable(search, "the bucket", objects_why(&search->objects, err));
    search->cold.objects = NULL;
}

static void queue_cold_piece(void *arg, struct slice stream, const struct cold_piece *piece)
{
    struct search *search = arg;
    search->pieces_count++;
    if (search->cold.objects == NULL) return;
    cold_check(search, piece_reader_add(&search->cold,
                                        &(struct piece_view){.stream = stream, .piece = *piece}));
}

/* Search the file's raw bytes for the strings that have not been found in it yet. For an encrypted
 * search index, `key` is set, and `wal` says whether the file is the index's WAL. */
static void bytes_search(struct search *search, struct slice file, const struct index_key *key,
                         bool wal)
{
    for (size_t from = 0; from < file.len; from += PIECE_BYTES) {
        size_t left = file.len - from, most = PIECE_BYTES + OVERLAP_BYTES;
        struct slice piece = {(const char *)file.data + from, left < most ? left : most};
        if (key != NULL) {
            search->decrypted.len = 0;
            xts_decrypt(key->bytes, wal, file, from, piece.len, &search->decrypted);
            piece = buf_bytes(&search->decrypted);
        }
        copy_lowercase(&search->lower, piece);
        for (struct text *text = search->texts; text < search->texts + search->texts_count;
             text++) {
            const uint8_t *at = text->count == 0 ? text_find(text, &search->lower) : NULL;
            if (at == NULL) continue;
            text->count = 1;
            snprintf(text->where, WHERE_BYTES, "byte %zu",
                     from + (size_t)(at - search->lower.data));
        }
    }
}

static void report_search_error(struct search *search, const char *path, int err)
{
    if (err == ERR_DATA_KEY)
        report_unsearchable(search, path, "it is encrypted; pass its key with --data-key");
    else if (err != 0)
        report_unsearchable(search, path, err_text(err));
}

/* Search an encrypted index, a copy of one, or its WAL. Returns false for any other file. */
static bool index_file_search(struct search *search, const char *path, struct slice file)
{
    size_t len = strlen(path);
    bool wal = len > 4 && strcmp(path + len - 4, "-wal") == 0;
    char *database = mem_string((struct slice){path, wal ? len - 4 : len});
    struct index_key key;
    int err = index_key_read(database, &search->keys, &key);
    free(database);
    if (err == ERR_NOT_FOUND || (err == 0 && key.id == KEY_ID_PLAIN)) return false;
    report_search_error(search, path, err);
    if (err == 0) bytes_search(search, file, &key, wal);
    return true;
}

static void other_file_search(struct search *search, const char *path, struct slice file)
{
    struct key_header header;
    bool encrypted = contents_key_header(file, &header);
    int err = contents_visit(search->env, path, file, &search->keys,
                             &(struct contents_visitor){search_content, search, queue_cold_piece});
    cold_check(search, piece_reader_flush(&search->cold));
    report_search_error(search, path, err);
    if (!encrypted && slice_starts(file, "parlseal"))
        report_unsearchable(search, path,
                            "it is part of a backup, and data is never erased from backups");
    if (!encrypted) {
        bytes_search(search, file, NULL, false);
    } else if (err != ERR_DATA_KEY && file.len <= DECRYPT_BYTES_MAX) {
        search->decrypted.len = 0;
        report_search_error(search, path,
                            contents_decrypt(&search->keys, file, &search->decrypted));
        bytes_search(search, buf_bytes(&search->decrypted), NULL, false);
    }
}

static void mapped_search(struct search *search, const char *path, struct slice file)
{
    if (!index_file_search(search, path, file)) other_file_search(search, path, file);
    for (struct text *text = search->texts; text < search->texts + search->texts_count; text++) {
        report_match(search, path, text->given, text->count, text->where);
        text->count = 0;
    }
}

static void file_search(struct search *search, const char *path, size_t bytes)
{
    search->files_count++;
    search->bytes += bytes;
    output_progress("searching: %.0f MB so far", (double)search->bytes / 1e6);
    if (bytes == 0) return;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    void *data = fd < 0 ? MAP_FAILED : mmap(NULL, bytes, PROT_READ, MAP_PRIVATE, fd, 0);
    if (data == MAP_FAILED) {
        report_unsearchable(search, path, strerror(errno));
    } else {
        mapped_search(search, path, (struct slice){data, bytes});
        munmap(data, bytes);
    }
    if (fd >= 0) close(fd);
}

/* ---- searching a folder ---- */

/* Lock a data directory or index folder. fts_number holds the descriptor until folder_leave. */
static void folder_enter(struct search *search, FTS *tree, FTSENT *folder)
{
    static const char *const LOCKS[] = {"LOCK", "lock"};
    char path[PATH_MAX];
    int fd = -1;
    for (size_t i = 0; i < ARRAY_COUNT(LOCKS) && fd < 0; i++) {
        snprintf(path, sizeof(path), "%s/%s", folder->fts_path, LOCKS[i]);
        fd = open(path, O_RDONLY | O_CLOEXEC);
    }
    search->folders_count += fd >= 0;
    if (fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) != 0) {
        report_unsearchable(search, folder->fts_path, "logd or chatd is using it: stop it first");
        (void)fts_set(tree, folder, FTS_SKIP);
        close(fd);
        fd = -1;
    }
    folder->fts_number = fd;
}

/* Query the folder's search index, if any, and unlock the folder. The query must come after the
 * files are searched, because SQLite may clean them up when it opens the index. */
static void folder_leave(struct search *search, const FTSENT *folder)
{
    int err = 0;
    if (folder->fts_number < 0) return;
    for (unsigned i = 0; i < search->texts_count && err == 0; i++) {
        const char *text = search->texts[i].given;
        struct remains remains;
        err = remains_find(folder->fts_path, &search->keys, slice_str(text), &remains);
        if (err != 0) break;
        report_match(search, folder->fts_path, text, remains.messages_count, "messages");
        report_match(search, folder->fts_path, text, remains.words_count,
                     "words of deleted messages");
    }
    if (err != ERR_NOT_FOUND) report_search_error(search, folder->fts_path, err);
    close((int)folder->fts_number);
}

/* Follow symbolic links, because part of a folder may be on another disk. */
static void tree_search(struct search *search, const char *dir)
{
    char *roots[] = {mem_string(slice_str(dir)), NULL};
    FTS *tree = fts_open(roots, FTS_LOGICAL, NULL);
    for (FTSENT *entry; tree != NULL && (entry = fts_read(tree)) != NULL;) {
        int kind = entry->fts_info;
        if (kind == FTS_D) folder_enter(search, tree, entry);
        if (kind == FTS_DP) folder_leave(search, entry);
        if (kind == FTS_F) file_search(search, entry->fts_path, (size_t)entry->fts_statp->st_size);
        if (kind == FTS_DNR || kind == FTS_NS || kind == FTS_ERR)
            report_unsearchable(search, entry->fts_path, strerror(entry->fts_errno));
    }
    if (tree == NULL || errno != 0) report_unsearchable(search, dir, strerror(errno));
    if (tree != NULL) fts_close(tree);
    free(roots[0]);
}

/* ---- the command ---- */

static int print_result(struct search *search, const char *dir)
{
    if (search->pieces_searched < search->pieces_count)
        report_unsearchable(search, "all cold history",
                            search->cold.objects == NULL
                                ? "pass its bucket with --cold-bucket and --cold-bucket-login"
                                : "some objects are missing or damaged");
    if (search->failed_count == 0 && search->folders_count == 0)
        report_unsearchable(search, dir, "it contains no data directory or search index");
    bool clean = search->found_count == 0 && search->failed_count == 0;
    json_t *found = output_table_finish(&search->table);
    output_json(json_pack("{s:b, s:o, s:o, s:o}", "clean", clean, "files",
                          json_of_uint(search->files_count), "bytes", json_of_uint(search->bytes),
                          "found", found));
    if (!clean) return EXIT_FAILED;
    output_text("no matches in %" PRIu64 " file%s, %.1f MB\n", PLURAL(search->files_count),
                (double)search->bytes / 1e6);
    return EXIT_FINE;
}

static int cold_open(struct search *search, struct cli_link *link,
                     const struct cold_options *options)
{
    if (options->url[0] == '\0') return 0;
    search->cold = (struct piece_reader){
        .objects = &search->objects, .records = search_cold_records, .arg = search};
    return objects_open(&search->objects, link, options, NULL);
}

static int run(struct cli *cli)
{
    const struct read_options *options = cli->options;
    struct search search = {0};
    const char *const *given = cli->words + 1;
    for (; search.texts_count < TEXTS_MAX && given[search.texts_count] != NULL;
         search.texts_count++) {
        struct slice text = slice_str(given[search.texts_count]);
        if (text.len < TEXT_BYTES_MIN || text.len > TEXT_BYTES_MAX ||
            utf8_valid_bytes(text) != text.len)
            return cli_fail(EXIT_USAGE,
                            "invalid search text \"%.80s\": expected %d to %d bytes of UTF-8",
                            given[search.texts_count], TEXT_BYTES_MIN, TEXT_BYTES_MAX);
    }
    int rv = key_options_read(&options->keys, &search.keys);
    if (rv == 0) rv = cli_start_loop(cli);
    if (rv != 0) return rv;
    search.env = cli->link->env;
    rv = cold_open(&search, cli->link, &options->cold);
    if (rv != 0) return rv;
    for (unsigned i = 0; i < search.texts_count; i++)
        text_init(&search.texts[i], given[i]);
    tree_search(&search, cli->words[0]);
    rv = print_result(&search, cli->words[0]);
    for (unsigned i = 0; i < search.texts_count * FORMS; i++)
        buf_free(&search.texts[i / FORMS].forms[i % FORMS]);
    buf_free(&search.lower);
    buf_free(&search.decrypted);
    piece_reader_close(&search.cold);
    objects_close(&search.objects);
    return rv;
}

const struct command COMMAND_LOG_SEARCH = {
    .name = "log search",
    .arguments = "DIR TEXT ...",
    .summary = "Search the files of stopped nodes and search indexes for text",
    .details =
        "Use this command to confirm that erased messages are gone from the disks. It ignores the "
        "case of ASCII letters, and also looks inside compressed and encrypted data. The exit code "
        "is 1 if the text is found, or if a file cannot be searched. A node with cold history "
        "needs --cold-bucket.",
    .example = "parley log search /var/lib/parley 'my old address'",
    .shared = CLI_JSON,
    COMMAND_OPTIONS(read_options, READ_OPTIONS),
    .run = run,
};
