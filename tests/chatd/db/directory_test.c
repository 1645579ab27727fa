/* tests/chatd/db/directory_test.c -- the directory of open groups eventually matches the chats,
 * despite reordered updates and crashes.
 *
 * Method: the real directory and repair job over a simulated cluster, from a seed (GRID_SEED). */
#include "chatd/db/directory.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/outbox/job.h"
#include "chatd/search/directory_backfill.h"
#include "jepsen/sim/grid.h"
#include "log/base/bytes.h"

enum { SECOND_US = 1000000, GROUPS = 5, CHANGES = 80 };

static struct grid grid;
static struct outbox *repair; /* Must outlive the cluster's client. */
static void set_up(void)
{
    const char *seed = getenv("GRID_SEED");
    grid_set_up(&grid, seed == NULL ? 7 : strtoull(seed, NULL, 10), 3, 1024 * 1024);
}
static void tear_down(void)
{
    grid_tear_down(&grid);
    outbox_destroy(repair);
}
TestSuite(directory, .init = set_up, .fini = tear_down, .timeout = 120);

static bool is_zero(void *arg)
{
    return *(unsigned *)arg == 0;
}

/* ---- changing the chats ---- */

static const char *const TITLES[] = {"Tea", "Tea and cake", "Cake, cake, cake", "Nguy\u1ec5n", ""};
static const char *titles[GROUPS]; /* NULL until the group is created. */
static bool opens[GROUPS];
static uint64_t versions[GROUPS]; /* Of each group's last change. */

struct change {
    struct client_txn request;
    unsigned open;
    uint64_t version;
};

static void change_done(struct client_txn *request, int err, const struct outcome *outcome,
                        uint32_t after_ms)
{
    struct change *change = CONTAINER_OF(request, struct change, request);
    (void)after_ms;
    cr_assert_eq(err, 0, "%s", err_name(err));
    cr_assert_eq(outcome->status, 0);
    change->version = outcome->version;
    change->open = 0;
}

/* Commit the transaction, and return the stream's new version. */
static uint64_t commit(struct txn *txn)
{
    struct change change = {.request = {.txn = txn, .deadline_ms = 60000, .done = change_done},
                            .open = 1};
    client_txn(grid.client, &change.request);
    cr_assert(world_run_until(grid.world, is_zero, &change.open, 60 * SECOND_US));
    return change.version;
}

static struct slice chat_of(char out[8], unsigned group)
{
    return (struct slice){out, (size_t)snprintf(out, 8, "c/g%u", group)};
}

/* Give a random group a new title, and make it open or closed. */
static void change_one(void)
{
    static uint64_t numbers[GROUPS];
    char chat[8];
    unsigned group = (unsigned)(world_random(grid.world) % GROUPS);
    titles[group] = TITLES[world_random(grid.world) % ARRAY_COUNT(TITLES)];
    opens[group] = world_random(grid.world) % 3 > 0;
    struct txn_set sets[] = {
        {.key = slice_str("kind"), .value = slice_str("group")},
        {.key = slice_str("settings"),
         .value = slice_str(opens[group] ? "{\"join\":\"open\"}" : "{}")},
        {.key = slice_str("title"), .value = slice_str(titles[group])},
    };
    if (titles[group][0] == '\0') sets[2].flags = TXN_SET_DROP;
    struct txn_record record = {.kind = EVENT_SETTINGS, .payload = slice_str("{}")};
    struct txn txn = {.stream = chat_of(chat, group),
                      .producer = slice_str("alice/d"),
                      .n = ++numbers[group],
                      .sets = sets,
                      .sets_count = ARRAY_COUNT(sets),
                      .records = &record,
                      .records_count = 1};
    versions[group] = commit(&txn);
}

/* ---- checking the directory ---- */

struct pending_lookup {
    struct client_query query;
    unsigned open;
};

static void lookup_done(struct client_query *query, int err)
{
    struct pending_lookup *lookup = CONTAINER_OF(query, struct pending_lookup, query);
    cr_assert(err == 0 || err == ERR_NO_STREAM, "%s", err_name(err));
    lookup->open = 0;
}

/* Whether to expect keys for normalized words and the title's hash. */
static bool normalized = true;

/* Count a title's directory keys: one per distinct word, one for the empty word, and any keys that
 * normalization adds. */
static unsigned expected_key_count(const char *title)
{
    struct words words;
    unsigned count = normalized && title == TITLES[3] ? 3 : 1, first = 0;
    words_of(slice_str(title), &words);
    for (unsigned i = 0; i < words.count; i++)
        count += words_find_prefix(&words, words.at[i], &first) && first == i;
    words_free(&words);
    return count;
}

/* Return true if the directory is correct. It must list each open group under every word of the
 * group's title. It must not list closed or untitled groups. */
