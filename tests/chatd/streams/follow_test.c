/* tests/chatd/streams/follow_test.c -- what PROTOCOL.md promises for prefixes, shared consumers,
 * and positions after a restore.
 *
 * Method: the streams are "o/0", "o/1" and so on. A reader notes the last seq that it got of each,
 * and accepts only the next one. */
#include <signal.h>
#include <stdlib.h>
#include <time.h>

#include "log/base/bytes.h"
#include "raft/client/client_impl.h"
#include "tests/chatd/streams/requests.h"

enum { STREAMS = 40, TEXT_BYTES = 2048 };

static struct cluster cluster;
static struct talker shop, second; /* On different front-ends. */
static char *token;
static json_int_t appended[STREAMS], handled[STREAMS];
static unsigned feed_queries;
static int leaderless = -1; /* The feed queries for this partition run into their deadline. */

struct lost_query {
    struct env_timer timer;
    struct client_query *request;
};

static void deadline_passed(struct env_timer *timer)
{
    struct lost_query *lost = CONTAINER_OF(timer, struct lost_query, timer);
    lost->request->done(lost->request, ERR_NO_LEADER);
    free(lost);
}

void __real_client_query(struct client *client, struct client_query *request);
void __wrap_client_query(struct client *client, struct client_query *request);
void __wrap_client_query(struct client *client, struct client_query *request)
{
    feed_queries += request->query.kind == STORE_FEED;
    if (request->query.kind != STORE_FEED ||
        client_partition_of(client, request->query.stream) != leaderless) {
        __real_client_query(client, request);
        return;
    }
    struct lost_query *lost = mem_alloc(sizeof(*lost));
    lost->request = request;
    env_timer_init(&lost->timer, deadline_passed);
    env_timer_start(client->env, &lost->timer,
                    request->deadline_ms != 0 ? request->deadline_ms : CLIENT_DEADLINE_MS);
}

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
    token = namespace_token(&cluster, "create shop --throttle off");
    connect_with(&shop, &cluster, token, 1);
    connect_with(&second, &cluster, token, 2);
}

static void tear_down(void)
{
    ws_close(&shop.ws);
    ws_close(&second.ws);
    json_decref(reply);
    free(token);
    cluster_tear_down(&cluster);
}
TestSuite(follow, .init = set_up, .fini = tear_down, .timeout = 240);

#define CALL(who, op, members, ...) receive(who, SEND(who, op, __VA_ARGS__), members)

static const char *text_of(json_t *object, const char *key)
{
    return json_string_value(json_object_get(object, key));
}

static int64_t now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void append(int stream)
{
    CALL(&second, "append", "", "'stream':'o/%d','records':['a','b']", stream);
    appended[stream] = number("last");
}

static void append_all(void)
{
    for (int i = 0; i < STREAMS; i++)
        append(i);
}

static bool all_handled(void)
{
    return memcmp(appended, handled, sizeof(handled)) == 0;
}

struct follower {
    struct talker *who;
    const char *instance; /* NULL: it uses stream.feed. */
    const char *target;
    json_int_t lease;
    char position[TEXT_BYTES];
    size_t count;
};
#define PREFIX "'prefix':'o/'"

static int send_as(const struct follower *f, const char *op, const char *more)
{
    if (f->instance == NULL)
        return SEND(f->who, op, "%s,'position':'%s',%s", f->target, f->position, more);
    return SEND(f->who, op, "%s,'consumer':'c','instance':'%s','lease':%lld,'position':'%s',%s",
                f->target, f->instance, f->lease, f->position, more);
}

static void ask_page(const struct follower *f, const char *members)
{
    receive(f->who, send_as(f, f->instance == NULL ? "feed" : "consume", "'wait_ms':0"), members);
}

static void renew(const struct follower *f, const char *members)
{
    receive(f->who, send_as(f, "renew", "'leave':false"), members);
}

/* Handle up to `max` records of the last response. Returns whether more may be waiting. */
static bool handle(struct follower *f, size_t max)
{
    json_t *records = json_object_get(result, "records");
    f->lease = number("lease");
    for (size_t i = 0; i < json_array_size(records); i++) {
        json_t *record = json_array_get(records, i);
        const char *name = text_of(record, "stream");
        json_int_t seq = json_integer_value(json_object_get(record, "seq"));
        cr_assert(starts_with(name, "o/"), "%s", name);
        cr_assert_eq(seq, ++handled[slice_integer(slice_str(name + 2))], "%s: %lld", name, seq);
        f->count++;
        snprintf(f->position, TEXT_BYTES, "%s~%lld~%s~", text_of(result, "partial"), seq, name);
        if (i + 1 == max) return true;
    }
    snprintf(f->position, TEXT_BYTES, "%s", text_of(result, "position"));
    return json_is_true(json_object_get(result, "more"));
}

