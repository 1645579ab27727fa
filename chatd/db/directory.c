/* chatd/db/directory.c -- see directory.h. Calls the log client.
 *
 * An update makes four reads: the version of the group or user, its settings, its title, and its
 * directory entry. It then replaces the entry with a compare-and-set. The settings or title may
 * change after the version is read. That is harmless, because the change triggers another update,
 * which overwrites the entry. A user's only setting is whether they are deactivated. A user who is
 * known only from a token has no profile, and so has version 0 and no name. */
#include "chatd/db/directory.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/db/rows.h"
#include "chatd/proto/normalize.h"
#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"
#include "raft/client/client.h"

enum {
    ATTEMPTS_MAX = 10,            /* An attempt fails only because of a concurrent write. */
    KEYS_MAX = 2 * WORDS_MAX + 4, /* The most index keys for one group or user. */
    LISTS_SHIFT = 4,
};

/* Which index keys an entry has. ENTRY_UNLISTED has none. ENTRY_BASIC has keys for the title's
 * basic words, and ENTRY_NORMALIZED adds keys for its normalized words. The values are stored on
 * disk, so never change them. */
enum entry_form { ENTRY_UNLISTED, ENTRY_BASIC, ENTRY_NORMALIZED };

/* The directory entry of a group or user, decoded from the attribute "c/<subject>". The slices are
 * borrowed. */
struct entry {
    enum entry_form form;
    uint64_t version;
    struct slice normalized; /* The normalized words; set only if `form` is ENTRY_NORMALIZED. */
    struct slice title;
    unsigned lists; /* A set of enum directory_list bits. */
};

/* The reads of an update, in order. */
enum step { STEP_VERSION, STEP_SETTINGS, STEP_TITLE, STEP_ENTRY, STEPS };

/* A directory's stream, and the source attributes that its entries are built from. */
struct source {
    const char *directory, *version, *title;
    const char *settings;
};
static const struct source GROUPS = {.directory = DIRECTORY_GROUPS,
                                     .version = CHAT_KIND,
                                     .title = CHAT_TITLE,
                                     .settings = CHAT_SETTINGS};
static const struct source PEOPLE = {.directory = DIRECTORY_PEOPLE,
                                     .version = USER_PROFILE_VERSION,
                                     .title = USER_NAME,
                                     .settings = USER_OFF};

static const struct slice NAMELESS = {"", 0}; /* The title of a user without a name. */

struct update {
    struct client *client;
    const struct source *source;
    void (*done)(void *arg, int err);
    void *arg;
    struct client_query query;
    struct client_txn txn;
    char subject[CHAT_BYTES_MAX];
    uint8_t subject_len;
    enum step step;
    unsigned attempts_count;
    uint64_t version; /* The version of the title and settings. */
    char *title;      /* NULL if there is no title. */
    bool open, preview;
    bool off;        /* The subject is a deactivated user. */
    unsigned role;   /* DIRECTORY_ADMINS, DIRECTORY_GUESTS or 0. */
    bool first;      /* The directory is empty, so this update writes its first entry. */
    uint64_t *stale; /* These two fields are the arguments of directory_verify. */
    bool repair;
};

/* The index keys of one group or user. */
struct keys {
    unsigned count;
    size_t len[KEYS_MAX];
    char bytes[KEYS_MAX][DIRECTORY_KEY_BYTES + 1];
};

static struct slice update_subject(const struct update *update)
{
    return (struct slice){update->subject, update->subject_len};
}

static void update_end(struct update *update, int err)
{
    void (*done)(void *, int) = update->done;
    void *arg = update->arg;
    buf_free(&update->query.query.rows);
    free(update->title);
    free(update);
    done(arg, err);
}

/* ---- keys ---- */

static bool is_user(struct slice subject)
{
    return subject.len > 2 && memcmp(subject.data, USER_STREAM, 2) == 0;
}

struct slice directory_prefix(char out[DIRECTORY_KEY_BYTES], struct slice part)
{
    CHECK(part.len <= WORD_BYTES_MAX);
    return key_join(out, DIRECTORY_KEY_BYTES, DIRECTORY_WORD, part.len > 0 ? part : slice_str(" "));
}

