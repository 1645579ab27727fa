/* chatd/admin/people.c -- see people.h. */
#include "chatd/admin/people.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/email.h"
#include "chatd/accounts/login.h"
#include "chatd/db/access_rows.h"
#include "chatd/db/lease.h"
#include "chatd/db/welcome_sent.h"
#include "chatd/live/permit.h"
#include "log/base/bytes.h"

enum {
    PAGE_ENTRIES_MIN = 25,
    RARE_ENTRIES_MAX = 200,
    CANDIDATE_WORDS_MAX = 4,
};

/* ---- reading a user ---- */

/* The attribute prefixes that make up a struct person_view, and how many rows to read for each. */
static const struct {
    const char *prefix;
    uint32_t count;
} PARTS[] = {
    {USER_NAME, 1},
    {LOGIN_STREAMS, LOGIN_ROWS_MAX},
    {USER_RANK, 1},
    {USER_GUEST, 1},
    {USER_LEASE, LEASE_SOURCES},
    {USER_OFF, 1},
    {USER_ACCOUNT, 2}, /* With USER_WELCOMED, which needs the address from LOGIN_STREAMS. */
    {USER_SILENCE, 1},
    {USER_SEEN, 1},
    {USER_DEVICE, ACCESS_DEVICES_MAX}};

static void apply_attribute(struct person_view *person, const struct item_view *item)
{
    struct reader reader = reader_of(item->value);
    int64_t time_ms = (int64_t)read_u64(&reader), seen_ms = 0;
    struct device_value device;
    if (slice_is(item->key, USER_NAME) && item->value.len > 0)
        person->name = mem_string(item->value);
    if (slice_starts(item->key, LOGIN_NAMES) && person->login == NULL)
        person->login = mem_string(item->value);
    if (slice_starts(item->key, LOGIN_MANAGED)) person->ldap = true;
    if (slice_starts(item->key, LOGIN_OIDC)) person->sso = true;
    if (slice_is(item->key, USER_RANK)) person->admin = slice_is(item->value, RANK_ADMIN);
    if (slice_is(item->key, USER_GUEST)) person->guest = true;
    if (slice_is(item->key, USER_LEASE_GUEST)) person->guest_until_ms = time_ms;
    if (slice_is(item->key, USER_LEASE_OIDC) && read_u8(&reader) == 0)
        person->confirmed_until_ms = time_ms;
    if (slice_is(item->key, USER_OFF)) person->off = true;
    if (slice_is(item->key, USER_ACCOUNT)) person->joined_ms = time_ms;
    if (slice_is(item->key, USER_WELCOMED) && person->address != NULL)
        person->welcomed_ms = welcome_sent_ms(item->value, slice_str(person->address));
    if (slice_is(item->key, USER_SILENCE)) person->silent_ms = time_ms;
    if (slice_is(item->key, USER_SEEN)) seen_ms = slice_integer(item->value);
    /* Check the devices too: a user who has never gone offline has no USER_SEEN. */
    if (slice_starts(item->key, USER_DEVICE) && device_decode(item->value, &device) == 0)
        seen_ms = device.last_ms;
    if (seen_ms > person->seen_ms) person->seen_ms = seen_ms;
}

int people_read(struct task *task, struct person_view *people, unsigned count)
{
    enum { EACH = ARRAY_COUNT(PARTS) };
    const struct task_block *mark = task_mark(task);
    size_t total = (size_t)count * EACH;
    struct store_query *queries = task_alloc(task, total * sizeof(*queries));
    int *errs = task_alloc(task, total * sizeof(*errs)), err = 0;
    for (size_t i = 0; i < total; i++)
        queries[i] = query_attributes(db_name(task, USER_STREAM, slice_str(people[i / EACH].id)),
                                      slice_str(PARTS[i % EACH].prefix), PARTS[i % EACH].count);
    db_query_all(task, queries, errs, total);
    for (size_t i = 0; i < total; i++) {
        struct slice rows = buf_bytes(&queries[i].rows);
        if (errs[i] == 0) people[i / EACH].known = true;
        if (errs[i] != 0 && errs[i] != ERR_NO_STREAM) err = errs[i];
        struct slice address = {0};
        if (strcmp(PARTS[i % EACH].prefix, LOGIN_STREAMS) == 0) address = email_address(rows);
        if (address.len > 0) people[i / EACH].address = mem_string(address);
        for (struct item_view item; next_item(&rows, &item);)
            apply_attribute(&people[i / EACH], &item);
    }
    task_free_since(task, mark);
    return err;
}