static bool step(struct follower *f, size_t max)
{
    ask_page(f, "");
    return handle(f, max);
}

static void drain(struct follower *f)
{
    for (int pages = 0; step(f, SIZE_MAX); pages++)
        cr_assert_lt(pages, 100);
}

/* ---- prefixes ---- */

Test(follow, a_prefix_resumes_after_any_record_and_has_nothing_else)
{
    struct follower f = {.target = PREFIX};
    struct talker other;
    char *other_token = namespace_token(&cluster, "create shop2");
    connect_with(&other, &cluster, other_token, 1);
    ASK(&other, "append", "'stream':'o/1','records':['x']", "");
    ASK(&shop, "append", "'stream':'o','records':['x']", "");
    append_all();
    for (int i = 0; i < 60; i++) {
        append(i * 7 % STREAMS);
        f.who = i % 2 ? &shop : &second;
        (void)step(&f, 1 + (size_t)i % 5);
    }
    append(11);
    (void)step(&f, 1);
    for (int len = (int)strlen(f.position) - 1; len > 0; len--)
        CALL(&shop, "feed", "'t':'FIELD'", PREFIX ",'position':'%.*s'", len, f.position);
    drain(&f);
    cr_expect(all_handled());
    CALL(&other, "feed", "'t':'FIELD'", PREFIX ",'position':'%s'", f.position);
    CALL(&shop, "feed", "'t':'FIELD'", "'position':'%s'", f.position);
    ASK(&other, "feed", "", "'records':[{'stream':'o/1','seq':1,'data':'x'}]");
    ws_close(&other.ws);
    free(other_token);
}

Test(follow, a_waiting_follower_is_woken_and_asks_only_that_partition)
{
    struct follower f = {&shop, .target = PREFIX, .position = "end"};
    append_all();
    memcpy(handled, appended, sizeof(handled));
    for (int i = 0; i < 10; i++) {
        int id = send_as(&f, "feed", "'limit':10");
        cluster_advance(200);
        if (i == 0) feed_queries = 0;
        int64_t start_ms = now_ms();
        append(i);
        receive(&shop, id, "'records':[{},{}]");
        cr_expect_lt(now_ms() - start_ms, 100);
        (void)handle(&f, SIZE_MAX);
    }
    cr_expect_eq(feed_queries, 10);
    int id = send_as(&f, "feed", "'limit':10");
    cluster_advance(200);
    cluster_kill(&cluster, "logd", 1, SIGTERM);
    cluster_restart_logd(&cluster, 1);
    append(0);
    receive(&shop, id, "'records':[{},{}]");
    (void)SEND(&shop, "feed", "'position':'end'"); /* The front-end stops while this waits. */
    cluster_advance(200);
}

Test(follow, only_unread_records_that_were_trimmed_are_an_error)
{
    struct follower f = {&shop, .target = PREFIX};
    append(1);
    drain(&f);
    append(1);
    ASK(&shop, "retention", "'stream':'o/1','trim':3", "");
    ask_page(&f, "'records':[{'seq':3},{'seq':4}]");
    ASK(&shop, "retention", "'stream':'o/1','trim':4", "");
    receive(&shop, send_as(&f, "feed", "'skip_trimmed':true"), "'records':[{'seq':4}]");
    ASK(&shop, "feed", "", "'records':[{'seq':4}]");
    ask_page(&f, "'t':'TRIM','stream':'o/1','first':4");
    (void)handle(&f, 0);
    ask_page(&f, "'records':[{'seq':4}]");
}

Test(follow, a_first_page_already_notices_later_trims_in_every_partition)
{
    struct follower f = {&shop, .target = PREFIX};
    append_all();
    receive(&shop, send_as(&f, "feed", "'limit':1"), "");
    (void)handle(&f, 1);
    for (int i = 0; i < STREAMS; i++)
        CALL(&shop, "retention", "", "'stream':'o/%d','trim':3", i);
    for (int i = 0; i < STREAMS; i++) {
        ask_page(&f, "'t':'TRIM'");
        (void)handle(&f, 0);
    }
}

