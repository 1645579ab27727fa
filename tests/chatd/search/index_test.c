/* tests/chatd/search/index_test.c -- query parsing, and the search index on disk.
 *
 * Method: no cluster; the test builds records in the format that a partition returns. */
#include <criterion/criterion.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "chatd/db/chat_codec.h"
#include "chatd/search/index_reader.h"
#include "chatd/search/index_store.h"
#include "chatd/search/remains.h"
#include "chatd/search/sql.h"
#include "jepsen/sim/splitmix.h"
#include "log/env/env_uv.h"
#include "tests/lib/dir.h"
#include "tests/lib/soak.h"

static struct dir dir; /* Each test runs in its own process. */
static char folder[300];
static void set_up(void)
{
    dir_set_up(&dir);
    snprintf(folder, sizeof(folder), "%s/index", dir.path);
}
static void tear_down(void)
{
    dir_tear_down(&dir);
}
TestSuite(index, .init = set_up, .fini = tear_down, .timeout = 60);

/* ---- words ---- */

Test(index, text_is_split_into_words_in_any_script)
{
    static const char *const TEXTS[][2] = {
        {"The Caf\u00e9, Z\u00fcrich", "the cafe zurich "},
        {"Cafe\u0301 STRASSE stra\u00dfe \u0141\u00f3d\u017a", "cafe strasse strasse lodz "},
        {"\u0397 \u039f\u0394\u039f\u03a3 \u03bf\u03b4\u03cc\u03c2",
         "\u03b7 \u03bf\u03b4\u03bf\u03c3 \u03bf\u03b4\u03bf\u03c3 "},
        {"\u0401\u043b\u043a\u0430 \u043c\u043e\u0439",
         "\u0435\u043b\u043a\u0430 \u043c\u043e\u0439 "},
        {"\u0643\u0650\u062a\u064e\u0627\u0628", "\u0643\u062a\u0627\u0628 "},
        {"\u4e2d\u6587", "\u4e2d \u6587 \u4e2d\u6587 "},
        {"\ud559\uad50\uc5d0\uc11c", "\ud559\uad50\uc5d0\uc11c "},
        {"\u0939\u093f\u0928\u094d\u0926\u0940", "\u0939\u093f\u0928\u094d\u0926\u0940 "},
        {"\uff28\uff49 \u2460", "hi 1 "},
        {"\xff\xfe a\xc3", "a "},
        {"... !", ""},
    };
    for (size_t i = 0; i < ARRAY_COUNT(TEXTS); i++) {
        struct buf out = {0};
        terms_write(slice_str(TEXTS[i][0]), &out);
        buf_u8(&out, 0);
        cr_expect_str_eq((const char *)out.data, TEXTS[i][1], "%s", TEXTS[i][0]);
        buf_free(&out);
    }
}

Test(index, dates_use_the_users_time_zone)
{
    struct query query;
    cr_assert_eq(
        query_parse(slice_str("on:2024-02-29"), (struct query_clock){.zone_min = 60}, &query), 0);
    cr_expect_eq(query.from_ms, 1709161200000); /* 23:00 UTC of the day before. */
    cr_expect_eq(query.to_ms - query.from_ms, 86400000);
    const int64_t leap_ms = query.from_ms;
    cr_assert_eq(
        query_parse(slice_str("on:29.2.2024"), (struct query_clock){.zone_min = 60}, &query), 0);
    cr_expect_eq(query.from_ms, leap_ms);
    cr_assert_eq(
        query_parse(slice_str("on:2024-2-29"), (struct query_clock){.zone_min = 60}, &query), 0);
    cr_expect_eq(query.from_ms, leap_ms);
    cr_assert_eq(
        query_parse(slice_str("on:2023-02-29"), (struct query_clock){.zone_min = 60}, &query), 0);
    cr_expect_eq(query.from_ms, INT64_MIN, "there is no such day");
    cr_assert_eq(
        query_parse(slice_str("after:2025-12 before:2027"), (struct query_clock){0}, &query), 0);
    cr_expect_eq(query.from_ms, 1767225600000);
    cr_expect_eq(query.to_ms, 1798761600000);
    cr_assert_eq(query_parse(slice_str("on:2024-13"), (struct query_clock){0}, &query), 0);
    cr_expect(query_has_words(&query), "it is text");
}

