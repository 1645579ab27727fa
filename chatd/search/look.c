/* chatd/search/look.c -- see look.h.
 *
 * FTS5 tells candidates: which messages have all the words, or the beginnings that it has lists of.
 * Their texts tell the rest: phrases, longer beginnings, who wrote them, and where the place is.
 *
 * A word that few messages have is looked up once, for all chats. Of a common one that would read
 * everybody's messages; so the user's chats are looked through one by one, those with the latest
 * messages first, until none can have a later hit than those found. In both cases a page costs what
 * it answers, not what the index holds. Without words the messages themselves are gone through,
 * likewise.
 *
 * FTS5 is always read forwards. To start reading backwards, it walks each word's list from the end
 * of the whole index, which takes ten times as long and grows with the index. */
#include "chatd/search/look.h"

#include <stdlib.h>

#include "chatd/db/chat_codec.h"
#include "chatd/search/shelf.h"
#include "chatd/search/sql.h"
#include "log/base/bytes.h"

enum {
    FEW = 2000, /* The user's messages that words may have to be looked up once for all chats, */
    LIST_ROWS_MAX = 20000, /* and everybody's messages that a single word may have. */
    WINDOW = 1024,         /* A chat's latest records that are searched first. */
    PHRASE_TERMS = 16,     /* FTS5 gets this many terms of a phrase; more would narrow nothing. */
    BEST_OF = 1000,        /* The latest hits, which are compared for the best. */
    STEPS = 2000,          /* Of SQLite's machine, between two looks at the time: less than 1 ms. */
    LETTERS_LONG = 4,      /* FTS5 has lists of beginnings with so many letters, */
    LETTERS_SHORT = 2      /* and so many. */
};

enum statement { CHAT_GET, WORDS_ALL, WORDS_IN, MESSAGES_IN, MESSAGE_GET, MESSAGE_AT, STATEMENTS };
static const char *const TEXTS[STATEMENTS] = {
    [CHAT_GET] = "SELECT id, ts, shared, title, late, last FROM chat WHERE name=?",
    [WORDS_ALL] = "SELECT rowid FROM word WHERE word MATCH ? ORDER BY rowid",
    [WORDS_IN] =
        "SELECT rowid FROM word WHERE word MATCH ? AND rowid BETWEEN ? AND ? ORDER BY rowid",
    [MESSAGES_IN] = "SELECT id FROM message WHERE id BETWEEN ? AND ? ORDER BY id DESC",
    [MESSAGE_GET] = "SELECT ts, user, thread, has, text FROM message WHERE id=?",
    [MESSAGE_AT] = "SELECT id, ts FROM message WHERE id BETWEEN ? AND ? ORDER BY id DESC LIMIT 1",
};

struct looker {
    sqlite3 *db;
    sqlite3_stmt *statements[STATEMENTS];
    struct look *look; /* Under way. */
};

/* One of the user's. */
struct place {
    int64_t id, time_ms; /* Of its newest message. */
    seq_t late;          /* Only the messages after this one are certain to be in order of time. */
    seq_t first;         /* That the user may read. */
    seq_t last;          /* That the index has. */
    struct slice name;   /* In look->chats. */
    uint64_t met;        /* The in: conditions that it meets. */
};

/* A search under way. */
struct search {
    struct looker *looker;
    struct look *look;
    struct buf words;    /* For FTS5; empty: there are none. */
    struct sift *titles; /* For each of the query's names: what in: wants of a title. */
    struct place *places;
    unsigned places_count;
    int64_t times_ms[BEST_OF]; /* With best: the times of the latest hits, the latest first. */
    unsigned times_count;
    int err;
};

static int late(void *arg)
{
    const struct looker *looker = arg;
    return looker->look != NULL && looker->look->late;
}

void looker_close(struct looker *looker)
{
    for (unsigned i = 0; i < STATEMENTS; i++)
        (void)sqlite3_finalize(looker->statements[i]);
    sql_close(looker->db);
    free(looker);
}