/* ---- shared consumers ---- */

/* Poll until all records are handled, and return how long that took. */
static int64_t take_over(struct follower *f)
{
    int64_t start_ms = now_ms();
    while (!all_handled() && now_ms() - start_ms < 60000) {
        receive(f->who, send_as(f, "consume", "'limit':100"), "");
        (void)handle(f, SIZE_MAX);
    }
    return now_ms() - start_ms;
}

Test(follow, instances_share_the_streams_and_hand_them_over_without_a_repeat)
{
    struct follower a = {&shop, "a", .target = PREFIX}, b = {&second, "b", .target = PREFIX};
    append_all();
    (void)step(&a, 3);
    (void)step(&b, 3);
    cr_expect_eq(b.count, 0);
    renew(&a, "'rebalance':true");
    ASK(&shop, "consumers", "", "'consumers':[{'name':'c','instances':['a','b'],'lag':77}]");
    for (int i = 0; i < 10; i++)
        (void)step(i % 2 ? &b : &a, 3);
    cr_expect_eq(b.count, 15);
    receive(a.who, send_as(&a, "renew", "'leave':true"), "");
    drain(&b);
    cr_expect(all_handled());
    renew(&a, "'t':'LEASE'");
    ASK(&shop, "consume", "'consumer':'c','instance':'x'", "'t':'FIELD'");
}

static void expect_takeover(const char *target)
{
    struct follower a = {&shop, "a", .target = target}, b = {&second, "b", .target = target};
    (void)step(&a, 1);
    for (int i = 0; i < 5; i++) {
        cluster_set_clock_forward(5000);
        cluster_advance(1000);
        renew(&a, "");
        (void)step(&b, SIZE_MAX);
    }
    cr_expect_eq(b.count, 0, "a lease that is renewed lasts, whatever the clocks do");
    int64_t killed_ms = now_ms();
    cluster_kill(&cluster, "chatd", 1, SIGKILL);
    (void)take_over(&b);
    int64_t took_ms = now_ms() - killed_ms;
    cr_expect(took_ms >= 2900 && took_ms < 5000, "%ld ms", took_ms);
    a.who = &second;
    renew(&a, "'t':'LEASE'");
    ask_page(&a, "'t':'LEASE'");
}

Test(follow, a_dead_instance_loses_its_streams_within_5_seconds)
{
    append_all();
    expect_takeover(PREFIX);
}

Test(follow, a_dead_instance_loses_its_one_stream_within_5_seconds)
{
    append(0);
    expect_takeover("'stream':'o/0'");
    ASK(&second, "info", "'stream':'o/0'", "'consumers':[{'name':'c','seq':1}]");
}

Test(follow, a_partition_without_a_leader_costs_neither_the_lease_nor_other_records)
{
    struct follower f = {&shop, "a", .target = PREFIX};
    append_all();
    ASK(&shop, "reset", PREFIX ",'consumer':'c','position':'start'", "");
    leaderless = 3;
    for (int i = 0; i < 3; i++)
        cr_expect(step(&f, SIZE_MAX));
    cr_expect(f.count > STREAMS && !all_handled());
    f.instance = NULL;
    ask_page(&f, "'t':'NOLEADER'");
    leaderless = -1;
    f = (struct follower){&shop, "a", .target = PREFIX};
    drain(&f);
    cr_expect(all_handled());
}

Test(follow, a_reset_is_not_overwritten_and_a_late_commit_moves_nothing_back)
{
    struct follower all = {&shop, "a", .target = PREFIX},
                    one = {&shop, "a", .target = "'stream':'o/0'"};
    append(0);
    for (int i = 0; i < 2; i++) {
        struct follower *f = i == 0 ? &all : &one;
        handled[0] = 0;
        (void)step(f, 1);
        struct follower late = *f;
        drain(f);
        renew(f, "");
        ask_page(&late, "'records':[]");
        if (f == &all) ASK(&second, "reset", "'consumer':'c','position':'start'", "");
        if (f == &one)
            ASK(&second, "commit", "'stream':'o/0','consumer':'c','seq':0,'reset':true", "");
        ask_page(f, "'t':'LEASE'");
        ask_page(&(struct follower){&shop, "a", .target = f->target}, "'records':[{},{}]");
        renew(f, "'t':'LEASE'");
    }
    ASK(&shop, "commit", "'stream':'o/0','consumer':'c','seq':2,'previous':1", "'t':'VER','seq':0");
    ASK(&shop, "reset", "'consumer':'c','remove':true", "");
    ASK(&shop, "reset", "'consumer':'typo','position':'start'", "'t':'FIELD'");
    ASK(&shop, "consumers", "", "'consumers':[]");
}