Test(index, a_day_in_a_named_zone_follows_the_clock_changes)
{
    static const struct {
        const char *zone, *query;
        int64_t from_s, hours;
    } CASES[] = {{"Europe/Berlin", "on:2026-03-29", 1774738800, 23},
                 {"Europe/Berlin", "on:2026-10-25", 1792879200, 25},
                 {"America/Sao_Paulo", "on:2018-11-04", 1541300400, 23}, /* No midnight. */
                 {"America/Havana", "on:2023-11-05", 1699156800, 25}};   /* Two midnights. */
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        struct query query;
        struct query_clock clock = {.zone = CASES[i].zone};
        cr_assert_eq(query_parse(slice_str(CASES[i].query), clock, &query), 0);
        cr_expect_eq(query.from_ms, CASES[i].from_s * 1000, "%s", CASES[i].query);
        cr_expect_eq(query.to_ms - query.from_ms, CASES[i].hours * 3600000, "%s", CASES[i].query);
    }
}

Test(index, today_and_yesterday_follow_the_users_time_zone)
{
    const int64_t now_ms = 1709249400000; /* 2024-02-29 23:30 UTC */
    static const struct {
        const char *relative, *absolute;
        int zone_min;
    } CASES[] = {{"on:today", "on:2024-02-29", 0},
                 {"on:Today", "on:2024-03-01", 60},
                 {"before:yesterday", "before:2024-02-28", -480}};
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        struct query a, b;
        cr_assert_eq(
            query_parse(slice_str(CASES[i].relative),
                        (struct query_clock){.zone_min = CASES[i].zone_min, .now_ms = now_ms}, &a),
            0);
        cr_assert_eq(query_parse(slice_str(CASES[i].absolute),
                                 (struct query_clock){.zone_min = CASES[i].zone_min}, &b),
                     0);
        cr_expect(a.from_ms == b.from_ms && a.to_ms == b.to_ms, "%s", CASES[i].relative);
    }
}

/* The excerpt includes the match, wherever it is in a long message. */
Test(index, an_excerpt_includes_the_match)
{
    struct query query;
    struct query_matches found;
    struct buf text = {0}, out = {0};
    for (int i = 0; i < 1000; i++)
        buf_put(&text, "\u00e9t\u00e9 ", 6);
    buf_put(&text, "needle", 6);
    for (int i = 0; i < 1000; i++)
        buf_put(&text, " \u00e9t\u00e9", 6);
    cr_assert_eq(query_parse(slice_str("needle"), (struct query_clock){0}, &query), 0);
    cr_assert(query_match_text(&query, buf_bytes(&text), &found));
    query_excerpt(buf_bytes(&text), &found, &out);
    buf_u8(&out, 0);
    cr_expect_not_null(strstr((const char *)out.data, "\",\"needle\",\" "));
    cr_expect_eq(strncmp((const char *)out.data, "[\"\u2026", 5), 0);
    cr_expect_null(strstr((const char *)out.data, "\ufffd"), "no character is cut");
    cr_expect_lt(out.len, 500);
    buf_free(&text);
    buf_free(&out);
}

/* ---- the disk ---- */

static struct index_store_keys keys; /* Empty unless a test calls use_keys. */
static struct index_key file_key;    /* The key that the index has on disk. */

#define KEY_A "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\n"
#define KEY_B "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb\n"

static void use_keys(const char *text)
{
    char why[200];
    struct env_uv *uv;
    cr_assert_eq(data_keys_parse(slice_str(text), "test.key", &keys.ring, why, sizeof(why)), 0);
    cr_assert_eq(env_uv_create(NULL, &uv), 0);
    index_key_create(env_uv_env(uv), &keys.ring, &keys.fresh);
    env_uv_destroy(uv);
}

/* Encrypt the index that is created next. */
static void start_encrypted(void)
{
    use_keys(KEY_A);
    file_key = keys.fresh;
}

/* Read an index file, and decrypt it unless `key` is NULL. The result is valid until the next
 * call. */
static struct slice file_read(const char *name, const struct index_key *key)
{
    static char bytes[16 << 20];
    struct buf plain = {0};
    char path[400];
    snprintf(path, sizeof(path), "%s/%s", folder, name);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return slice_str("");
    ssize_t len = read(fd, bytes, sizeof(bytes));
    cr_assert(len >= 0 && (size_t)len < sizeof(bytes));
    close(fd);
    struct slice file = {bytes, (size_t)len};
    if (key == NULL || key->id == KEY_ID_PLAIN || len == 0) return file;
    xts_decrypt(key->bytes, strstr(name, "-wal") != NULL, file, 0, file.len, &plain);
    memcpy(bytes, plain.data, plain.len);
    buf_free(&plain);
    return file;
}

