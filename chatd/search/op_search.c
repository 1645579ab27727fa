/* chatd/search/op_search.c -- find: messages of all the user's chats, by their words.
 *
 * The index of this front-end (chatd/search/index.h) tells candidates, on another thread. Before
 * that the directory tells whom names mean, and the user's own list which chats they are in.
 * Afterwards each chat that has hits is asked whether the user is a member now, what they may read
 * there, and whether the messages are still there: the index may be a moment behind.
 *
 *     names -> chats -> look -> judge -> answer */
#include <stdlib.h>

#include "chatd/db/directory.h"
#include "chatd/proto/out.h"
#include "chatd/rpc/ops.h"
#include "chatd/search/find_remote.h"
#include "chatd/search/lookers.h"
#include "chatd/worker.h"
#include "log/env/env_uv_cpu.h"

enum {
    LIMIT_DEFAULT = 20,
    SEARCHES_MAX = 64,    /* Of a worker at a time; 4 of them run. */
    SEARCH_COST_KIB = 20, /* It counts as so many requests. */
    LATE_MS = 1000,       /* Then it answers with what it found. */
    NAMES_READ = 50,      /* People that a name may mean. */
    CHATS_READ = 5000,    /* In one read of the list. */
    CHATS_READS_MAX = 20, /* As many as chatd/live/person.h knows of a user. */
    READ_BYTES = 256 * 1024,
    ZONE_MAX = 14 * 60, /* Minutes; Kiribati. */
    NEXT_BYTES = 2 * 21 + CHAT_BYTES_MAX + 1,
};

struct search;

/* A chat that has hits. */
struct judged {
    struct search *search;
    struct slice chat; /* In its first hit. */
    struct client_query member, picked, settings;
    struct txn_check check;
    char key[CHAT_KEY_BYTES];
    uint64_t picks[LOOK_HITS_MAX]; /* As bytes of the format: little endian. */
    bool good;                     /* They are a member. */
    bool all;                      /* And read what was before they joined. */
    seq_t joined;
};

struct search {
    struct call call;
    struct queued queued;
    struct budget_waiter place; /* A user runs one search at a time. */
    uint64_t work_ns;
    struct client_query query;
    struct env_work work;
    struct env_timer late;
    char user[ID_BYTES_MAX], stream[USER_STREAM_BYTES], key[CHAT_KEY_BYTES];
    char prefix[DIRECTORY_KEY_BYTES], after[CHAT_KEY_BYTES];
    uint8_t user_len, after_len;
    unsigned name;  /* Being looked up. */
    unsigned reads; /* Of the list. */
    int err;
    struct judged *judged;
    unsigned judged_count, pending_count;
    struct look look;
};

static void search_free(struct search *search)
{
    call_end(&search->call);
    budget_leave(&search->place);
    for (unsigned i = 0; i < search->judged_count; i++) {
        buf_free(&search->judged[i].member.query.rows);
        buf_free(&search->judged[i].picked.query.rows);
        buf_free(&search->judged[i].settings.query.rows);
    }
    free(search->judged);
    buf_free(&search->query.query.rows);
    look_free(&search->look);
    free(search);
}

static void search_drop(struct queued *queued)
{
    search_free(CONTAINER_OF(queued, struct search, queued));
}

/* It is answered: the next one of the connection may begin. */
static void search_end(struct search *search, struct session *session)
{
    search_free(search);
    if (session != NULL) queue_next(session);
}

/* Whether it goes on after a step; otherwise it has ended. */
static bool goes_on(struct search *search, int err)
{
    struct session *session = search->call.session;
    if (err == 0 && session != NULL) return true;
    if (err != 0) call_err(&search->call, err);
    search_end(search, session);
    return false;
}

static struct slice search_user(const struct search *search)
{
    return (struct slice){search->user, search->user_len};
}

/* ---- the answer ---- */