Test(follow, a_running_consumer_learns_that_a_deletion_took_unread_records)
{
    struct follower f = {&shop, "a", .target = "'stream':'o/0'"};
    append(0);
    struct follower superseded = f;
    (void)step(&superseded, 1);
    handled[0] = 0;
    drain(&f);
    ASK(&shop, "commit", "'stream':'o/0','consumer':'plain','seq':1", "");
    append(0);
    ASK(&shop, "delete", "'stream':'o/0'", "");
    append(0);
    renew(&superseded, "'t':'LEASE'");
    renew(&f, "");
    ask_page(&f, "'t':'TRIM','first':5,'deleted':true");
    ASK(&shop, "commit", "'stream':'o/0','consumer':'plain','seq':2,'previous':1", "'seq':2");
    ASK(&shop, "follow", "'stream':'o/0','from':3", "'t':'TRIM'");
}

Test(follow, consumers_and_instances_are_limited)
{
    for (int i = 0; i <= 64; i++) {
        const char *members = i < 64 ? "" : "'t':'QUOTA'";
        CALL(&shop, "reset", members, "'consumer':'c%d','prefix':'','position':'start'", i);
        CALL(&shop, "consume", members, "'consumer':'c0','instance':'i%d','wait_ms':0", i);
    }
    cluster_kill(&cluster, "chatd", 1, SIGKILL);
    ASK(&second, "consume", "'consumer':'c0','instance':'new'", "'t':'QUOTA'");
    cluster_advance(4000);
    ASK(&second, "consume", "'consumer':'c0','instance':'new'", "");
}

/* `a` blocks after its first record, until `b` has taken the streams over. */
static void expect_late_commit(const char *target, const char *reset_op, const char *reset)
{
    append(0);
    for (int resets = 0; resets < 2; resets++) {
        struct follower a = {&shop, "a", .target = target}, b = {&second, "b", .target = target};
        ASK(&shop, reset_op, reset, "");
        handled[0] = 0;
        (void)step(&a, 1);
        for (int i = 0; i < 60; i++, cluster_advance(1000)) {
            ask_page(&b, "");
            b.lease = number("lease");
        }
        ask_page(&b, "'records':[{'seq':1},{'seq':2}]");
        if (resets > 0) ASK(&shop, reset_op, reset, "");
        renew(&a, "'t':'LEASE'");
        if (resets > 0) b.lease = 0;
        ask_page(&b, resets > 0 ? "'records':[{'seq':1},{'seq':2}]" : "'records':[{'seq':2}]");
    }
}

Test(follow, a_late_commit_counts_unless_the_consumer_was_reset)
{
    expect_late_commit(PREFIX, "reset", PREFIX ",'consumer':'c','position':'start'");
}

/* `a` has finished a short pass, and `b` is further along in a longer one. */
Test(follow, a_late_commit_takes_back_nothing_that_the_successor_has_handled)
{
    for (int late_first = 0; late_first < 2; late_first++) {
        struct follower a = {&shop, "a", .target = PREFIX}, b = {&second, "b", .target = PREFIX};
        ASK(&shop, "reset", PREFIX ",'consumer':'c','position':'end'", "");
        append(late_first);
        (void)step(&a, SIZE_MAX);
        append(late_first);
        for (int i = 0; i < 60; i++, cluster_advance(1000)) {
            ask_page(&b, "");
            b.lease = number("lease");
        }
        handled[late_first] = 0;
        (void)step(&b, 3);
        if (!late_first) renew(&b, "");
        renew(&a, "'t':'LEASE'");
        ask_page(&b, "'records':[{'seq':4}]");
    }
}

Test(follow, a_late_commit_in_one_stream_counts_unless_the_consumer_was_reset)
{
    expect_late_commit("'stream':'o/0'", "commit",
                       "'stream':'o/0','consumer':'c','seq':0,'reset':true");
}

