/* admin/users/people.c -- see people.h. */
#include "admin/users/people.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/accounts/login.h"
#include "chatd/accounts/text.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "log/base/escape.h"

enum {
    PAGE_PEOPLE = 100,
    NEAR_MAX = 5,     /* Told, of those who may be meant. */
    DEVICES_MAX = 50, /* As many as a user has. */
};

/* ---- what is known of them ---- */

/* The attributes that a view is made of, each with the number of rows to read. */
static const struct {
    const char *prefix;
    uint32_t count;
} PARTS[] = {{USER_NAME, 1},    {LOGIN_NAMES, 1}, {USER_RANK, 1},
             {USER_GUEST, 1},   {USER_OFF, 1},    {USER_ACCOUNT, 1},
             {USER_SILENCE, 1}, {USER_SEEN, 1},   {USER_DEVICE, DEVICES_MAX}};

static void take_item(struct person_view *person, const struct item_view *item)
{
    struct reader reader = reader_of(item->value);
    int64_t time_ms = (int64_t)read_u64(&reader), seen_ms = 0;
    struct device_value device;
    if (slice_is(item->key, USER_NAME) && item->value.len > 0)
        person->name = mem_string(item->value);
    if (slice_starts(item->key, LOGIN_NAMES)) person->login = mem_string(item->value);
    if (slice_is(item->key, USER_RANK)) person->admin = slice_is(item->value, RANK_ADMIN);
    if (slice_is(item->key, USER_GUEST)) person->guest = true;
    if (slice_is(item->key, USER_OFF)) person->off = true;
    if (slice_is(item->key, USER_ACCOUNT)) person->joined_ms = time_ms;
    if (slice_is(item->key, USER_SILENCE)) person->silent_ms = time_ms;
    if (slice_is(item->key, USER_SEEN)) seen_ms = slice_integer(item->value);
    /* A user who is online may never have left. */
    if (slice_starts(item->key, USER_DEVICE) && device_decode(item->value, &device) == 0)
        seen_ms = device.last_ms;
    if (seen_ms > person->seen_ms) person->seen_ms = seen_ms;
}

int people_read(struct cli_link *link, struct person_view *people, unsigned count)
{
    enum { EACH = ARRAY_COUNT(PARTS) };
    struct task *task = link->task;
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
        for (struct item_view item; next_item(&rows, &item);)
            take_item(&people[i / EACH], &item);
    }
    task_free_since(task, mark);
    return err;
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
    }
}

char *person_text(const struct person_view *person)
{
    struct buf text = {0};
    if (person->name != NULL) {
        escape_text(slice_str(person->name), &text);
        buf_put(&text, " (", 2);
    }
    buf_str(&text, person->id);
    buf_put(&text, ")", person->name == NULL ? 0 : 1);
    char *copy = mem_string(buf_bytes(&text));
    buf_free(&text);
    return copy;
}

/* ---- all of them, or those of a name ---- */

/* A page of the directory, behind the key `after`, which moves on. */
struct page {
    char prefix[DIRECTORY_KEY_BYTES], after[DIRECTORY_KEY_BYTES];
    size_t prefix_len, after_len;
    bool more;
    unsigned count;
    struct person_view people[PAGE_PEOPLE]; /* Their ids alone. */
    struct {
        char bytes[DIRECTORY_KEY_BYTES + 1]; /* Ends with a zero. */
        struct slice word;                   /* In it: the one it stands under. */
    } keys[PAGE_PEOPLE];
};

/* Of those whose name begins with words, or has no others. */
static void page_begin(struct page *page, struct slice words, bool no_others)
{
    static const char SUBJECT[] = " " USER_STREAM; /* Behind the words of a name. */
    *page = (struct page){.more = true};
    page->prefix_len = directory_called(page->prefix, words).len;
    if (!no_others) page->prefix_len -= strlen(SUBJECT);
}

static void page_take(struct page *page, struct slice rows)
{
    struct directory_entry entry;
    for (struct item_view item; page->count < PAGE_PEOPLE && next_item(&rows, &item);) {
        if (item.key.len > sizeof(page->after)) break;
        memcpy(page->after, item.key.data, item.key.len);
        page->after_len = item.key.len;
        char *key = page->keys[page->count].bytes;
        item.key.data = memcpy(key, item.key.data, item.key.len);
        key[item.key.len] = '\0';
        if (directory_decode(&item, &entry) != 0 || entry.subject.len - 2 > ID_BYTES_MAX) continue;
        page->keys[page->count].word = entry.word;
        snprintf(page->people[page->count++].id, ID_BYTES_MAX + 1, "%.*s",
                 (int)entry.subject.len - 2, (const char *)entry.subject.data + 2);
    }
}