static void hit_write(const struct look_hit *hit, struct buf *ok)
{
    out_object(ok);
    out_key_string(ok, "c", (struct slice){hit->place.chat, hit->place.chat_len});
    out_key_uint(ok, "s", hit->place.seq);
    out_key_uint(ok, "ts", (uint64_t)hit->place.time_ms);
    out_key_string(ok, "u", (struct slice){hit->user, hit->user_len});
    if (hit->thread != 0) out_key_uint(ok, "th", hit->thread);
    out_key_raw(ok, "text", buf_bytes(&hit->excerpt));
    out_object_end(ok);
}

static void next_write(const struct look *look, struct buf *ok)
{
    const struct look_place *last = &look->hits[look->hits_count - 1].place;
    char next[NEXT_BYTES];
    int len = snprintf(next, sizeof(next), "%lld/%llu/%.*s", (long long)last->time_ms,
                       (unsigned long long)last->seq, last->chat_len, last->chat);
    out_key_string(ok, "next", (struct slice){next, (size_t)len});
}

static const struct judged *judged_of(const struct search *search, const struct look_hit *hit)
{
    for (unsigned i = 0; i < search->judged_count; i++)
        if (slice_equal(search->judged[i].chat,
                        (struct slice){hit->place.chat, hit->place.chat_len}))
            return &search->judged[i];
    return NULL;
}

/* Whether the user may read it, and it is there. */
static bool hit_good(const struct search *search, const struct look_hit *hit)
{
    const struct judged *judged = judged_of(search, hit);
    if (judged == NULL || !judged->good) return false;
    if (!judged->all && hit->place.seq < judged->joined) return false;
    struct reader r = reader_of(buf_bytes(&judged->picked.query.rows));
    while (reader_left(&r) > 0) {
        struct record_view record;
        record_decode(&r, &record);
        if (r.failed) break;
        if (record.seq == hit->place.seq) return (record.flags & RECORD_ERASED) == 0;
    }
    return false;
}

static void search_answer(struct search *search)
{
    const struct look *look = &search->look;
    struct session *session = search->call.session;
    struct buf ok = {0};
    out_object(&ok);
    out_key(&ok, "hits");
    out_array(&ok);
    for (unsigned i = 0; i < look->hits_count; i++)
        if (hit_good(search, &look->hits[i])) hit_write(&look->hits[i], &ok);
    out_array_end(&ok);
    bool more = look->more && !look->best;
    if (more) next_write(look, &ok);
    out_key_bool(&ok, "more", more);
    out_key_bool(&ok, "whole", look->whole);
    out_object_end(&ok);
    call_ok(&search->call, &ok);
    search_end(search, session);
}

/* ---- judge ---- */

static void judged_done(struct judged *judged, int err)
{
    struct search *search = judged->search;
    if (err == ERR_REJECTED || err == ERR_NO_STREAM)
        judged->good = false;
    else if (err != 0)
        search->err = err;
    if (--search->pending_count == 0 && goes_on(search, search->err)) search_answer(search);
}

static void settings_read(struct client_query *query, int err)
{
    struct judged *judged = CONTAINER_OF(query, struct judged, settings);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    if (err == 0 && reader_left(&r) > 0) {
        struct item_view item;
        item_decode(&r, &item);
        char *text = mem_string(item.value);
        judged->all = chat_rules_of(text).history_all;
        free(text);
    }
    judged_done(judged, err);
}

static void judged_read(struct judged *judged, struct client_query *query, struct slice prefix,
                        void (*done)(struct client_query *query, int err))
{
    *query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                             .stream = judged->chat,
                                             .prefix = prefix,
                                             .limit_count = 1,
                                             .limit_bytes = BODY_BYTES_MAX},
                                   .done = done};
    client_query(judged->search->call.worker->client, query);
}

static void member_read(struct client_query *query, int err)
{
    struct judged *judged = CONTAINER_OF(query, struct judged, member);
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct member_value value = {.role = ROLE_NONE};
    struct item_view item = {.key = {NULL, 0}};
    if (reader_left(&r) > 0) item_decode(&r, &item);
    if (err == 0 &&
        (!slice_equal(item.key, judged->check.key) || member_decode(item.value, &value) != 0))
        err = ERR_REJECTED;
    judged->joined = value.joined;
    if (err == 0 && get_u64((const uint8_t *)judged->picks) < value.joined)
        judged_read(judged, &judged->settings, slice_str(CHAT_SETTINGS), settings_read);
    else
        judged_done(judged, err);
}