Test(follow, a_long_lease_lasts_unless_another_instance_takes_over)
{
    struct follower a = {&shop, "a", .target = "'stream':'o/0','lease_ms':20000,'from':2"},
                    b = {&second, "b", .target = "'stream':'o/0'"};
    append(0);
    ask_page(&a, "'records':[{'seq':2}]");
    for (int i = 0; i < 15; i++, cluster_advance(1000))
        ask_page(&b, "'lease':0");
    receive(b.who, send_as(&b, "consume", "'take_over':true"), "'records':[{'seq':2}]");
}

Test(follow, waiting_readers_do_not_starve_a_consumer_or_each_other)
{
    enum { CONNECTIONS = 6, EACH = 100 };
    struct talker idle[CONNECTIONS];
    struct follower f = {&shop, "a", .target = PREFIX};
    for (int i = 0; i < CONNECTIONS; i++) {
        connect_with(&idle[i], &cluster, token, 1);
        for (int k = 0; k < EACH; k++)
            (void)SEND(&idle[i], "feed", "'prefix':'p%d'", i * EACH + k);
    }
    cluster_advance(1000);
    append(0);
    int64_t start_ms = now_ms();
    receive(&shop, send_as(&f, "consume", "'limit':9"), "'records':[{},{}]");
    cr_expect_lt(now_ms() - start_ms, 1000);
    receive(&idle[CONNECTIONS - 1], 0, "'records':[]"); /* It was too many, and did not wait. */
    for (int i = 0; i < CONNECTIONS; i++)
        ws_close(&idle[i].ws);
}

static void connect_reader(struct talker *who, const char *command)
{
    char *text = namespace_token(&cluster, command);
    connect_with(who, &cluster, text, 1);
    free(text);
}

Test(follow, a_read_only_token_moves_only_its_own_consumers_and_creates_no_stream)
{
    struct talker reports, successor, other;
    connect_reader(&reports, "add-token shop --read-only --label reports");
    connect_reader(&successor, "add-token shop --read-only --label reports");
    connect_reader(&other, "add-token shop --read-only");
    append(0);
    ASK(&shop, "commit", "'stream':'o/0','consumer':'billing','seq':0", "");
    ASK(&shop, "reset", PREFIX ",'consumer':'billing','position':'start'", "");
    ASK(&reports, "commit", "'stream':'o/0','consumer':'billing','seq':2", "'t':'DENIED'");
    ASK(&reports, "consume", "'stream':'o/0','consumer':'billing','instance':'i'", "'t':'DENIED'");
    ASK(&reports, "consume", PREFIX ",'consumer':'billing','instance':'i'", "'t':'DENIED'");
    ASK(&reports, "commit", "'stream':'o/0','consumer':'own','seq':0", "");
    ASK(&other, "commit", "'stream':'o/0','consumer':'own','seq':1", "'t':'DENIED'");
    ASK(&successor, "commit", "'stream':'o/0','consumer':'own','seq':1", "'seq':1");
    ASK(&shop, "commit", "'stream':'o/0','consumer':'own','seq':2", "'seq':2");

    ASK(&reports, "commit", "'stream':'new','consumer':'own','seq':0", "'t':'DENIED'");
    ASK(&reports, "commit", "'stream':'new','consumer':'own','seq':1", "'t':'FIELD'");
    ASK(&reports, "consume", "'stream':'new','consumer':'own','instance':'i'", "'lease':0");
    ASK(&shop, "list", "", "'streams':[{'name':'o/0'}]");
    ws_close(&reports.ws);
    ws_close(&successor.ws);
    ws_close(&other.ws);
}

/* ---- restores ---- */

static void back_up(struct dir *backups)
{
    dir_set_up(backups);
    cr_assert_eq(cluster_parley(&cluster, NULL, "backup %s", backups->path), 0);
}

static void restore(struct dir *backups, unsigned partitions)
{
    ws_close(&shop.ws);
    ws_close(&second.ws);
    cluster_restore(&cluster, backups->path, partitions);
    dir_tear_down(backups);
    connect_with(&shop, &cluster, token, 1);
    connect_with(&second, &cluster, token, 2);
}