struct slice directory_list_prefix(char out[DIRECTORY_KEY_BYTES], enum directory_list list)
{
    return (struct slice){
        out, (size_t)snprintf(out, DIRECTORY_KEY_BYTES, DIRECTORY_LIST "%u ", (unsigned)list)};
}

/* Try the basic words before the normalized words, because older versions indexed only the basic
 * words. */
bool directory_first_word(struct slice title, struct slice part, struct slice word)
{
    struct words words;
    unsigned first = 0;
    words_of(title, &words);
    if (!words_find_prefix(&words, part, &first)) {
        words_free(&words);
        words_indexed(title, &words);
    }
    bool is_first = words_find_prefix(&words, part, &first) && slice_equal(words.at[first], word);
    words_free(&words);
    return is_first;
}

/* Truncate a title's words to the length that keys store. */
static struct slice sort_key(struct slice words)
{
    if (words.len > DIRECTORY_SORT_BYTES) words.len = DIRECTORY_SORT_BYTES;
    return (struct slice){words.data, utf8_valid_bytes(words)};
}

static struct slice name_prefix(char out[DIRECTORY_KEY_BYTES], struct slice words, bool whole)
{
    struct slice sort = sort_key(words);
    int len = snprintf(out, DIRECTORY_KEY_BYTES, DIRECTORY_WORD " %.*s%s", (int)sort.len,
                       (const char *)sort.data, whole ? " " USER_STREAM : "");
    return (struct slice){out, (size_t)len};
}

struct slice directory_title_prefix(char out[DIRECTORY_KEY_BYTES], struct slice title)
{
    struct words words;
    words_of(title, &words);
    struct slice sort = sort_key(buf_bytes(&words.text));
    int len = snprintf(out, DIRECTORY_KEY_BYTES, DIRECTORY_WORD " %.*s " GROUP_STREAM,
                       (int)sort.len, (const char *)sort.data);
    words_free(&words);
    return (struct slice){out, (size_t)len};
}

/* Build the index word that holds the hash of a normalized title. The word starts with a
 * private-use character, so no normalized query can match it. */
static struct slice hash_word(char out[WORD_BYTES_MAX], struct slice normalized)
{
    int len =
        snprintf(out, WORD_BYTES_MAX, "\ue000%016llx", (unsigned long long)hash64(normalized));
    return (struct slice){out, (size_t)len};
}

struct slice directory_variant_prefix(char out[DIRECTORY_KEY_BYTES], struct slice normalized)
{
    char word[WORD_BYTES_MAX];
    return directory_prefix(out, hash_word(word, normalized));
}

void directory_name_prefixes(struct slice name, bool whole, struct directory_prefixes *out)
{
    struct words basic, normalized;
    words_of(name, &basic);
    words_normalized(name, &normalized);
    struct slice typed = buf_bytes(&basic.text), common = buf_bytes(&normalized.text);
    out->count = 0;
    if (typed.len > 0) out->at[out->count++] = name_prefix(out->bytes[0], typed, whole);
    if (common.len > 0 && !slice_equal(common, typed))
        out->at[out->count++] = name_prefix(out->bytes[1], common, whole);
    if (common.len > 0) out->at[out->count++] = directory_variant_prefix(out->bytes[2], common);
    words_free(&normalized);
    words_free(&basic);
}

int directory_decode(const struct item_view *item, struct directory_entry *out)
{
    const char *key = item->key.data, *end = key + item->key.len;
    if (item->key.len > 2 && memcmp(key, DIRECTORY_NAMELESS, 2) == 0) {
        *out = (struct directory_entry){.subject = {key + 2, item->key.len - 2}};
        return is_user(out->subject) ? 0 : ERR_CORRUPT;
    }
    const char *word_end = item->key.len > 2 ? memchr(key + 2, ' ', item->key.len - 2) : NULL;
    const char *subject = end;
    if (word_end == NULL) return ERR_CORRUPT;
    while (subject > word_end && subject[-1] != ' ')
        subject--;
    *out = (struct directory_entry){.word = {key + 2, (size_t)(word_end - key) - 2},
                                    .subject = {subject, (size_t)(end - subject)},
                                    .title = item->value};
    bool good = is_user(out->subject) || chat_parse(out->subject, NULL, NULL) == CHAT_GROUP;
    return good ? 0 : ERR_CORRUPT;
}