static void record(struct buf *out, seq_t seq, uint16_t kind, seq_t ref, const char *payload)
{
    struct record_view made = {.seq = seq,
                               .time_ms = 1790000000000 + (int64_t)seq,
                               .producer = slice_str("alice/phone"),
                               .n = seq,
                               .kind = kind,
                               .ref = ref,
                               .flags = kind == EVENT_MSG && ref != 0 ? RECORD_LISTED : 0,
                               .payload = slice_str(payload),
                               .tags = {"\0", 1}};
    record_encode(&made, out);
}

static void write_records(struct index_store *store, const char *chat, seq_t first,
                          struct buf *records)
{
    struct index_batch batch = {.chats_count = 0};
    index_batch_chat(&batch, slice_str(chat), first);
    index_batch_records(&batch, buf_bytes(records));
    batch.progress = (struct index_progress){7, true};
    cr_assert_eq(index_store_write(store, &batch), 0);
    index_batch_free(&batch);
    buf_free(records);
}

static index_t stored_entry(struct index_store *store)
{
    struct index_progress progress;
    cr_assert_eq(index_store_progress(store, 0, &progress), 0);
    return progress.complete ? progress.entry : 0;
}

static void join(struct search *search, const char *chat)
{
    char key[CHAT_KEY_BYTES];
    uint8_t value[LISTING_BYTES];
    struct item_view item = {.key = KEY_IN(key, USER_CHAT, slice_str(chat)),
                             .value = listing_encode((struct listing){true, 1}, value)};
    item_encode(&item, &search->chats);
}

static void run_search(struct search *search, const char *input)
{
    struct index_reader *reader;
    char path[INDEX_PATH_BYTES];
    cr_assert_eq(query_parse(slice_str(input), (struct query_clock){0}, &search->query), 0);
    cr_assert_eq(index_store_path(folder, path), 0);
    cr_assert_eq(index_reader_open(path, &file_key, &reader), 0);
    cr_assert_eq(index_reader_search(reader, search), 0);
    index_reader_close(reader);
}

/* Count the messages in `chat` that match the query `input`. */
static unsigned search_for(const char *chat, const char *input)
{
    struct search search = {.limit = SEARCH_HITS_MAX};
    join(&search, chat);
    run_search(&search, input);
    unsigned count = search.hits_count;
    search_free(&search);
    return count;
}

static bool files_have(const char *word, const struct index_key *key)
{
    static const char *const NAMES[] = {"search.db", "search.db-wal", "search.db-shm",
                                        "search.db.new"};
    bool found = false;
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++) {
        struct slice file = file_read(NAMES[i], key);
        found |= memmem(file.data, file.len, word, strlen(word)) != NULL;
    }
    return found;
}

static bool on_disk(const char *word)
{
    return files_have(word, &file_key);
}

/* Edits, deletions and retention each remove words, in the same batch or a later one. */
static void check_that_words_leave(void)
{
    struct index_store *store;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"zebra one\"}");
    record(&records, 2, EVENT_MSG, 0, "{\"text\":\"yakking two\"}");
    record(&records, 3, EVENT_MSG, 0, "{\"text\":\"xenon three\"}");
    record(&records, 4, EVENT_MSG, 0, "{\"text\":\"walrus four\"}");
    record(&records, 5, EVENT_EDIT, 4, "{\"text\":\"violin four\"}");
    record(&records, 6, EVENT_MSG, 0, "{\"text\":\"stays\"},\"media\":[{\"name\":\"plan.pdf\"}]");
    write_records(store, "c/a", 1, &records);
    cr_expect(on_disk("zebra"));
    cr_expect_eq(search_for("c/a", "walrus"), 0);
    cr_expect_eq(search_for("c/a", "violin"), 1);
    record(&records, 7, EVENT_EDIT, 2, "{\"text\":\"unicorn two\"}");
    record(&records, 8, EVENT_DEL, 3, "");
    record(&records, 9, EVENT_EDIT, 6, "{\"text\":\"remains\"}");
    write_records(store, "c/a", 2, &records);
    cr_expect_eq(search_for("c/a", "zebra"), 0);
    cr_expect_eq(search_for("c/a", "yakking"), 0);
    cr_expect_eq(search_for("c/a", "unicorn"), 1);
    cr_expect_eq(search_for("c/a", "xenon"), 0);
    cr_expect_eq(search_for("c/a", "remains plan has:file"), 1);
    while (index_store_purge(store)) {
    }
    cr_expect(!on_disk("zebra"));
    cr_expect(!on_disk("yakking"));
    cr_expect(!on_disk("xenon"));
    cr_expect(!on_disk("walrus"));
    cr_expect(on_disk("unicorn"));
    cr_expect_eq(search_for("c/a", "unicorn"), 1);
    index_store_close(store);
}

Test(index, words_that_are_gone_leave_the_disk)
{
    check_that_words_leave();
}