Test(follow, a_seq_with_an_epoch_works_exactly_if_the_restores_kept_it)
{
    const char *gone = "'t':'GONE','reason':'restored','common':2";
    struct dir backups;
    append(0);
    ASK(&shop, "read", "'stream':'o/0','from':9", "'records':[]");
    for (int restores = 0; restores < 2; restores++) {
        back_up(&backups);
        append_all();
        restore(&backups, 16);
        cr_assert_eq(cluster_parley(&cluster, NULL, "restore confirm app/shop"), 0);
        cluster_advance(100);
        ASK(&shop, "follow", "'stream':'o/0','from':9", "'t':'GONE','reason':'restored'");
        append_all();
        ASK(&shop, "read", "'stream':'o/0','from':3,'epoch':1,'limit':1", "'records':[{'seq':3}]");
        ASK(&shop, "commit", "'stream':'o/0','consumer':'c','seq':2,'epoch':1", "'seq':2");
        ASK(&shop, "info", "'stream':'o/0','epoch':1", "'common':2");
        ASK(&shop, "follow", "'stream':'o/0','from':4,'epoch':1", gone);
        ASK(&shop, "commit", "'stream':'o/0','consumer':'c','seq':3,'epoch':1", gone);
        ASK(&shop, "retention", "'stream':'o/0','trim':4,'epoch':1", gone);
        ASK(&shop, "read", "'stream':'o/1','from':2,'epoch':1", "'t':'GONE','common':0");
    }
}

Test(follow, a_bare_seq_is_refused_after_a_restore_until_the_operator_confirms)
{
    const char *refused = "'t':'GONE','reason':'unconfirmed'";
    struct dir backups;
    char *out = NULL;
    append(0);
    back_up(&backups);
    append(0);
    restore(&backups, 16);
    append(0);
    append(0);
    ASK(&shop, "read", "'stream':'o/0','from':5", refused);
    ASK(&second, "commit", "'stream':'o/0','consumer':'c','seq':4", refused);
    ASK(&shop, "retention", "'stream':'o/0','trim':5", refused);
    ASK(&shop, "append", "'stream':'o/0','records':[''],'expect':6", refused);
    ASK(&shop, "read", "'stream':'o/0','from':1", "'last':6");
    CALL(&shop, "read", "'last':6", "'stream':'o/0','from':5,'epoch':%lld", number("epoch"));

    cr_assert_eq(cluster_parley(&cluster, &out, "restore confirm"), 0);
    cr_expect(strstr(out, "app/shop") != NULL && strstr(out, "signed-tokens") != NULL, "%s", out);
    free(out);
    cr_assert_eq(cluster_parley(&cluster, NULL, "restore confirm signed-tokens"), 0);
    cr_expect_neq(cluster_parley(&cluster, NULL, "restore confirm app/typo"), 0);
    ASK(&shop, "read", "'stream':'o/0','from':5", refused);
    cr_assert_eq(cluster_parley(&cluster, NULL, "restore confirm all"), 0);
    cluster_advance(100);
    ASK(&second, "read", "'stream':'o/0','from':5", "'records':[{},{}]");
}

Test(follow, a_prefix_position_survives_a_restore_into_more_partitions)
{
    struct follower behind = {&shop, .target = PREFIX}, shared = {&shop, "a", .target = PREFIX};
    json_int_t handled_behind[STREAMS], backed_up[STREAMS];
    struct dir backups;
    append_all();
    (void)step(&shared, 5);
    renew(&shared, "");
    memset(handled, 0, sizeof(handled));
    back_up(&backups);
    (void)step(&behind, 5);
    memcpy(handled_behind, handled, sizeof(handled));
    memcpy(backed_up, appended, sizeof(handled));
    for (int i = 0; i < STREAMS; i++)
        CALL(&shop, "append", "", "'stream':'other/%d','records':['']", i);
    struct follower level = behind;
    drain(&level);
    struct follower ahead = level;
    append(3);
    drain(&ahead);
    restore(&backups, 48);
    append_all();
    ask_page(&ahead, "'t':'GONE','reason':'restored'");
    (void)handle(&ahead, 0);
    renew(&shared, "'t':'LEASE'");
    shared = (struct follower){&shop, "a", .target = PREFIX};
    struct follower *followers[] = {&behind, &shared, &level, &ahead};
    for (size_t i = 0; i < ARRAY_COUNT(followers); i++) {
        memcpy(handled, i < 2 ? handled_behind : backed_up, sizeof(handled));
        drain(followers[i]);
        cr_expect(all_handled(), "follower %zu", i);
    }
}