/* Read it, and what is known of those in it; people_free them. */
static int page_read(struct cli_link *link, struct page *page)
{
    const struct task_block *mark = task_mark(link->task);
    struct store_query query = query_attributes(
        slice_str(DIRECTORY_PEOPLE), (struct slice){page->prefix, page->prefix_len}, PAGE_PEOPLE);
    query.after = (struct slice){page->after, page->after_len};
    memset(page->people, 0, sizeof(page->people));
    page->count = 0;
    int err = db_query(link->task, &query);
    page_take(page, buf_bytes(&query.rows));
    page->more = query.more;
    task_free_since(link->task, mark);
    if (err == ERR_NO_STREAM) return 0; /* Nobody has a name so far. */
    return err == 0 ? people_read(link, page->people, page->count) : err;
}

struct search {
    struct cli_link *link;
    const struct people_wanted *wanted;
    struct words words;
    void (*each)(void *arg, const struct person_view *person);
    void *arg;
    unsigned count;
    bool full; /* There is one more than are wanted. */
    char *next;
};

/* Somebody stands under each word of their name, and counts under the first that was asked for. Who
 * got a name, or lost it, a moment ago may stand in both parts. */
static bool is_listed(const struct search *search, const struct page *page, unsigned i)
{
    const struct words *asked = &search->words;
    bool nameless = page->keys[i].word.data == NULL;
    if ((page->people[i].name == NULL) != nameless) return false;
    if (nameless || asked->count == 0) return true;
    struct slice name = slice_str(page->people[i].name);
    return directory_first_word(name, asked->at[0], page->keys[i].word) && words_match(name, asked);
}

static void list_page(struct search *search, const struct page *page)
{
    for (unsigned i = 0; i < page->count && !search->full; i++) {
        if (!is_listed(search, page, i)) continue;
        search->full = search->count == search->wanted->limit;
        if (search->full) return;
        search->each(search->arg, &page->people[i]);
        search->count++;
        memcpy(search->next, page->keys[i].bytes, sizeof(page->keys[i].bytes));
    }
}

/* Those whose keys begin with prefix, behind `after` if it is one of them. */
static int list_part(struct search *search, struct page *page, struct slice prefix)
{
    struct slice after = slice_str(search->wanted->after);
    int err = 0;
    *page = (struct page){.more = true, .prefix_len = prefix.len};
    memcpy(page->prefix, prefix.data, prefix.len);
    if (after.len > prefix.len && memcmp(after.data, prefix.data, prefix.len) == 0) {
        memcpy(page->after, after.data, after.len);
        page->after_len = after.len;
    }
    while (err == 0 && page->more && !search->full) {
        err = page_read(search->link, page);
        if (err == 0) list_page(search, page);
        people_free(page->people, page->count);
    }
    return err;
}

/* Whose ids begin with what was asked for. */
static int list_nameless(struct search *search, struct page *page)
{
    char prefix[DIRECTORY_KEY_BYTES + 1];
    int bytes = snprintf(prefix, sizeof(prefix), DIRECTORY_NAMELESS USER_STREAM "%s",
                         search->wanted->words);
    if ((size_t)bytes >= sizeof(prefix)) return 0; /* No id is that long. */
    return list_part(search, page, (struct slice){prefix, (size_t)bytes});
}

int people_list(struct cli_link *link, const struct people_wanted *wanted,
                void (*each)(void *arg, const struct person_view *person), void *arg,
                char next[DIRECTORY_KEY_BYTES + 1])
{
    char prefix[DIRECTORY_KEY_BYTES];
    struct search search = {.link = link, .wanted = wanted, .each = each, .arg = arg, .next = next};
    struct page *page = mem_alloc(sizeof(*page));
    int err = 0;
    directory_words(link->client, slice_str(wanted->words), &search.words);
    bool named = !starts_with(wanted->after, DIRECTORY_NAMELESS);
    if (named && (search.words.count > 0 || wanted->words[0] == '\0'))
        err = list_part(&search, page, directory_prefix(prefix, search.words.at[0]));
    if (err == 0 && !search.full) err = list_nameless(&search, page);
    if (!search.full) next[0] = '\0';
    words_free(&search.words);
    free(page);
    return err;
}

/* ---- who is meant ---- */

/* Whoever logs in by typed joins the page, unless they are in it. */
static int add_login(struct cli_link *link, const char *typed, struct page *page)
{
    char name[LOGIN_STREAM_BYTES];
    struct item_view item;
    struct slice stream;
    int err = login_resolve(link->task, slice_str(typed), name, &stream);
    if (err != 0) return err == ERR_NOT_FOUND ? 0 : err;
    err = db_get(link->task, stream, slice_str(LOGIN_USER), &item);
    bool there = !id_valid(item.value);
    for (unsigned i = 0; i < page->count; i++)
        there |= slice_equal(slice_str(page->people[i].id), item.value);
    if (!there && page->count < PAGE_PEOPLE) {
        struct person_view *person = &page->people[page->count++];
        memcpy(person->id, item.value.data, item.value.len);
        err = people_read(link, person, 1);
    }
    return err;
}