int person_lacks_factor(struct task *task, const struct person_view *person, bool *lacks)
{
    const struct task_block *mark = task_mark(task);
    struct slice rows = {0}, browser;
    *lacks = false;
    if (person->off) return 0;
    int err = access_rows_get(task, KEY(USER_STREAM, slice_str(person->id)), &rows, NULL);
    struct item_view item;
    for (struct slice rest = rows; err == 0 && !*lacks && next_item(&rest, &item);)
        *lacks = key_strip(item.key, USER_BROWSER, &browser) &&
                 factor_missing(FACTOR_FOR_EVERYONE, factor_state_of(rows, browser, person->admin));
    task_free_since(task, mark);
    return err == ERR_NO_STREAM ? 0 : err;
}

static void person_free(void *person)
{
    people_free(person, 1);
}

struct person_view *person_new(struct task *task)
{
    return task_alloc_with(task, sizeof(struct person_view), person_free);
}

void people_free(struct person_view *people, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        free(people[i].name);
        free(people[i].login);
        free(people[i].address);
    }
}

/* ---- the directory ---- */

/* One page of the directory. The slices are in the task's memory. */
struct page {
    unsigned count;
    bool more;
    struct slice last; /* The last key that was read. */
    struct page_entry {
        struct slice key;
        struct directory_entry entry;
    } entries[PAGE_PEOPLE];
};

static int read_page(struct task *task, struct store_query query, struct page *page)
{
    int err = db_query(task, &query);
    struct slice rows = buf_bytes(&query.rows);
    *page = (struct page){.more = query.more, .last = query.after};
    for (struct item_view item; page->count < PAGE_PEOPLE && next_item(&rows, &item);) {
        struct page_entry *at = &page->entries[page->count];
        if (item.key.len > DIRECTORY_KEY_BYTES) return ERR_CORRUPT;
        page->last = at->key = item.key;
        page->count +=
            directory_decode(&item, &at->entry) == 0 && at->entry.subject.len <= USER_STREAM_BYTES;
    }
    return err == ERR_NO_STREAM ? 0 : err;
}

static struct slice user_of(const struct page_entry *at)
{
    return slice_from(at->entry.subject, strlen(USER_STREAM));
}

/* Fill in one element of `people` for each entry of the page. The caller must zero `people`
 * first. */
static int read_views(struct task *task, const struct page *page, struct person_view people[])
{
    for (unsigned i = 0; i < page->count; i++)
        (void)KEY_IN(people[i].id, "", user_of(&page->entries[i]));
    return people_read(task, people, page->count);
}

static void add_named(struct people_named *named, struct slice user)
{
    for (unsigned i = 0; i < named->count; i++)
        if (slice_is(user, named->people[i].id)) return;
    if (named->count == PAGE_PEOPLE) {
        named->more = true;
        return;
    }
    (void)KEY_IN(named->people[named->count].id, "", user);
    named->count++;
}

int people_by_name(struct task *task, struct slice name, bool exact, struct people_named *out)
{
    struct directory_prefixes prefixes;
    struct page *page = task_alloc(task, sizeof(*page));
    directory_name_prefixes(name, exact, &prefixes);
    *out = (struct people_named){0};
    for (unsigned i = 0; i < prefixes.count; i++) {
        int err = read_page(
            task, query_attributes(slice_str(DIRECTORY_PEOPLE), prefixes.at[i], PAGE_PEOPLE), page);
        if (err != 0) return err;
        out->more |= page->more;
        for (unsigned j = 0; j < page->count; j++)
            add_named(out, user_of(&page->entries[j]));
    }
    return people_read(task, out->people, out->count);
}

/* ---- listing ---- */

struct search {
    struct task *task;
    const struct people_query *wanted;
    struct words words;
    struct slice word; /* The query word that is looked up in the index. */
    bool in_list;      /* Read wanted->list instead of looking up `word`. */
    void (*each)(void *arg, const struct person_view *person);
    void *arg;
    unsigned count, scanned;
    bool full; /* The result page is complete. The next page starts after the key in `next`. */
    char *next;
};