static void picked_read(struct client_query *query, int err)
{
    judged_done(CONTAINER_OF(query, struct judged, picked), err);
}

static int by_seq(const void *a, const void *b)
{
    uint64_t one = get_u64(a), other = get_u64(b);
    return (one > other) - (one < other);
}

static void judged_ask(struct judged *judged)
{
    struct search *search = judged->search;
    const struct look *look = &search->look;
    unsigned count = 0;
    for (unsigned i = 0; i < look->hits_count; i++)
        if (judged_of(search, &look->hits[i]) == judged)
            put_u64((uint8_t *)&judged->picks[count++], look->hits[i].place.seq);
    qsort(judged->picks, count, sizeof(judged->picks[0]), by_seq);
    judged->good = true;
    judged->check = (struct txn_check){
        .kind = TXN_IF_PRESENT, .key = KEY_IN(judged->key, CHAT_MEMBER, search_user(search))};
    search->pending_count += 2;
    judged_read(judged, &judged->member, judged->check.key, member_read);
    judged->picked =
        (struct client_query){.query = {.kind = STORE_PICKED,
                                        .stream = judged->chat,
                                        .checks = &judged->check,
                                        .checks_count = 1,
                                        .picks = {judged->picks, count * sizeof(judged->picks[0])},
                                        .limit_count = LOOK_HITS_MAX,
                                        .limit_bytes = SERVER_FRAME_BYTES_MAX - PAYLOAD_BYTES_MAX},
                              .done = picked_read};
    client_query(search->call.worker->client, &judged->picked);
}

static void search_judge(struct search *search)
{
    const struct look *look = &search->look;
    search->judged = mem_zero((look->hits_count + 1) * sizeof(search->judged[0]));
    for (unsigned i = 0; i < look->hits_count; i++) {
        const struct look_place *place = &look->hits[i].place;
        if (judged_of(search, &look->hits[i]) != NULL) continue;
        struct judged *judged = &search->judged[search->judged_count++];
        judged->search = search;
        judged->chat = (struct slice){place->chat, place->chat_len};
    }
    for (unsigned i = 0; i < search->judged_count; i++)
        judged_ask(&search->judged[i]);
    if (search->judged_count == 0) search_answer(search);
}

/* ---- look ---- */

static void look_work(struct env_work *work)
{
    struct search *search = CONTAINER_OF(work, struct search, work);
    uint64_t before_ns = env_uv_thread_cpu_ns();
    search->err = lookers_look(search->call.worker->front->index, &search->look);
    search->work_ns = env_uv_thread_cpu_ns() - before_ns;
}

static void look_done(struct env_work *work)
{
    struct search *search = CONTAINER_OF(work, struct search, work);
    struct worker *worker = search->call.worker;
    env_timer_stop(worker->env, &search->late);
    worker->stop.searching--;
    budget_charge(search->place.budget, search->work_ns);
    struct budget *before = budgets_switch(&worker->budgets, search->place.budget);
    if (goes_on(search, search->err)) search_judge(search);
    (void)budgets_switch(&worker->budgets, before);
}

static void look_late(struct env_timer *timer)
{
    CONTAINER_OF(timer, struct search, late)->look.late = true;
}

static void search_look(struct search *search)
{
    struct worker *worker = search->call.worker;
    if (worker->stop.searching >= SEARCHES_MAX) {
        (void)goes_on(search, ERR_BUSY);
        return;
    }
    worker->stop.searching++;
    env_timer_init(&search->late, look_late);
    env_timer_start(worker->env, &search->late, LATE_MS);
    search->work = (struct env_work){.work = look_work, .done = look_done, .class = ENV_CLASS_READ};
    env_work_submit(worker->env, NULL, &search->work);
}