static bool keys_have(const struct keys *keys, struct slice key)
{
    for (unsigned i = 0; i < keys->count; i++)
        if (slice_equal(key, (struct slice){keys->bytes[i], keys->len[i]})) return true;
    return false;
}

static void keys_add(struct keys *keys, struct slice word, struct slice sort, struct slice subject)
{
    char *key = keys->bytes[keys->count];
    int len = snprintf(key, sizeof(keys->bytes[0]), DIRECTORY_WORD "%.*s %.*s %.*s", (int)word.len,
                       (const char *)word.data, (int)sort.len, (const char *)sort.data,
                       (int)subject.len, (const char *)subject.data);
    CHECK(len <= DIRECTORY_KEY_BYTES);
    /* Skip duplicates: a title may contain a word twice. */
    if (!keys_have(keys, (struct slice){key, (size_t)len})) keys->len[keys->count++] = (size_t)len;
}

static void keys_add_lists(struct keys *keys, struct entry entry, struct slice subject)
{
    struct words words;
    words_of(entry.title, &words);
    struct slice sort = sort_key(buf_bytes(&words.text));
    for (unsigned list = DIRECTORY_ADMINS; list <= DIRECTORY_DEACTIVATED; list *= 2) {
        if (!(entry.lists & list)) continue;
        char *key = keys->bytes[keys->count];
        size_t len = directory_list_prefix(key, list).len;
        len += (size_t)snprintf(key + len, sizeof(keys->bytes[0]) - len, "%.*s %.*s", (int)sort.len,
                                sort.len > 0 ? (const char *)sort.data : "", (int)subject.len,
                                (const char *)subject.data);
        keys->len[keys->count++] = len;
    }
    words_free(&words);
}

static void keys_make(struct keys *keys, struct entry entry, struct slice subject)
{
    struct slice title = entry.title;
    struct words words, normalized;
    if (entry.form == ENTRY_UNLISTED) return;
    if (title.len == 0 && is_user(subject)) {
        keys->len[0] = KEY_IN(keys->bytes[0], DIRECTORY_NAMELESS, subject).len;
        keys->count = 1;
        return;
    }
    words_of(title, &words);
    struct slice sort = sort_key(buf_bytes(&words.text));
    keys->count = 0;
    keys_add(keys, (struct slice){"", 0}, sort, subject);
    for (unsigned i = 0; i < words.count; i++)
        keys_add(keys, words.at[i], sort, subject);
    words_of(entry.normalized, &normalized);
    for (unsigned i = 0; i < normalized.count; i++)
        keys_add(keys, normalized.at[i], sort, subject);
    words_free(&normalized);
    words_free(&words);
}

/* ---- entries ---- */

static struct entry entry_decode(struct slice value)
{
    struct reader r = reader_of(value);
    unsigned first = read_u8(&r);
    struct entry entry = {.form = first & ((1U << LISTS_SHIFT) - 1), .lists = first >> LISTS_SHIFT};
    entry.version = read_varint(&r);
    if (entry.form == ENTRY_NORMALIZED) entry.normalized = read_slice(&r, VALUE_BYTES_MAX);
    entry.title = read_bytes(&r, reader_left(&r));
    return entry;
}

static void entry_encode(struct entry entry, struct buf *out)
{
    buf_u8(out, (uint8_t)(entry.form | entry.lists << LISTS_SHIFT));
    buf_varint(out, entry.version);
    if (entry.form == ENTRY_NORMALIZED) buf_slice(out, entry.normalized);
    buf_put(out, entry.title.data, entry.title.len);
}

/* Normalize a title or name. Punctuation is kept in group titles, so that C++ and C# differ, but is
 * ignored in user names. */