int looker_open(const char *path, const struct index_key *key, struct looker **out)
{
    struct looker *looker = mem_zero(sizeof(*looker));
    int err = sql_open(path, key, false, &looker->db);
    for (unsigned i = 0; i < STATEMENTS && err == 0; i++) {
        looker->statements[i] = sql_prepare(looker->db, TEXTS[i]);
        if (looker->statements[i] == NULL) err = ERR_CORRUPT;
    }
    if (err != 0) {
        looker_close(looker);
        return err;
    }
    sqlite3_progress_handler(looker->db, STEPS, late, looker);
    *out = looker;
    return 0;
}

/* ---- what is asked of FTS5 ---- */

static void word_put(struct buf *out, struct slice text, bool begins)
{
    if (out->data[out->len - 1] != '(') buf_str(out, " AND ");
    buf_u8(out, '"'); /* Terms have no quotes. */
    buf_put(out, text.data, text.len);
    buf_u8(out, '"');
    if (begins) buf_u8(out, '*');
}

/* The longest beginning of a word that there is a list of; len 0: the word is shorter. */
static struct slice beginning(const struct term *term)
{
    size_t letters = 0, found = 0;
    for (size_t at = 1; at <= term->len; at++) {
        if (at < term->len && ((uint8_t)term->text[at] & 0xC0) == 0x80) continue;
        letters++;
        if (letters == LETTERS_SHORT || letters == LETTERS_LONG) found = at;
    }
    return (struct slice){term->text, found};
}

static void phrase_put(const struct sift *sift, const struct sift_phrase *phrase, struct buf *out)
{
    for (unsigned i = 0; i < phrase->count && i < PHRASE_TERMS; i++) {
        const struct term *term = &sift->terms[phrase->first + i];
        const struct term *next = i + 1U < phrase->count ? term + 1 : NULL;
        struct slice text = {term->text, term->len};
        char pair[2 * TERM_BYTES_MAX];
        if (term->single && next != NULL && next->single) {
            memcpy(pair, term->text, term->len);
            memcpy(pair + term->len, next->text, next->len);
            word_put(out, (struct slice){pair, (size_t)term->len + next->len}, false);
            if (i + 2U == phrase->count) i++; /* The last one is in it. */
        } else if (next == NULL && phrase->begins) {
            struct slice begin = beginning(term);
            if (begin.len > 0) word_put(out, begin, true);
        } else {
            word_put(out, text, false);
        }
    }
}

/* Append a clause, if FTS5 can list its candidates. It cannot if one of the alternatives is a
 * filter, is negated, or is the beginning of a word with only one letter. */
static void clause_put(const struct sift *sift, uint64_t clause, struct buf *out)
{
    size_t before = out->len;
    if ((clause & ~sift_wanted(sift)) != 0) return;
    buf_str(out, before > 0 ? " AND ((" : "((");
    for (; clause != 0; clause &= clause - 1) {
        size_t empty = out->len;
        phrase_put(sift, &sift->conditions[__builtin_ctzll(clause)].phrase, out);
        if (out->len == empty) {
            out->len = before;
            return;
        }
        buf_str(out, (clause & (clause - 1)) != 0 ? ") OR (" : "))");
    }
}

/* ---- hits ---- */

static int place_order(const struct look_place *a, const struct look_place *b)
{
    if (a->time_ms != b->time_ms) return a->time_ms > b->time_ms ? -1 : 1;
    int order =
        slice_compare((struct slice){a->chat, a->chat_len}, (struct slice){b->chat, b->chat_len});
    if (order != 0) return order;
    return a->seq == b->seq ? 0 : a->seq > b->seq ? -1 : 1;
}

static bool hit_before(const struct look *look, const struct look_hit *a, const struct look_hit *b)
{
    if (look->best && a->score != b->score) return a->score > b->score;
    return place_order(&a->place, &b->place) < 0;
}