/* ---- chats ---- */

static void chats_read(struct search *search);

static void chats_done(struct client_query *query, int err)
{
    struct search *search = CONTAINER_OF(query, struct search, query);
    struct look *look = &search->look;
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    if (!goes_on(search, err == ERR_NO_STREAM ? 0 : err)) return;
    buf_put(&look->chats, query->query.rows.data, query->query.rows.len);
    if (query->query.more && search->reads < CHATS_READS_MAX) {
        struct item_view last = {.key = {NULL, 0}};
        while (reader_left(&r) > 0 && !r.failed)
            item_decode(&r, &last);
        search->after_len = (uint8_t)(last.key.len < sizeof(search->after) ? last.key.len : 0);
        memcpy(search->after, last.key.data, search->after_len);
        chats_read(search);
    } else {
        search_look(search);
    }
}

static void chats_read(struct search *search)
{
    search->reads++;
    buf_free(&search->query.query.rows);
    search->query =
        (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                        .stream = user_stream(search->stream, search_user(search)),
                                        .prefix = slice_str(USER_CHAT),
                                        .after = {search->after, search->after_len},
                                        .limit_count = CHATS_READ,
                                        .limit_bytes = READ_BYTES},
                              .done = chats_done};
    client_query(search->call.worker->client, &search->query);
}

/* The chat itself says whether they are a member: what the list would say goes into its place. */
static void only_done(struct client_query *query, int err)
{
    struct search *search = CONTAINER_OF(query, struct search, query);
    struct look *look = &search->look;
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item = {.key = {NULL, 0}};
    struct member_value member;
    if (!goes_on(search, err == ERR_NO_STREAM ? 0 : err)) return;
    if (err == 0 && reader_left(&r) > 0) item_decode(&r, &item);
    if (!slice_equal(item.key, KEY_IN(search->key, CHAT_MEMBER, search_user(search))) ||
        member_decode(item.value, &member) != 0) {
        struct session *session = search->call.session;
        call_fault(&search->call, &(struct fault){.kind = FAULT_NOCHAT});
        search_end(search, session);
        return;
    }
    char key[CHAT_KEY_BYTES];
    uint8_t listing[LISTING_BYTES];
    item = (struct item_view){
        .key = KEY_IN(key, USER_CHAT, (struct slice){look->only, look->only_len}),
        .value = listing_encode((struct listing){true, member.joined}, listing)};
    item_encode(&item, &look->chats);
    search_look(search);
}

static void only_read(struct search *search)
{
    const struct look *look = &search->look;
    buf_free(&search->query.query.rows);
    search->query = (struct client_query){
        .query = {.kind = STORE_ATTRIBUTES,
                  .stream = {look->only, look->only_len},
                  .prefix = KEY_IN(search->key, CHAT_MEMBER, search_user(search)),
                  .limit_count = 1,
                  .limit_bytes = BODY_BYTES_MAX},
        .done = only_done};
    client_query(search->call.worker->client, &search->query);
}

/* ---- names ---- */

static void names_read(struct search *search);

static void user_add(struct search *search, struct slice user)
{
    struct look *look = &search->look;
    if (!id_valid(user) || look->users_count == LOOK_USERS_MAX) return;
    struct look_user *one = &look->users[look->users_count++];
    *one = (struct look_user){.name = (uint8_t)search->name, .len = (uint8_t)user.len};
    memcpy(one->user, user.data, user.len);
}

/* People who are called so; all words of a name count. */
static void names_done(struct client_query *query, int err)
{
    struct search *search = CONTAINER_OF(query, struct search, query);
    const struct sift_name *name = &search->look.sift.names[search->name];
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct words asked;
    if (!goes_on(search, err == ERR_NO_STREAM ? 0 : err)) return;
    words_of((struct slice){name->text, name->len}, &asked);
    while (reader_left(&r) > 0) {
        struct item_view item;
        struct directory_entry entry;
        struct words title;
        unsigned first;
        item_decode(&r, &item);
        if (r.failed) break;
        if (directory_decode(&item, &entry) != 0 || entry.subject.len < 3) continue;
        words_of(entry.title, &title);
        bool called = true;
        for (unsigned i = 0; i < asked.count && called; i++)
            called = words_begin(&title, asked.at[i], &first);
        words_free(&title);
        if (called)
            user_add(search,
                     (struct slice){(const char *)entry.subject.data + 2, entry.subject.len - 2});
    }
    words_free(&asked);
    search->name++;
    names_read(search);
}