static void set_next(struct search *search, struct slice key)
{
    search->next[key_join(search->next, DIRECTORY_KEY_BYTES, "", key).len] = '\0';
}

/* Return whether the name matches the query. A user is indexed under each word of their name, so to
 * avoid duplicates, only the entry for the first matching word counts. */
static bool name_matches(const struct search *search, struct slice name, struct slice word)
{
    const struct words *query_words = &search->words;
    return query_words->count == 0 ||
           (directory_first_word(name, search->word, word) && words_match(name, query_words));
}

/* Return whether a directory entry may match the query. The word index omits the names of
 * deactivated users, so their entries pass here, and view_matches checks them later. For an entry
 * from wanted->list, the result is exact. That list has one entry per user, and includes the names
 * of deactivated users. */
static bool entry_matches(const struct search *search, const struct page_entry *at)
{
    struct slice name = at->entry.title;
    if (!search->in_list) return name.len == 0 || name_matches(search, name, at->entry.word);
    if (name.len == 0 || search->wanted->words[0] == '\0')
        return slice_starts(user_of(at), search->wanted->words);
    return search->words.count > 0 && words_match(name, &search->words);
}

static bool view_matches(const struct search *search, const char *name, struct slice word)
{
    /* A user who has just gained or lost a name may be listed both in the word index and among the
     * nameless users. Skip the outdated entry. */
    if ((name == NULL) != (word.data == NULL)) return false;
    return name == NULL || name_matches(search, slice_str(name), word);
}

/* Drop the entries that fail the name match or wanted->checks. This takes at most one read per
 * entry, whereas loading a struct person_view takes ten. */
static int filter_page(struct search *search, struct page *page)
{
    const struct people_query *wanted = search->wanted;
    struct store_query *queries = task_alloc(search->task, PAGE_PEOPLE * sizeof(*queries));
    int errs[PAGE_PEOPLE] = {0};
    unsigned count = 0;
    for (const struct page_entry *at = page->entries; at < page->entries + page->count; at++) {
        if (wanted->no_bots && id_is_bot(user_of(at))) continue;
        if (!entry_matches(search, at)) continue;
        queries[count] = (struct store_query){.kind = STORE_HEAD,
                                              .stream = at->entry.subject,
                                              .checks = wanted->checks,
                                              .checks_count = wanted->checks_count};
        page->entries[count++] = *at;
    }
    if (wanted->checks_count > 0) db_query_all(search->task, queries, errs, count);
    page->count = 0;
    for (unsigned i = 0; i < count; i++) {
        if (errs[i] == 0) page->entries[page->count++] = page->entries[i];
        if (errs[i] != 0 && errs[i] != ERR_REJECTED && errs[i] != ERR_NO_STREAM) return errs[i];
    }
    return 0;
}

static int list_page(struct search *search, const struct page *page)
{
    struct person_view *people = task_alloc(search->task, PAGE_PEOPLE * sizeof(*people));
    int err = read_views(search->task, page, people);
    for (unsigned i = 0; i < page->count && err == 0; i++) {
        if (!search->in_list && !view_matches(search, people[i].name, page->entries[i].entry.word))
            continue;
        search->full = search->count == search->wanted->limit;
        if (search->full) break;
        search->each(search->arg, &people[i]);
        search->count++;
        set_next(search, page->entries[i].key);
    }
    people_free(people, page->count);
    return err;
}

/* List the users whose directory keys start with `prefix`. */
static int list_part(struct search *search, struct slice prefix)
{
    const struct people_query *wanted = search->wanted;
    struct task *task = search->task;
    unsigned limit = wanted->limit < PAGE_PEOPLE ? wanted->limit + 1 : PAGE_PEOPLE;
    struct store_query query = query_attributes(
        slice_str(DIRECTORY_PEOPLE), prefix, limit < PAGE_ENTRIES_MIN ? PAGE_ENTRIES_MIN : limit);
    struct slice after = slice_str(wanted->after);
    if (after.len > prefix.len && memcmp(after.data, prefix.data, prefix.len) == 0)
        query.after = after;
    struct page *page = task_alloc(task, sizeof(*page));
    const struct task_block *mark = task_mark(task);
    for (;;) {
        int err = read_page(task, query, page);
        if (err == 0) err = filter_page(search, page);
        if (err == 0) err = list_page(search, page);
        if (err != 0 || search->full || !page->more) return err;
        set_next(search, page->last);
        query.after = slice_str(search->next);
        task_free_since(task, mark);
        search->scanned += query.limit_count;
        search->full = wanted->scan_max > 0 && search->scanned >= wanted->scan_max;
        if (search->full) return 0;
    }
}