Test(index, words_that_are_gone_leave_an_encrypted_index)
{
    start_encrypted();
    check_that_words_leave();
    cr_expect(on_disk("unicorn"));
    cr_expect_not(files_have("unicorn", NULL));
    cr_expect_not(files_have("CREATE TABLE", NULL));
}

/* An open read transaction keeps the first purge from truncating the WAL, which has the deleted
 * words. The next purge must finish the job. */
Test(index, words_leave_the_disk_after_a_reader_got_in_the_way)
{
    struct index_store *store;
    struct buf records = {0};
    char path[INDEX_PATH_BYTES];
    sqlite3 *reader;
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"zebra\"}");
    write_records(store, "c/a", 1, &records);
    cr_assert_eq(index_store_path(folder, path), 0);
    cr_assert_eq(sql_open(path, NULL, false, &reader), 0);
    cr_assert_eq(sql_run(reader, "BEGIN; SELECT * FROM message"), 0);
    record(&records, 2, EVENT_DEL, 1, "");
    write_records(store, "c/a", 1, &records);
    while (index_store_purge(store)) {
    }
    sql_close(reader);
    while (index_store_purge(store)) {
    }
    cr_expect(!on_disk("zebra"));
    index_store_close(store);
}

enum { CHATS = 5, GONE_WORDS_MAX = 6000 };

/* Each version of a message has a word of its own: "qz" and its number. */
struct history {
    struct splitmix dice;
    unsigned words[CHATS][GONE_WORDS_MAX]; /* The word in each message, by seq; 0: no message. */
    seq_t first[CHATS], last[CHATS];
    bool gone[GONE_WORDS_MAX];
    unsigned words_count;
};

static void history_step(struct history *h, unsigned chat, struct buf *records)
{
    char body[6000];
    seq_t seq = ++h->last[chat], ref = 1 + splitmix_below(&h->dice, seq);
    unsigned *old = &h->words[chat][ref], kind = EVENT_MSG;
    if (*old != 0) kind = splitmix_below(&h->dice, 3) == 0 ? EVENT_EDIT : EVENT_DEL;
    if (*old != 0) h->gone[*old] = true;
    *(kind == EVENT_MSG ? &h->words[chat][seq] : old) = kind == EVENT_DEL ? 0 : ++h->words_count;
    int padding = (int)splitmix_below(&h->dice, splitmix_below(&h->dice, 30) == 0 ? 5000 : 300);
    snprintf(body, sizeof(body), "{\"text\":\"%*sqz%05u\"}", padding, "", h->words_count);
    record(records, seq, (uint16_t)kind, kind == EVENT_MSG ? 0 : ref,
           kind == EVENT_DEL ? "" : body);
}

static void history_batch(struct history *h, struct index_store *store)
{
    struct buf records = {0};
    unsigned chat = (unsigned)splitmix_below(&h->dice, CHATS);
    char name[] = {'c', '/', (char)('a' + chat), '\0'};
    for (unsigned expired = 0; expired < 2 && h->first[chat] < h->last[chat] / 4; expired++) {
        unsigned *word = &h->words[chat][++h->first[chat]];
        h->gone[*word] = true;
        *word = 0;
    }
    for (uint64_t i = splitmix_below(&h->dice, 20); i < 20; i++)
        history_step(h, chat, &records);
    write_records(store, name, h->first[chat] + 1, &records);
}

static unsigned gone_words_in(const struct history *h, const char *name)
{
    struct slice file = file_read(name, &file_key);
    const char *bytes = file.data;
    unsigned count = 0;
    for (const char *at = bytes; at + 7 <= bytes + file.len; at++) {
        if (at[0] != 'q' || at[1] != 'z') continue;
        char digits[6] = {0}, *end;
        unsigned long word = strtoul(memcpy(digits, at + 2, 5), &end, 10);
        count += end == digits + 5 && word < GONE_WORDS_MAX && h->gone[word];
    }
    return count;
}

/* Apply messages, edits, deletions and retention in random order, so that SQLite moves rows between
 * pages. Writes and restarts interrupt the merges. Then search the files for deleted words. */
static void check_random_history(unsigned rounds_count)
{
    static struct history h;
    struct index_store *store;
    h.dice = (struct splitmix){test_seed()};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    for (unsigned round = 0; round < rounds_count; round++) {
        for (unsigned i = 0; i < 70; i++) {
            history_batch(&h, store);
            if (splitmix_below(&h.dice, 20) == 0) (void)index_store_purge(store);
            if (splitmix_below(&h.dice, 50) != 0) continue;
            index_store_close(store);
            cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
        }
        for (unsigned hour = 0; hour < 2; hour++)
            while (index_store_purge(store)) {
            }
        cr_expect_eq(gone_words_in(&h, "search.db") + gone_words_in(&h, "search.db-wal"), 0,
                     "round %u", round);
    }
    index_store_close(store);
}