/* Put hit among the others, and drop what is one too many. It is taken. */
static void hit_add(struct look *look, struct look_hit *hit)
{
    unsigned at = look->hits_count, room = look->limit + 1;
    while (at > 0 && hit_before(look, hit, &look->hits[at - 1]))
        at--;
    if (at == room) {
        buf_free(&hit->excerpt);
        return;
    }
    if (look->hits_count == room) buf_free(&look->hits[--look->hits_count].excerpt);
    memmove(&look->hits[at + 1], &look->hits[at], (look->hits_count - at) * sizeof(*hit));
    look->hits[at] = *hit;
    look->hits_count++;
}

/* Note the time of a hit that is not too old. */
static void time_add(struct search *search, int64_t time_ms)
{
    if (search->times_count < BEST_OF) search->times_count++;
    unsigned at = search->times_count - 1;
    for (; at > 0 && search->times_ms[at - 1] < time_ms; at--)
        search->times_ms[at] = search->times_ms[at - 1];
    search->times_ms[at] = time_ms;
}

/* Whether a hit of this time cannot be among the first ones any more. */
static bool too_old(const struct search *search, int64_t time_ms)
{
    const struct look *look = search->look;
    if (time_ms < look->sift.from_ms) return true;
    if (look->best)
        return search->times_count == BEST_OF && time_ms <= search->times_ms[BEST_OF - 1];
    return look->hits_count == look->limit + 1 && time_ms < look->hits[look->limit].place.time_ms;
}

/* The from: and in: conditions whose names stand for this user. */
static uint64_t names_of(const struct look *look, struct slice user)
{
    uint64_t met = 0;
    for (const struct look_user *one = look->users; one < look->users + look->users_count; one++)
        if (slice_equal(user, (struct slice){one->user, one->len}))
            met |= 1ULL << look->sift.names[one->name].condition;
    return met;
}

/* The text is read last, and only if the other conditions leave it a chance. */
static bool message_matches(const struct look *look, uint64_t met, struct slice user,
                            struct slice text, struct sift_found *found)
{
    const struct sift *sift = &look->sift;
    if (look->by_len > 0 && !slice_equal(user, (struct slice){look->by, look->by_len}))
        return false;
    met |= names_of(look, user) & sift->of_kind[SIFT_FROM];
    return sift_allows(sift, ~sift->of_kind[SIFT_PHRASE], met) &&
           sift_allows(sift, UINT64_MAX, met | sift_text(sift, text, found));
}

/* More places, in a shorter text: those are about it. */
static unsigned score_of(const struct sift_found *found, size_t bytes)
{
    unsigned times = found->times < 20 ? found->times : 20;
    return times * 1000 / (unsigned)(10 + (bytes < 4000 ? bytes : 4000) / 40);
}

/* Look at a candidate. False: those before it in its chat are too old. */
static bool message_look(struct search *search, const struct place *place, int64_t id)
{
    struct look *look = search->look;
    sqlite3_stmt *get = search->looker->statements[MESSAGE_GET];
    struct sift_found found;
    bool goes_on = true;
    (void)sqlite3_bind_int64(get, 1, id);
    /* Long texts take more time than SQLite's own checks would notice. */
    int rc = look->late ? SQLITE_INTERRUPT : sqlite3_step(get);
    if (rc != SQLITE_ROW) { /* Gone this moment, or nothing is left of the time. */
        (void)sqlite3_reset(get);
        search->err = sql_err(rc);
        return search->err == 0;
    }
    struct look_hit hit = {.thread = (seq_t)sqlite3_column_int64(get, 2),
                           .place = {.time_ms = sqlite3_column_int64(get, 0),
                                     .seq = (seq_t)id & ((1ULL << SHELF_SEQ_BITS) - 1),
                                     .chat_len = (uint8_t)place->name.len}};
    struct slice user = sql_text(get, 1), text = sql_text(get, 4);
    memcpy(hit.place.chat, place->name.data, place->name.len);
    hit.user_len = (uint8_t)(user.len < sizeof(hit.user) ? user.len : sizeof(hit.user));
    memcpy(hit.user, user.data, hit.user_len);
    unsigned has = (unsigned)sqlite3_column_int(get, 3);
    uint64_t met = place->met | sift_properties(&look->sift, has, hit.place.time_ms);
    if (too_old(search, hit.place.time_ms))
        goes_on = hit.place.seq <= place->late;
    else if (hit.place.time_ms < look->sift.to_ms && (has & look->sift.has) == look->sift.has &&
             (look->after.time_ms == 0 || place_order(&look->after, &hit.place) < 0) &&
             message_matches(look, met, user, text, &found)) {
        hit.score = score_of(&found, text.len);
        sift_excerpt(text, &found, &hit.excerpt);
        hit_add(look, &hit);
        if (look->best) time_add(search, hit.place.time_ms);
    }
    (void)sqlite3_reset(get);
    return goes_on;
}