static void normalize_title(struct slice subject, struct slice title, struct buf *out)
{
    struct words words;
    if (!is_user(subject)) {
        normalize_phrase(title, out, NULL);
        return;
    }
    words_normalized(title, &words);
    buf_append(out, buf_bytes(&words.text));
    words_free(&words);
}

/* If normalization changes the title's words, add a word that holds the hash of the normalized
 * title. Put that word first, because only the first WORDS_MAX words are indexed. */
static void add_hash_word(struct slice subject, struct slice title, struct words *words)
{
    char own[DIRECTORY_KEY_BYTES], common[DIRECTORY_KEY_BYTES], word[WORD_BYTES_MAX];
    struct buf normalized = {0}, all = {0};
    normalize_title(subject, title, &normalized);
    if (!slice_equal(directory_title_prefix(own, title),
                     directory_title_prefix(common, buf_bytes(&normalized)))) {
        buf_append(&all, hash_word(word, buf_bytes(&normalized)));
        buf_u8(&all, ' ');
        buf_append(&all, buf_bytes(&words->text));
        words_free(words);
        words_of(buf_bytes(&all), words);
    }
    buf_free(&all);
    buf_free(&normalized);
}

/* Set *out to the title's normalized words, or to no words if they equal its basic words. */
static void extra_words(struct slice subject, struct slice title, struct words *out)
{
    struct words basic;
    words_of(title, &basic);
    words_indexed(title, out);
    add_hash_word(subject, title, out);
    if (slice_equal(buf_bytes(&basic.text), buf_bytes(&out->text))) words_free(out);
    words_free(&basic);
}

unsigned directory_lists_of(struct slice value, bool *named)
{
    struct entry entry = entry_decode(value);
    *named = entry.title.len > 0;
    return entry.lists;
}

bool directory_outdated(struct slice subject, struct slice value)
{
    struct entry entry = entry_decode(value);
    struct words extra;
    extra_words(subject, entry.title, &extra);
    bool outdated = !slice_equal(buf_bytes(&extra.text), entry.normalized);
    words_free(&extra);
    return outdated;
}

/* ---- writing ---- */

static void update_read(struct update *update, enum step step);

static void update_again(struct update *update)
{
    update->role = 0;
    if (++update->attempts_count < ATTEMPTS_MAX)
        update_read(update, STEP_VERSION);
    else
        update_end(update, ERR_BUSY);
}

static void txn_done(struct client_txn *txn, int err, const struct outcome *outcome,
                     uint32_t after_ms)
{
    struct update *update = CONTAINER_OF(txn, struct update, txn);
    (void)after_ms;
    if (err == ERR_UNKNOWN || (err == 0 && outcome->status == ERR_REJECTED))
        update_again(update);
    else
        update_end(update, err != 0 ? err : outcome->status);
}

static bool has_lists(const struct update *update)
{
    return update->source == &PEOPLE;
}

static unsigned update_lists(const struct update *update)
{
    struct slice subject = update_subject(update), user;
    if (!has_lists(update) || !key_strip(subject, USER_STREAM, &user) || id_is_bot(user)) return 0;
    return update->role | (update->off ? DIRECTORY_DEACTIVATED : 0U);
}

/* Replace the entry `old` and its keys. `version` is the old attribute's version, or 0 if
 * absent. */