static void names_read(struct search *search)
{
    const struct sift *sift = &search->look.sift;
    if (search->name == sift->names_count) {
        if (search->look.only_len > 0)
            only_read(search);
        else
            chats_read(search);
        return;
    }
    const struct sift_name *name = &sift->names[search->name];
    struct slice text = {name->text, name->len};
    struct words words;
    words_of(text, &words);
    struct slice word = words.count > 0 ? words.at[0] : (struct slice){"-", 1}; /* Nobody's. */
    struct slice prefix = directory_prefix(search->prefix, word);
    words_free(&words);
    user_add(search, slice_equal(text, slice_str("me")) ? search_user(search) : text);
    buf_free(&search->query.query.rows);
    search->query = (struct client_query){.query = {.kind = STORE_ATTRIBUTES,
                                                    .stream = slice_str(DIRECTORY_PEOPLE),
                                                    .prefix = prefix,
                                                    .limit_count = NAMES_READ,
                                                    .limit_bytes = READ_BYTES},
                                          .done = names_done};
    client_query(search->call.worker->client, &search->query);
}

/* ---- the request ---- */

static void search_placed(struct budget_waiter *place)
{
    struct search *search = CONTAINER_OF(place, struct search, place);
    if (goes_on(search, 0)) names_read(search);
}

static void search_begin(struct queued *queued)
{
    struct search *search = CONTAINER_OF(queued, struct search, queued);
    budget_wait(search->call.session->budget, POOL_SEARCH, &search->place, search_placed);
}

/* `next` of the page before: time, seq and chat. */
static void arg_next(struct args *args, struct look_place *after)
{
    char text[NEXT_BYTES] = "";
    struct slice next = arg_string(args, "next", ARG_OPTIONAL, NEXT_BYTES - 1);
    if (next.len == 0) return;
    memcpy(text, next.data, next.len);
    char *end = text, *chat = text;
    after->time_ms = strtoll(text, &end, 10);
    if (*end == '/') after->seq = strtoull(end + 1, &chat, 10);
    size_t len = *chat == '/' ? strlen(chat + 1) : 0;
    if (after->time_ms <= 0 || len == 0 || len > sizeof(after->chat)) {
        args_refuse(args, "next", "must be next of the page before");
        return;
    }
    memcpy(after->chat, chat + 1, len);
    after->chat_len = (uint8_t)len;
}

static void arg_query(struct args *args, struct look *look)
{
    static const char *const HAS[] = {"link", "file"}; /* As SIFT_LINK, SIFT_FILE. */
    struct sift *sift = &look->sift;
    struct slice query = arg_string(args, "q", ARG_OPTIONAL, SIFT_QUERY_BYTES_MAX);
    int zone_min = (int)arg_int_or(args, "zone", -ZONE_MAX, ZONE_MAX, 0);
    if (args_failed(args)) return;
    if (sift_parse(query, zone_min, sift) != 0)
        args_refuse(args, "q", "has at most 32 words or phrases, of 64 words in all, and 8 names");
    int64_t from_ms = arg_int_or(args, "from", 0, INT_MAX_53 - 1, 0);
    int64_t to_ms = arg_int_or(args, "to", 0, INT_MAX_53 - 1, INT_MAX_53);
    if (from_ms > sift->from_ms) sift->from_ms = from_ms;
    if (to_ms < sift->to_ms) sift->to_ms = to_ms;
    sift->has |= arg_words(args, "has", HAS, ARRAY_COUNT(HAS), 0);
    if (!sift_has_words(sift) && sift->names_count == 0 && sift->has == 0 && look->by_len == 0 &&
        sift->from_ms <= 0 && sift->to_ms >= INT_MAX_53)
        args_refuse(args, "q", "must have a word to look for");
}