/* ---- chats ---- */

static void titles_parse(struct search *search)
{
    const struct sift *sift = &search->look->sift;
    if (sift->of_kind[SIFT_IN] == 0) return;
    search->titles = mem_alloc(sift->names_count * sizeof(*search->titles));
    for (unsigned i = 0; i < sift->names_count; i++)
        if (sift_parse_title(&sift->names[i], &search->titles[i]) != 0)
            search->titles[i].of_kind[SIFT_PHRASE] = 0; /* It matches no title. */
}

/* The in: conditions that name this chat by its id, its title or one of its two users. */
static uint64_t chat_conditions(const struct search *search, struct slice name, struct slice title)
{
    const struct sift *sift = &search->look->sift;
    struct slice a, b;
    if (sift->of_kind[SIFT_IN] == 0) return 0;
    bool direct = chat_parse(name, &a, &b) == CHAT_DIRECT;
    uint64_t met = direct ? names_of(search->look, a) | names_of(search->look, b) : 0;
    for (unsigned i = 0; i < sift->names_count; i++) {
        const struct sift_name *one = &sift->names[i];
        const struct sift *wanted = &search->titles[i];
        struct sift_found found;
        if (slice_equal(name, (struct slice){one->text, one->len}) ||
            (!direct && sift_has_words(wanted) &&
             sift_allows(wanted, UINT64_MAX, sift_text(wanted, title, &found))))
            met |= 1ULL << one->condition;
    }
    return met & sift->of_kind[SIFT_IN];
}

static bool chat_wanted(const struct look *look, struct slice name, uint64_t met)
{
    return (look->only_len == 0 || slice_equal(name, (struct slice){look->only, look->only_len})) &&
           sift_allows(&look->sift, look->sift.of_kind[SIFT_IN], met);
}

static int by_time(const void *a, const void *b)
{
    const struct place *one = a, *other = b;
    return (one->time_ms < other->time_ms) - (one->time_ms > other->time_ms);
}

static int by_id(const void *a, const void *b)
{
    const struct place *one = a, *other = b;
    return (one->id > other->id) - (one->id < other->id);
}