static void update_write(struct update *update, struct entry old, uint64_t version)
{
    struct keys now = {.count = 0}, before = {.count = 0};
    struct txn_set sets[2 * KEYS_MAX + 2];
    struct buf value = {0};
    char name[CHAT_KEY_BYTES], preview[CHAT_KEY_BYTES];
    unsigned count = 0;
    struct slice title = slice_str(update->open ? update->title : "");
    struct words extra = {.count = 0};
    extra_words(update_subject(update), title, &extra);
    struct entry entry = {update->open ? ENTRY_BASIC : ENTRY_UNLISTED, update->version,
                          buf_bytes(&extra.text), title, update_lists(update)};
    if (extra.count > 0) entry.form = ENTRY_NORMALIZED;
    keys_make(&now, entry, update_subject(update));
    unsigned words_count = now.count;
    keys_add_lists(&now, entry, update_subject(update));
    keys_make(&before, old, update_subject(update));
    keys_add_lists(&before, old, update_subject(update));
    for (unsigned i = 0; i < before.count; i++) {
        struct slice stale = {before.bytes[i], before.len[i]};
        if (!keys_have(&now, stale))
            sets[count++] = (struct txn_set){.key = stale, .flags = TXN_SET_DROP};
    }
    for (unsigned i = 0; i < now.count; i++)
        sets[count++] =
            (struct txn_set){.key = {now.bytes[i], now.len[i]},
                             .value = update->off && i < words_count ? NAMELESS : title};
    if (update->first && has_lists(update))
        sets[count++] = (struct txn_set){.key = slice_str(DIRECTORY_LISTS_COMPLETE)};
    if (update->source == &GROUPS && (update->preview || old.form != ENTRY_UNLISTED))
        sets[count++] =
            (struct txn_set){.key = KEY_IN(preview, DIRECTORY_PREVIEW, update_subject(update)),
                             .flags = update->preview ? 0 : TXN_SET_DROP};
    entry_encode(entry, &value);
    words_free(&extra);
    struct slice key = KEY_IN(name, DIRECTORY_SUBJECT, update_subject(update));
    sets[count++] = (struct txn_set){.key = key, .value = buf_bytes(&value)};
    struct txn_check check = {.kind = TXN_IF_VERSION, .key = key, .number = version};
    struct txn txn = {.stream = slice_str(update->source->directory),
                      .checks = &check,
                      .checks_count = 1,
                      .sets = sets,
                      .sets_count = count};
    update->txn = (struct client_txn){.txn = &txn, .done = txn_done};
    client_txn(update->client, &update->txn);
    buf_free(&value);
}

/* ---- reading ---- */

/* Compare the contents, because most changes of a profile raise its version without affecting the
 * entry. Only the version shows whether a bot's removal has reached the entry. */
static void update_verify(struct update *update, const struct item_view *item)
{
    struct entry old = entry_decode(item->value);
    bool stale = !slice_is(old.title, update->open ? update->title : "") ||
                 old.lists != update_lists(update) || old.version > update->version ||
                 (update->off && update_lists(update) == 0 && old.version < update->version);
    *update->stale = stale ? item->version + 1 : 0;
    if (stale && update->repair)
        update_write(update, old, item->version);
    else
        update_end(update, 0);
}

static void update_compare(struct update *update, const struct item_view *item)
{
    struct entry old = entry_decode(item->value);
    /* Rewrite an entry that is unlisted but should be listed, even if its version is current. Older
     * versions of Parley wrote such entries for users without a name. */
    bool current = item->version != 0 && old.version >= update->version &&
                   (old.form != ENTRY_UNLISTED || !update->open);
    bool upgrade = old.version == update->version &&
                   (directory_outdated(update_subject(update), item->value) ||
                    old.lists != update_lists(update));
    if (current && !upgrade)
        update_end(update, 0);
    else
        update_write(update, old, item->version);
}

static void update_handle_item(struct update *update, const struct item_view *item)
{
    char *settings;
    switch (update->step) {
        case STEP_VERSION:
            update->version = item->version;
            if (item->version != 0) {
                update_read(update, STEP_SETTINGS);
            } else if (update->source == &GROUPS && update->stale != NULL) {
                update_read(update, STEP_ENTRY);
            } else if (update->source == &GROUPS) {
                update_end(update, 0); /* The subject is not a group. */
            } else {
                free(update->title);
                update->title = mem_string(NAMELESS);
                update->open = true;
                update_read(update, STEP_ENTRY);
            }
            return;
        case STEP_SETTINGS:
            update->off = update->source == &PEOPLE && item->version != 0;
            settings = item->version == 0 ? NULL : mem_string(item->value);
            update->open = update->source == &PEOPLE || chat_rules_of(settings).open;
            update->preview = update->source == &GROUPS && chat_rules_of(settings).preview;
            free(settings);
            if (!update->open && update->version == 1 && update->stale == NULL)
                /* A newly created private group has no entry to add or remove. */
                update_end(update, 0);
            else
                update_read(update, STEP_TITLE);
            return;
        case STEP_TITLE:
            free(update->title);
            update->title = item->version != 0          ? mem_string(item->value)
                            : update->source == &PEOPLE ? mem_string(NAMELESS)
                                                        : NULL;
            update->open &= update->title != NULL;
            update->preview &= update->open;
            update_read(update, STEP_ENTRY);
            return;
        default:
            (update->stale != NULL ? update_verify : update_compare)(update, item);
    }
}