Test(index, no_history_leaves_a_deleted_word_on_the_disk)
{
    check_random_history(4);
}

Test(index, no_history_leaves_a_deleted_word_in_an_encrypted_index)
{
    start_encrypted();
    check_random_history(soaking() ? 4 : 1);
}

/* ---- changing the key ---- */

static void expect_intact(void)
{
    char path[INDEX_PATH_BYTES];
    sqlite3 *db;
    cr_assert_eq(index_store_path(folder, path), 0);
    cr_assert_eq(sql_open(path, &file_key, false, &db), 0);
    sqlite3_stmt *check = sql_prepare(db, "PRAGMA integrity_check");
    cr_assert_eq(sqlite3_step(check), SQLITE_ROW);
    cr_expect_str_eq(sql_text(check, 0).data, "ok");
    (void)sqlite3_finalize(check);
    sql_close(db);
}

/* Make the index large enough for a copy to take several steps. */
static void fill(struct index_store *store)
{
    struct buf records = {0};
    char body[3100];
    snprintf(body, sizeof(body), "{\"text\":\"%3000s\"}", "ballast");
    for (seq_t seq = 1; seq <= 600; seq++)
        record(&records, seq, EVENT_MSG, 0, body);
    write_records(store, "c/full", 1, &records);
}

/* Between the steps of each copy, messages are written and deleted, and the WAL is truncated. */
Test(index, a_new_key_keeps_what_is_written_meanwhile_and_nothing_that_is_deleted)
{
    static const char *const RINGS[] = {KEY_A, (KEY_B KEY_A), ("none\n" KEY_B)};
    static struct history h = {.dice = {1}};
    struct index_store *store;
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    fill(store);
    for (size_t i = 0; i < ARRAY_COUNT(RINGS); i++) {
        unsigned steps_count = 0;
        use_keys(RINGS[i]);
        for (bool complete = false; !complete; steps_count++) {
            cr_assert_lt(steps_count, 5, "the copy does not start over");
            history_batch(&h, store);
            while (index_store_purge(store)) {
            }
            cr_assert_eq(index_store_copy_step(store, &keys.fresh, &complete), 0);
        }
        cr_assert_gt(steps_count, 1);
        cr_assert_eq(index_store_switch(store), 0);
        file_key = keys.fresh;
        expect_intact();
        cr_expect_eq(files_have("ballast", NULL), file_key.id == KEY_ID_PLAIN);
        cr_expect(on_disk("ballast"));
        cr_expect_eq(gone_words_in(&h, "search.db"), 0);
        for (unsigned chat = 0; chat < CHATS; chat++) {
            struct index_chat known;
            cr_assert_eq(
                index_store_chat(store, (struct slice){(char[]){'c', '/', (char)('a' + chat)}, 3},
                                 &known),
                0);
            cr_expect_eq(known.last, h.last[chat]);
        }
    }
    index_store_close(store);
}

/* The child process exits in the middle of a key change, leaving a WAL and a partial copy. */
Test(index, a_crash_during_a_key_change_loses_nothing_and_a_wrong_key_deletes_nothing)
{
    struct index_store *store;
    bool complete;
    int status;
    start_encrypted();
    if (fork() == 0) {
        cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
        fill(store);
        use_keys(KEY_B KEY_A);
        _exit(index_store_copy_step(store, &keys.fresh, &complete) != 0 || complete);
    }
    cr_assert(wait(&status) > 0 && status == 0);
    use_keys(KEY_B);
    cr_expect_eq(index_store_open(folder, 1, 1, &keys, &store), ERR_DATA_KEY);
    cr_expect_eq(index_store_open(folder, 2, 1, NULL, &store), ERR_DATA_KEY);
    cr_expect_gt(file_read("search.db.new", NULL).len, 0);
    use_keys(KEY_B KEY_A);
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    cr_expect_eq(search_for("c/full", "ballast"), SEARCH_HITS_MAX);
    cr_expect_eq(file_read("search.db.new", NULL).len, 0);
    index_store_close(store);
}

Test(index, a_damaged_key_header_is_not_taken_for_a_wrong_key)
{
    struct index_store *store;
    char path[INDEX_PATH_BYTES];
    start_encrypted();
    cr_assert_eq(index_store_path(folder, path), 0);
    for (off_t offset = 0; offset < 8 + KEY_HEADER_BYTES; offset += 10) {
        cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0, "at %ld", (long)offset);
        cr_expect_eq(index_store_key(store)->id, keys.ring.current);
        index_store_close(store);
        int fd = open(path, O_WRONLY | O_CLOEXEC);
        cr_assert_eq(pwrite(fd, "??", 2, offset), 2);
        close(fd);
    }
}