static void op_search(struct session *session, struct op *op, struct args *args)
{
    struct search *search = mem_zero(sizeof(*search));
    struct look *look = &search->look;
    struct slice user = session_user(session);
    struct slice only = arg_chat(args, "c", ARG_OPTIONAL), by = arg_user(args, "u", ARG_OPTIONAL);
    call_begin(&search->call, session, op->id);
    call_holds(&search->call, sizeof(*search));
    search->user_len = (uint8_t)user.len;
    memcpy(search->user, user.data, user.len);
    if (only.len > 0) memcpy(look->only, only.data, only.len);
    look->only_len = (uint8_t)only.len;
    if (by.len > 0) memcpy(look->by, by.data, by.len);
    look->by_len = (uint8_t)by.len;
    look->limit = (unsigned)arg_int_or(args, "limit", 1, LOOK_HITS_MAX, LIMIT_DEFAULT);
    look->best = arg_bool(args, "best", ARG_OPTIONAL);
    arg_next(args, &look->after);
    arg_query(args, look);
    struct fault fault = args->fault;
    bool failed = args_failed(args);
    const struct front *front = session->worker->front;
    if (!failed && front->index == NULL && front->config->index.others_count == 0)
        failed = fault_set(&fault, FAULT_OP, "this server has no search index") != 0;
    if (!failed) failed = !rate_copy(session, SEARCH_COST_KIB * 1024, &fault);
    if (failed) {
        call_fault(&search->call, &fault);
        search_free(search);
        return;
    }
    if (front->index == NULL) {
        search_free(search);
        find_remote(session, op);
        return;
    }
    search->queued = (struct queued){.begin = search_begin, .drop = search_drop};
    queue_add(session, &search->queued);
}

const struct op_row SEARCH_OPS[] = {
    {.name = "find",
     .start = op_search,
     .does = "Finds messages in all chats of the user, the latest first: as they are now, within a "
             "second. See [Search](#search) for what `q` may say. A server without an index does "
             "not name `find` in `feat`.",
     .fields = FIELDS(
         OPTIONAL("q", STRING,
                  "what to look for; may be left out where another field narrows it down",
                  .max = SIFT_QUERY_BYTES_MAX),
         OPTIONAL("c", CHAT, "only in this chat"), OPTIONAL("u", USER, "only what this user wrote"),
         OPTIONAL("from", TIME, "only from this time on"),
         OPTIONAL("to", TIME, "only before this time"),
         OPTIONAL("has", CUSTOM("string[]"), "only messages with all of these: `link`, `file`"),
         OPTIONAL("zone", INT,
                  "minutes that the user's clock is ahead of UTC, for days and months in `q`",
                  .max = 14 * 60),
         OPTIONAL("best", BOOL,
                  "`true`: of the latest 1000 those that fit best, the best first, on one page"),
         OPTIONAL("next", STRING, "`next` of the page before"),
         OPTIONAL("limit", INT, "messages in the answer; default 20", .max = LOOK_HITS_MAX)),
     .answers =
         FIELDS(ALWAYS("hits", "hit[]",
                       "a page of messages; it may be short where some were deleted this moment"),
                MAYBE("next", "string", "if there are more: `next` of the next page"),
                ALWAYS("more", "bool", "whether there are more"),
                ALWAYS("whole", "bool",
                       "`false`: others may be missing, since the index is still being made, or "
                       "looking took more than a second")),
     .example = "{\"q\":\"hello\"}",
     .answer = "{\"hits\":[{\"c\":\"d/alice/bob\",\"s\":1,\"ts\":1790000000123,\"u\":\"alice\","
               "\n           \"text\":[\"\",\"hello\",\"\"]}],\"more\":false,\"whole\":true}"},
    {0},
};