static struct slice step_key(const struct update *update, enum step step, char out[CHAT_KEY_BYTES])
{
    const struct source *source = update->source;
    const char *const names[STEPS] = {[STEP_VERSION] = source->version,
                                      [STEP_SETTINGS] = source->settings,
                                      [STEP_TITLE] = source->title};
    return step == STEP_ENTRY
               ? key_join(out, CHAT_KEY_BYTES, DIRECTORY_SUBJECT, update_subject(update))
               : slice_str(names[step]);
}

static void query_done(struct client_query *query, int err)
{
    struct update *update = CONTAINER_OF(query, struct update, query);
    /* Take ownership of the rows, because the next read reuses `query`. */
    struct buf rows = query->query.rows;
    char name[CHAT_KEY_BYTES];
    struct item_view item = find_item(buf_bytes(&rows), step_key(update, update->step, name));
    query->query.rows = (struct buf){0};
    update->first = err == ERR_NO_STREAM;
    if (err == ERR_REJECTED) {
        update->role = query->query.failed == 0 ? DIRECTORY_ADMINS : DIRECTORY_GUESTS;
        update_read(update, STEP_VERSION);
    } else if (err != 0 && err != ERR_NO_STREAM) {
        update_end(update, err);
    } else {
        update_handle_item(update, &item);
    }
    buf_free(&rows);
}

/* Start the read for `step`. The first read also finds a user's role, which saves a separate read.
 * It carries two checks: the user is not an administrator, and not a guest. A failed check reveals
 * the role, and the read is then repeated without checks. */
static void update_read(struct update *update, enum step step)
{
    const struct txn_check regular[] = {{.kind = TXN_IF_ABSENT, .key = slice_str(USER_RANK)},
                                        {.kind = TXN_IF_ABSENT, .key = slice_str(USER_GUEST)}};
    bool assumes = step == STEP_VERSION && update->role == 0 && has_lists(update);
    char name[CHAT_KEY_BYTES];
    update->step = step;
    update->query = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = step == STEP_ENTRY ? slice_str(update->source->directory)
                                               : update_subject(update),
                  .prefix = step_key(update, step, name),
                  .checks = regular,
                  .checks_count = assumes ? ARRAY_COUNT(regular) : 0,
                  .limit_count = 1},
        .done = query_done};
    client_query(update->client, &update->query);
}

static struct update *update_create(struct client *client, struct slice subject,
                                    void (*done)(void *arg, int err), void *arg)
{
    struct update *update = mem_zero(sizeof(*update));
    update->client = client;
    update->done = done;
    update->arg = arg;
    update->source = is_user(subject) ? &PEOPLE : &GROUPS;
    memcpy(update->subject, subject.data, subject.len);
    update->subject_len = (uint8_t)subject.len;
    return update;
}

void directory_update(struct client *client, struct slice subject, void (*done)(void *arg, int err),
                      void *arg)
{
    update_read(update_create(client, subject, done, arg), STEP_VERSION);
}

int directory_verify(struct task *task, struct slice subject, bool repair, uint64_t *stale)
{
    struct update *update = update_create(task->client, subject, task_wake, task);
    update->stale = stale;
    update->repair = repair;
    update_read(update, STEP_VERSION);
    return task_wait(task);
}

static int finish_entry(struct task *task, const struct intent *intent)
{
    if (task->scheduler->stopped) return ERR_CANCELED;
    directory_update(task->client, intent->stream, task_wake, task);
    return task_wait(task);
}

const struct intent_kind DIRECTORY_INTENT = {"directory", finish_entry, .may_lag = true};