static int refuse(const char *typed, const char *why, const struct page *page)
{
    struct buf list = {0};
    for (unsigned i = 0; i < page->count && i < NEAR_MAX; i++) {
        char *text = person_text(&page->people[i]);
        buf_put(&list, i == 0 ? ": " : ", ", 2);
        buf_str(&list, text);
        free(text);
    }
    if (page->count > NEAR_MAX || page->more) buf_put(&list, " ...", 4);
    buf_u8(&list, 0);
    int rv = cli_fail(EXIT_FAILED, "%.80s %s%s", typed, why, (const char *)list.data);
    buf_free(&list);
    return rv;
}

/* What a word may be that is the id of nobody who came. */
enum newcomer { NEWCOMER_NEVER, NEWCOMER_NOT_PREFIX, NEWCOMER_NOT_NAME, NEWCOMER_OR_NAME };

/* Nobody has this id. A name is no proof of who somebody is: where an id is expected that may come
 * one day, the one who is called so already is told and not taken. */
static int find_named(struct cli_link *link, const char *typed, enum newcomer newcomer,
                      struct page *page, struct person_view *out)
{
    bool may_come = newcomer != NEWCOMER_NEVER && id_valid(slice_str(typed));
    struct words words;
    words_of(slice_str(typed), &words);
    page_begin(page, buf_bytes(&words.text), true);
    int err = words.count == 0 ? 0 : page_read(link, page);
    if (err == 0) err = add_login(link, typed, page);
    unsigned exact = page->count;
    if (err == 0 && exact == 0 && (!may_come || newcomer == NEWCOMER_NOT_PREFIX) &&
        words.count > 0) {
        page_begin(page, buf_bytes(&words.text), false);
        err = page_read(link, page);
    }
    words_free(&words);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    if (exact > 1) return refuse(typed, "matches several users; use one of their ids", page);
    if (exact == 1 && may_come && newcomer == NEWCOMER_NOT_NAME)
        return refuse(typed, "is not a user id; use the id of this user", page);
    if (exact == 0 && page->count > 0)
        return refuse(typed, "matches no user exactly; similar users", page);
    if (exact == 0 && !may_come)
        return cli_fail(EXIT_FAILED, "no user matches \"%.80s\" (searched ids, logins and names)",
                        typed);
    if (exact == 1) {
        *out = page->people[0];
        page->people[0] = (struct person_view){.known = true};
    }
    return 0;
}

/* A user with this id exists, but anyone can bring that about by writing to the id. It is meant
 * only if nobody else has it as their login or name. */
static int find_rivals(struct cli_link *link, struct page *page, const struct person_view *known)
{
    char why[2 * ID_BYTES_MAX + 80];
    struct words words;
    words_of(slice_str(known->id), &words);
    page_begin(page, buf_bytes(&words.text), true);
    int err = page_read(link, page);
    words_free(&words);
    if (err == 0) err = add_login(link, known->id, page);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    bool rivals = false;
    for (unsigned i = 0; i < page->count; i++)
        rivals |= strcmp(page->people[i].id, known->id) != 0;
    snprintf(why, sizeof(why),
             "is ambiguous; write u/%s for the user with this id, or use the id of", known->id);
    return rivals ? refuse(known->id, why, page) : 0;
}

static int find(struct cli_link *link, const char *typed, enum newcomer newcomer,
                struct person_view *out)
{
    bool exact = starts_with(typed, USER_STREAM) && id_valid(slice_str(typed + 2));
    const char *id = exact ? typed + 2 : typed;
    *out = (struct person_view){.known = false};
    if (id_valid(slice_str(id))) {
        memcpy(out->id, id, strlen(id));
        int err = people_read(link, out, 1);
        if (err != 0) return cli_fail(EXIT_FAILED, "%s", err_text(err));
    }
    if (exact && !out->known && newcomer == NEWCOMER_NEVER)
        return cli_fail(EXIT_FAILED, "no user has the id %s", id);
    /* The ids of accounts and bots are random: nobody means anything else by one. */
    if (exact || (out->known && (out->joined_ms > 0 || id_is_bot(slice_str(id))))) return 0;
    struct page *page = mem_alloc(sizeof(*page));
    int rv =
        out->known ? find_rivals(link, page, out) : find_named(link, typed, newcomer, page, out);
    people_free(page->people, page->count);
    free(page);
    return rv;
}

int people_find(struct cli_link *link, const char *typed, bool new_too, struct person_view *out)
{
    return find(link, typed, new_too ? NEWCOMER_NOT_NAME : NEWCOMER_NEVER, out);
}

int people_find_to_restrict(struct cli_link *link, const char *typed, struct person_view *out)
{
    return find(link, typed, NEWCOMER_NOT_PREFIX, out);
}

int people_find_any(struct cli_link *link, const char *typed, struct person_view *out)
{
    return find(link, typed, NEWCOMER_OR_NAME, out);
}