/* Which chats of the list are to be looked through. */
static int places_find(struct search *search)
{
    struct look *look = search->look;
    struct reader r = reader_of(buf_bytes(&look->chats));
    sqlite3_stmt *get = search->looker->statements[CHAT_GET];
    unsigned room = 0;
    while (reader_left(&r) > 0) {
        struct item_view item;
        struct listing listing;
        struct slice name;
        item_decode(&r, &item);
        if (r.failed) return ERR_CORRUPT;
        if (!key_strip(item.key, USER_CHAT, &name) || listing_decode(item.value, &listing) != 0 ||
            !listing.member || name.len > CHAT_BYTES_MAX)
            continue;
        sql_bind(get, 1, name);
        int rc = sqlite3_step(get);
        uint64_t met = rc == SQLITE_ROW ? chat_conditions(search, name, sql_text(get, 3)) : 0;
        if (rc == SQLITE_ROW && chat_wanted(look, name, met)) {
            if (search->places_count == room) {
                room = room == 0 ? 64 : 2 * room;
                search->places = mem_resize(search->places, room * sizeof(search->places[0]));
            }
            bool all =
                sqlite3_column_int(get, 2) != 0 || chat_parse(name, NULL, NULL) != CHAT_GROUP;
            search->places[search->places_count++] =
                (struct place){.id = sqlite3_column_int64(get, 0),
                               .time_ms = sqlite3_column_int64(get, 1),
                               .late = (seq_t)sqlite3_column_int64(get, 4),
                               .first = all ? 0 : listing.seq,
                               .last = (seq_t)sqlite3_column_int64(get, 5),
                               .name = name,
                               .met = met};
        }
        (void)sqlite3_reset(get);
        if (sql_err(rc) != 0) return sql_err(rc);
    }
    return 0;
}

/* The last message of a chat that is not newer than time_ms: its row's number. Messages lie in the
 * order of time. */
static int64_t last_until(struct search *search, int64_t low, int64_t high, int64_t time_ms)
{
    sqlite3_stmt *at = search->looker->statements[MESSAGE_AT];
    while (low < high) {
        int64_t middle = low + (high - low + 1) / 2;
        (void)sqlite3_bind_int64(at, 1, low);
        (void)sqlite3_bind_int64(at, 2, middle);
        bool there = sqlite3_step(at) == SQLITE_ROW;
        int64_t id = there ? sqlite3_column_int64(at, 0) : low;
        bool newer = there && sqlite3_column_int64(at, 1) > time_ms;
        (void)sqlite3_reset(at);
        if (newer)
            high = id > low ? id - 1 : low;
        else
            low = middle;
    }
    return high;
}

/* Look at the messages from row high down to row low. */
static void messages_look(struct search *search, const struct place *place, int64_t low,
                          int64_t high)
{
    sqlite3_stmt *next = search->looker->statements[MESSAGES_IN];
    int rc;
    (void)sqlite3_bind_int64(next, 1, low);
    (void)sqlite3_bind_int64(next, 2, high);
    while ((rc = sqlite3_step(next)) == SQLITE_ROW)
        if (!message_look(search, place, sqlite3_column_int64(next, 0))) break;
    (void)sqlite3_reset(next);
    if (rc != SQLITE_ROW && search->err == 0) search->err = sql_err(rc);
}

/* Count the rows from low to high that have the words. Row i goes into ring[i % FEW]. */
static uint64_t candidates_read(struct search *search, int64_t low, int64_t high, int64_t ring[FEW])
{
    sqlite3_stmt *next = search->looker->statements[WORDS_IN];
    uint64_t count = 0;
    int rc;
    sql_bind(next, 1, buf_bytes(&search->words));
    (void)sqlite3_bind_int64(next, 2, low);
    (void)sqlite3_bind_int64(next, 3, high);
    while ((rc = sqlite3_step(next)) == SQLITE_ROW)
        ring[count++ % FEW] = sqlite3_column_int64(next, 0);
    (void)sqlite3_reset(next);
    search->err = sql_err(rc);
    return count;
}

/* Like messages_look, for those that have the words. It goes back in windows, which widen until
 * they fill the ring. */
static void candidates_look(struct search *search, const struct place *place, int64_t low,
                            int64_t high)
{
    int64_t ring[FEW];
    for (int64_t width = WINDOW; high >= low;) {
        int64_t from = high - low < width ? low : high - width + 1;
        uint64_t count = candidates_read(search, from, high, ring);
        uint64_t lost = count > FEW ? count - FEW : 0;
        if (search->err != 0) return;
        for (uint64_t i = count; i > lost; i--)
            if (!message_look(search, place, ring[(i - 1) % FEW])) return;
        if (lost > 0) from = ring[lost % FEW];
        width = lost > 0 ? high - from + 1 : 4 * width;
        high = from - 1;
    }
}