static unsigned open_files_with(const char *word)
{
    static char bytes[1 << 20];
    unsigned count = 0;
    for (int fd = 3; fd < 100; fd++) {
        struct stat file;
        if (fstat(fd, &file) != 0 || !S_ISREG(file.st_mode)) continue;
        ssize_t len = pread(fd, bytes, sizeof(bytes), 0);
        count += len > 0 && memmem(bytes, (size_t)len, word, strlen(word)) != NULL;
    }
    return count;
}

/* SQLite unlinks temporary files at once, so they are read through their descriptors. The
 * unencrypted run confirms that three files hold the text: the database, its journal and the
 * temporary table. */
Test(index, journals_and_temporary_files_are_encrypted)
{
    char path[400];
    for (unsigned encrypted = 0; encrypted < 2; encrypted++) {
        sqlite3 *db;
        if (encrypted) start_encrypted();
        snprintf(path, sizeof(path), "%s/%u.db", dir.path, encrypted);
        cr_assert_eq(index_key_write(path, &file_key), 0);
        cr_assert_eq(sql_open_scratch(path, &file_key, &db), 0);
        cr_assert_eq(sql_run(db,
                             "PRAGMA journal_mode=DELETE; PRAGMA cache_size=5;"
                             "CREATE TABLE a AS WITH n(i) AS (VALUES(1) UNION SELECT i+1 FROM n "
                             "WHERE i<300) SELECT printf('narwhal%900d', i) AS text FROM n;"
                             "PRAGMA temp.cache_size=5; CREATE TEMP TABLE b AS SELECT * FROM a;"
                             "BEGIN; UPDATE a SET text=text||'!'"),
                     0);
        cr_expect_eq(open_files_with("narwhal"), encrypted ? 0 : 3);
        cr_assert_eq(sql_run(db, "ROLLBACK"), 0);
        sqlite3_stmt *same = sql_prepare(db, "SELECT count(*) FROM a JOIN b USING(text)");
        cr_assert_eq(sqlite3_step(same), SQLITE_ROW);
        cr_expect_eq(sqlite3_column_int(same, 0), 300);
        (void)sqlite3_finalize(same);
        sql_close(db);
    }
}

/* ---- edits, versions and searches ---- */

Test(index, an_edit_replaces_every_line_and_keeps_the_file_names)
{
    struct index_store *store;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 1, EVENT_MSG, 0,
           "{\"text\":\"one\\nsecret\"},\"media\":[{\"name\":\"plan\"}]");
    record(&records, 2, EVENT_MSG, 0,
           "{},\"media\":[{\"name\":\"map\",\"mime\":\"image/png\"},{\"name\":\"key\"}]");
    write_records(store, "c/a", 1, &records);
    record(&records, 3, EVENT_EDIT, 1, "{\"text\":\"two\\ndraft\"}");
    record(&records, 4, EVENT_EDIT, 1, "{\"text\":\"three\"}");
    record(&records, 5, EVENT_EDIT, 2, "{\"text\":\"caption\"}");
    write_records(store, "c/a", 1, &records);
    cr_expect_eq(search_for("c/a", "secret"), 0);
    cr_expect_eq(search_for("c/a", "draft"), 0);
    cr_expect_eq(search_for("c/a", "three plan has:file"), 1);
    cr_expect_eq(search_for("c/a", "caption map key has:image"), 1);
    index_store_close(store);
}

Test(index, is_thread_finds_replies)
{
    struct index_store *store;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"question\"}");
    record(&records, 2, EVENT_MSG, 1, "{\"text\":\"answer\"}");
    write_records(store, "c/a", 1, &records);
    cr_expect_eq(search_for("c/a", "is:thread"), 1);
    cr_expect_eq(search_for("c/a", "answer is:thread"), 1);
    cr_expect_eq(search_for("c/a", "question -is:thread"), 1);
    index_store_close(store);
}

static void write_history(struct index_store *store, seq_t low, struct buf *records)
{
    struct index_batch batch = {0};
    struct batch_chat *chat = index_batch_chat(&batch, slice_str("c/a"), 1);
    chat->history = true;
    chat->low = low;
    index_batch_records(&batch, buf_bytes(records));
    cr_assert_eq(index_store_write(store, &batch), 0);
    index_batch_free(&batch);
    buf_free(records);
}