static bool directory_matches(void)
{
    struct pending_lookup lookup = {.open = 1};
    unsigned key_counts[GROUPS] = {0};
    bool right = true;
    lookup.query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                   .stream = slice_str(DIRECTORY_GROUPS),
                                                   .prefix = slice_str("w/"),
                                                   .limit_count = 1000,
                                                   .limit_bytes = 1 << 18},
                                         .done = lookup_done};
    client_query(grid.client, &lookup.query);
    cr_assert(world_run_until(grid.world, is_zero, &lookup.open, 60 * SECOND_US));
    struct reader r = reader_of(buf_bytes(&lookup.query.query.rows));
    while (reader_left(&r) > 0) {
        struct item_view item;
        struct directory_entry found;
        item_decode(&r, &item);
        cr_assert_eq(directory_decode(&item, &found), 0);
        unsigned group = (unsigned)(((const char *)found.subject.data)[3] - '0');
        right &= opens[group] && slice_equal(found.title, slice_str(titles[group]));
        key_counts[group]++;
    }
    buf_free(&lookup.query.query.rows);
    for (unsigned i = 0; i < GROUPS; i++) {
        bool there = titles[i] != NULL && titles[i][0] != '\0' && opens[i];
        right &= key_counts[i] == (there ? expected_key_count(titles[i]) : 0);
    }
    return right;
}

/* ---- updates ---- */

static void update_done(void *arg, int err)
{
    cr_assert_eq(err, 0, "%s", err_name(err));
    --*(unsigned *)arg;
}

/* Start directory updates after each change, while earlier updates wait for crashed nodes. */
Test(directory, the_latest_title_wins_in_any_order)
{
    char chat[8];
    unsigned open = 0;
    for (unsigned i = 0; i < CHANGES; i++) {
        change_one();
        for (unsigned group = 0; group < GROUPS; group++) {
            open++;
            directory_update(grid.client, chat_of(chat, group), update_done, &open);
        }
        if (i % 10 == 4) grid_crash(&grid, i / 10 % 3, SIM_KILL);
        if (i % 10 == 9) grid_start(&grid, i / 10 % 3);
    }
    cr_assert(world_run_until(grid.world, is_zero, &open, 60 * SECOND_US));
    cr_expect(directory_matches());
}

/* The test never calls directory_update(), so the repair job has to make every update. */
Test(directory, the_repair_job_applies_missed_updates)
{
    bool right = false;
    struct assignment *assignment = assignment_open(grid.client, slice_str(JOBS_STREAM));
    repair = outbox_create(grid.env, grid.client, assignment, NULL);
    for (unsigned i = 0; i < CHANGES; i++) {
        change_one();
        if (i % 40 == 20) grid_crash(&grid, i / 40, SIM_KILL);
        if (i % 40 == 39) grid_start(&grid, i / 40);
    }
    for (unsigned waits = 0; waits < 60 && !right; waits++) {
        world_run_for(grid.world, SECOND_US);
        right = directory_matches();
    }
    cr_expect(right);
    outbox_stop(repair);
    assignment_close(assignment);
}

static void backfill(struct task *task, void *open)
{
    cr_assert_eq(directory_backfill(task, DIRECTORY_GROUPS), 0);
    *(unsigned *)open = 0;
}

/* Write a group's entry as version 0.2 did: in form 1, with keys only for the basic words. */
static void write_basic_entry(unsigned group)
{
    char chat[8], keys[WORDS_MAX + 2][DIRECTORY_KEY_BYTES];
    struct txn_set sets[ARRAY_COUNT(keys)];
    struct slice title = slice_str(titles[group]);
    struct buf entry = {0};
    struct words words;
    unsigned count = 0, first = 0;
    (void)chat_of(chat, group);
    words_of(title, &words);
    for (unsigned i = 0; i <= words.count; i++) {
        struct slice word = i < words.count ? words.at[i] : slice_str("");
        if (word.len > 0 && words_find_prefix(&words, word, &first) && first != i) continue;
        snprintf(keys[count], sizeof(keys[0]), "w/%.*s %.*s %s", (int)word.len,
                 (const char *)word.data, (int)words.text.len, (const char *)words.text.data, chat);
        sets[count] = (struct txn_set){.key = slice_str(keys[count]), .value = title};
        count++;
    }
    buf_u8(&entry, 1);
    buf_varint(&entry, versions[group]);
    buf_append(&entry, title);
    snprintf(keys[count], sizeof(keys[0]), "c/%s", chat);
    sets[count] = (struct txn_set){.key = slice_str(keys[count]), .value = buf_bytes(&entry)};
    (void)commit(&(struct txn){
        .stream = slice_str(DIRECTORY_GROUPS), .sets = sets, .sets_count = count + 1});
    buf_free(&entry);
    words_free(&words);
}

Test(directory, the_backfill_adds_normalized_words_to_old_entries)
{
    struct scheduler scheduler = {.env = grid.env, .client = grid.client, .stacks_max = 1};
    unsigned open = 1;
    while (titles[0] != TITLES[3] || !opens[0])
        change_one();
    for (unsigned group = 0; group < GROUPS; group++)
        if (opens[group] && titles[group][0] != '\0') write_basic_entry(group);
    normalized = false;
    cr_expect(directory_matches());

    task_start(task_create(&scheduler), backfill, &open);
    cr_assert(world_run_until(grid.world, is_zero, &open, 60 * SECOND_US));
    normalized = true;
    cr_expect(directory_matches());
    scheduler_close(&scheduler);
}