static void place_look(struct search *search, const struct place *place)
{
    const struct look *look = search->look;
    int64_t low = place->id << SHELF_SEQ_BITS, high = low | (int64_t)place->last;
    int64_t until_ms = look->sift.to_ms;
    if (look->after.time_ms != 0 && look->after.time_ms < until_ms) until_ms = look->after.time_ms;
    int64_t ordered = low | (int64_t)(place->late > place->first ? place->late : place->first);
    low |= (int64_t)place->first;
    if (place->time_ms > until_ms) high = last_until(search, ordered, high, until_ms);
    if (search->words.len > 0)
        candidates_look(search, place, low, high);
    else
        messages_look(search, place, low, high);
}

/* ---- the search ---- */

/* The user's chat that has this row, or NULL. The places are sorted by id. */
static const struct place *place_of(const struct search *search, int64_t id)
{
    struct place wanted = {.id = id >> SHELF_SEQ_BITS};
    const struct place *place =
        bsearch(&wanted, search->places, search->places_count, sizeof(wanted), by_id);
    seq_t seq = (seq_t)id & ((1ULL << SHELF_SEQ_BITS) - 1);
    return place != NULL && seq >= place->first ? place : NULL;
}

/* Search all chats at once. Returns false, and has found nothing, if too many messages have the
 * words. A row costs far more when FTS5 has to intersect lists for it. */
static bool few_look(struct search *search)
{
    sqlite3_stmt *next = search->looker->statements[WORDS_ALL];
    bool intersects = strstr((const char *)search->words.data, " AND ") != NULL;
    unsigned count = 0, rows_left = intersects ? FEW : LIST_ROWS_MAX;
    int64_t ids[FEW];
    int rc;
    qsort(search->places, search->places_count, sizeof(search->places[0]), by_id);
    sql_bind(next, 1, buf_bytes(&search->words));
    while ((rc = sqlite3_step(next)) == SQLITE_ROW && count < FEW && rows_left-- > 0) {
        ids[count] = sqlite3_column_int64(next, 0);
        count += place_of(search, ids[count]) != NULL;
    }
    (void)sqlite3_reset(next);
    if (rc == SQLITE_ROW) return false;
    search->err = sql_err(rc);
    while (search->err == 0 && count-- > 0)
        (void)message_look(search, place_of(search, ids[count]), ids[count]);
    return true;
}

static void search_run(struct search *search)
{
    const struct sift *sift = &search->look->sift;
    for (unsigned i = 0; i < sift->clauses_count; i++)
        clause_put(sift, sift->clauses[i], &search->words);
    buf_u8(&search->words, 0);
    search->words.len--;
    titles_parse(search);
    search->err = places_find(search);
    if (search->err != 0) return;
    if (search->words.len > 0 && search->places_count > 1 && few_look(search)) return;
    if (search->places_count > 0)
        qsort(search->places, search->places_count, sizeof(search->places[0]), by_time);
    for (unsigned i = 0; i < search->places_count && search->err == 0; i++) {
        if (too_old(search, search->places[i].time_ms)) break;
        place_look(search, &search->places[i]);
    }
}

int look_run(struct looker *looker, struct look *look)
{
    struct search search = {.looker = looker, .look = look};
    looker->look = look;
    search_run(&search);
    looker->look = NULL;
    look->whole = search.err == 0;
    look->more = look->hits_count > look->limit;
    if (look->more) buf_free(&look->hits[--look->hits_count].excerpt);
    buf_free(&search.words);
    free(search.titles);
    free(search.places);
    return search.err == ERR_TIMEOUT ? 0 : search.err;
}

void look_free(struct look *look)
{
    for (unsigned i = 0; i < look->hits_count; i++)
        buf_free(&look->hits[i].excerpt);
    look->hits_count = 0;
    buf_free(&look->chats);
}