/* Choose the query word to look up in the index: the first rare word, or else the first word. */
static int choose_word(struct search *search)
{
    char prefix[DIRECTORY_KEY_BYTES];
    const struct words *words = &search->words;
    search->word = words->at[0];
    for (unsigned i = 0; words->count > 1 && i < words->count && i < CANDIDATE_WORDS_MAX; i++) {
        struct store_query query = query_attributes(
            slice_str(DIRECTORY_PEOPLE), directory_prefix(prefix, words->at[i]), RARE_ENTRIES_MAX);
        int err = db_query(search->task, &query);
        if (err != 0) return err == ERR_NO_STREAM ? 0 : err;
        if (query.more) continue;
        search->word = words->at[i];
        break;
    }
    return 0;
}

static int list_by_words(struct search *search)
{
    char prefix[DIRECTORY_KEY_BYTES];
    struct slice id = slice_str(search->wanted->words);
    bool named = !starts_with(search->wanted->after, DIRECTORY_NAMELESS);
    int err = choose_word(search);
    if (err == 0 && named && (search->words.count > 0 || id.len == 0))
        err = list_part(search, directory_prefix(prefix, search->word));
    if (err == 0 && !search->full && id.len <= ID_BYTES_MAX)
        err = list_part(search, KEY_IN(prefix, DIRECTORY_NAMELESS USER_STREAM, id));
    return err;
}

int people_list(struct task *task, const struct people_query *wanted,
                void (*each)(void *arg, const struct person_view *person), void *arg,
                char next[DIRECTORY_KEY_BYTES + 1])
{
    char prefix[DIRECTORY_KEY_BYTES];
    struct search search = {.task = task, .wanted = wanted, .each = each, .arg = arg, .next = next};
    struct item_view complete = {0};
    /* If the previous page came from the word index, keep using that index, even if wanted->list
     * has been built in the meantime. */
    bool may_use_list = wanted->list != 0 &&
                        (wanted->after[0] == '\0' || starts_with(wanted->after, DIRECTORY_LIST));
    int err = may_use_list ? db_get(task, slice_str(DIRECTORY_PEOPLE),
                                    slice_str(DIRECTORY_LISTS_COMPLETE), &complete)
                           : 0;
    if (err != 0) return err;
    search.in_list = complete.version != 0;
    words_normalized(slice_str(wanted->words), &search.words);
    err = search.in_list ? list_part(&search, directory_list_prefix(prefix, wanted->list))
                         : list_by_words(&search);
    if (!search.full) next[0] = '\0';
    words_free(&search.words);
    return err;
}

struct admin_filter {
    int64_t now_ms;
    void (*each)(void *arg, const struct person_view *admin);
    void *arg;
};

static void pass_if_confirmed(void *arg, const struct person_view *admin)
{
    const struct admin_filter *filter = arg;
    if (!person_is_unconfirmed(admin, filter->now_ms)) filter->each(filter->arg, admin);
}

int people_list_admins(struct task *task, void (*each)(void *arg, const struct person_view *admin),
                       void *arg)
{
    const struct txn_check checks[] = {
        {TXN_IF_EQUALS, slice_str(USER_RANK), .value = slice_str(RANK_ADMIN)},
        {.kind = TXN_IF_ABSENT, .key = slice_str(USER_OFF)}};
    const struct people_query wanted = {.words = "",
                                        .after = "",
                                        .limit = PAGE_PEOPLE,
                                        .no_bots = true,
                                        .list = DIRECTORY_ADMINS,
                                        .checks = checks,
                                        .checks_count = ARRAY_COUNT(checks)};
    char next[DIRECTORY_KEY_BYTES + 1];
    struct admin_filter filter = {env_wall_ms(task->env), each, arg};
    return people_list(task, &wanted, pass_if_confirmed, &filter, next);
}