Test(index, history_does_not_undo_later_edits)
{
    struct index_store *store;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 5, EVENT_EDIT, 2, "{\"x\":\"ciphertext\"},\"encrypted\":true");
    record(&records, 4, EVENT_EDIT, 1, "{\"text\":\"final\"}");
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"stale\"}");
    write_history(store, 4, &records);
    record(&records, 3, EVENT_EDIT, 1, "{\"text\":\"stale again\"}");
    record(&records, 2, EVENT_MSG, 0, "{\"text\":\"stale\"}");
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"stale\"}");
    write_history(store, 1, &records);
    cr_expect_eq(search_for("c/a", "final"), 1);
    cr_expect_eq(search_for("c/a", "stale"), 0);
    index_store_close(store);
}

Test(index, history_is_found_below_older_imported_messages)
{
    struct index_store *store;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 2, EVENT_MSG, 0, "{\"text\":\"word\"},\"at\":1500000000000");
    write_history(store, 2, &records);
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"word\"}");
    write_history(store, 1, &records);
    cr_expect_eq(search_for("c/a", "word after:2020"), 1);
    cr_expect_eq(search_for("c/a", "word before:2020"), 1);
    index_store_close(store);
}

Test(index, an_index_of_version_3_is_upgraded_in_place)
{
    struct index_store *store;
    struct buf records = {0};
    char path[INDEX_PATH_BYTES];
    sqlite3 *db;
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"kept\"}");
    write_records(store, "c/a", 1, &records);
    index_store_close(store);
    cr_assert_eq(index_store_path(folder, path), 0);
    cr_assert_eq(sql_open(path, NULL, true, &db), 0);
    cr_assert_eq(sql_run(db,
                         "UPDATE form SET text='3' || substr(text, 2); DROP TABLE hidden;"
                         "ALTER TABLE part DROP complete; ALTER TABLE chat DROP low;"
                         "PRAGMA user_version=0"),
                 0);
    sql_close(db);
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    cr_expect_eq(stored_entry(store), 7);
    cr_expect_eq(search_for("c/a", "kept"), 1);
    index_store_close(store);
}

/* A version 1 index must be rebuilt, because it may still hold text that edits removed. */
Test(index, an_index_of_version_1_is_rebuilt)
{
    struct index_store *store;
    struct buf records = {0};
    char path[INDEX_PATH_BYTES];
    sqlite3 *db;
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"stale\"}");
    write_records(store, "c/a", 1, &records);
    index_store_close(store);
    cr_assert_eq(index_store_path(folder, path), 0);
    cr_assert_eq(sql_open(path, NULL, true, &db), 0);
    cr_assert_eq(sql_run(db, "UPDATE form SET text='1 0000000000000001 1'"), 0);
    sql_close(db);
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    cr_expect_eq(stored_entry(store), 0);
    cr_expect_not(on_disk("stale"));
    index_store_close(store);
}

static void expect_remains(const char *text, uint64_t messages_count, uint64_t words_count)
{
    struct remains remains;
    cr_assert_eq(remains_find(folder, &keys.ring, slice_str(text), &remains), 0);
    cr_expect_eq(remains.messages_count, messages_count, "%s", text);
    cr_expect_eq(remains.words_count, words_count, "%s", text);
}

/* FTS5 stores "xylophonics" prefix-compressed after "xylophones", so a byte search would miss
 * it. */
Test(index, a_word_of_a_deleted_message_is_found_until_it_has_left_the_disk)
{
    struct index_store *store;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"xylophones xylophonics\"}");
    record(&records, 2, EVENT_MSG, 0, "{\"text\":\"xylophones\"}");
    write_records(store, "c/a", 1, &records);
    expect_remains("Xylophonics", 1, 0);
    record(&records, 3, EVENT_DEL, 1, "");
    write_records(store, "c/a", 1, &records);
    expect_remains("Xylophonics", 0, 1);
    expect_remains("xylophones xylo", 0, 0);
    while (index_store_purge(store)) {
    }
    expect_remains("Xylophonics", 0, 0);
    index_store_close(store);
}

/* There are more matches than one lookup returns, mostly in other users' chats. */
Test(index, a_common_word_is_found_in_the_chats_asked_for)
{
    enum { MESSAGES = 3000 };
    struct index_store *store;
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    for (int chat = 0; chat < 3; chat++) {
        struct buf records = {0};
        char name[8];
        snprintf(name, sizeof(name), "c/%d", chat);
        for (int i = 1; i <= MESSAGES; i++)
            record(&records, (seq_t)i, EVENT_MSG, 0,
                   i == 7 ? "{\"text\":\"common but rarely so\"}" : "{\"text\":\"common\"}");
        write_records(store, name, 1, &records);
    }
    cr_expect_eq(search_for("c/1", "common"), SEARCH_HITS_MAX);
    cr_expect_eq(search_for("c/1", "common rare*"), 1);
    cr_expect_eq(search_for("c/1", "comm* -common"), 0);
    cr_expect_eq(search_for("c/4", "common"), 0);
    index_store_close(store);
}

/* search_candidates reads a long chat in ranges of rows. Every message here has both query words,
 * but only those at the edges of a range match the phrase. */
Test(index, a_long_chat_is_searched_without_gaps_or_repeats)
{
    static const seq_t MATCHES[] = {1, 976, 977, 2976, 2977, 4976, 4977, 6976, 6977, 8000};
    struct index_store *store;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    for (seq_t seq = 1, next = 0; next < ARRAY_COUNT(MATCHES); seq++) {
        bool matches = seq == MATCHES[next];
        record(&records, seq, EVENT_MSG, 0,
               matches ? "{\"text\":\"red wine\"}" : "{\"text\":\"wine red\"}");
        next += matches;
    }
    write_records(store, "c/1", 1, &records);
    cr_expect_eq(search_for("c/1", "\"red wine\""), ARRAY_COUNT(MATCHES));
    index_store_close(store);
}

/* Chat 2 has the latest message and more than SEARCH_RANKED matches, but chat 1 has the best match.
 * "rare" is looked up in all chats at once, and "common" (over 2,000 matches) chat by chat. */
Test(index, a_busy_chat_does_not_hide_the_best_match_of_another)
{
    enum { MESSAGES = 2500, RARE = 1500 };
    static const char *const QUERIES[] = {"rare", "common"};
    struct index_store *store;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, MESSAGES - 1, EVENT_MSG, 0, "{\"text\":\"common rare common rare\"}");
    write_records(store, "c/1", 1, &records);
    for (seq_t seq = 1; seq <= MESSAGES; seq++)
        record(&records, seq, EVENT_MSG, 0,
               seq <= RARE ? "{\"text\":\"common rare\"}" : "{\"text\":\"common\"}");
    write_records(store, "c/2", 1, &records);
    for (size_t i = 0; i < ARRAY_COUNT(QUERIES); i++) {
        struct search search = {.limit = 1, .best = true};
        join(&search, "c/1");
        join(&search, "c/2");
        run_search(&search, QUERIES[i]);
        cr_expect_eq(search.hits[0].position.seq, MESSAGES - 1, "%s", QUERIES[i]);
        cr_expect_eq(search.hits[0].position.chat[2], '1', "%s", QUERIES[i]);
        search_free(&search);
    }
    index_store_close(store);
}

/* Chat 1 is searched first, because it has the latest message. Its first message has the best
 * score, but SEARCH_RANKED matches in chat 2 are newer. OpenSearch would never see that message. */
Test(index, ranking_does_not_depend_on_the_order_of_chats)
{
    enum { MESSAGES = 2500 };
    struct index_store *store;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"word word\"}");
    record(&records, MESSAGES + 1, EVENT_MSG, 0, "{\"text\":\"word\"}");
    write_records(store, "c/1", 1, &records);
    for (seq_t seq = 1; seq <= MESSAGES; seq++)
        record(&records, seq, EVENT_MSG, 0, "{\"text\":\"word\"}");
    write_records(store, "c/2", 1, &records);
    struct search search = {.limit = 1, .best = true};
    join(&search, "c/1");
    join(&search, "c/2");
    run_search(&search, "word");
    cr_expect_eq(search.hits[0].position.seq, MESSAGES + 1);
    search_free(&search);
    index_store_close(store);
}

Test(index, an_index_belongs_to_one_process_and_one_cluster)
{
    struct index_store *store, *other;
    struct buf records = {0};
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    record(&records, 1, EVENT_MSG, 0, "{\"text\":\"here\"}");
    write_records(store, "c/a", 1, &records);
    cr_expect_eq(index_store_open(folder, 1, 1, NULL, &other), ERR_LOCKED);
    index_store_close(store);
    cr_assert_eq(index_store_open(folder, 1, 1, &keys, &store), 0);
    cr_expect_eq(stored_entry(store), 7);
    cr_expect_eq(search_for("c/a", "here"), 1);
    index_store_close(store);
    cr_assert_eq(index_store_open(folder, 1, 2, &keys, &store),
                 0); /* Simulate a restored cluster. */
    cr_expect_eq(stored_entry(store), 0);
    cr_expect_eq(search_for("c/a", "here"), 0);
    index_store_close(store);
}
