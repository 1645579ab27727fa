/* tests/chatd/streams/stream_lifetime_test.c -- idempotency keys, their expiry, and deleted
 * streams. The tests run in virtual time. */
#include <signal.h>

#include "chatd/db/cluster.h"
#include "chatd/streams/deletion.h"
#include "chatd/streams/usage.h"
#include "log/base/bytes.h"
#include "tests/chatd/streams/shop.h"

enum { SECOND = 1000, MINUTE = 60 * SECOND };

static bool after_downtime;

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap option prescribes these names.
__typeof__(db_expiry_ms) __real_db_expiry_ms, __wrap_db_expiry_ms;

int64_t __wrap_db_expiry_ms(struct task *task)
{
    return __real_db_expiry_ms(task) - (after_downtime ? 600 * MINUTE : 0);
}
// NOLINTEND(bugprone-reserved-identifier)

TestSuite(lifetime, .init = set_up, .fini = tear_down, .timeout = 600);

#define APPEND(who, fields, members) ASK(who, "append", "'stream':'s'," fields, members)

/* The restart makes a front-end notice the setting without its pause of a minute. */
static void set_key_ttl(const char *ttl)
{
    PARLEY(0, "namespace set shop --key-ttl %s", ttl);
    ws_close(&second.ws);
    restart_front(&cluster, 2, "");
    connect_with(&second, &cluster, token, 2);
}

static bool has_rows(struct store_query query)
{
    struct buf rows = read_rows(&cluster, query);
    bool any = rows.len > 0;
    buf_free(&rows);
    return any;
}

/* ---- keys ---- */

Test(lifetime, reuse_is_detected_after_the_records_are_trimmed)
{
    APPEND(&shop, "'records':['a'],'key':'k','keys':[],'counts':[]", "'last':1,'epoch':1");
    APPEND(&shop, "'records':['a'],'producer':'p','n':1", "'last':2");
    ASK(&shop, "retention", "'stream':'s','trim':3", "");
    APPEND(&shop, "'records':['b'],'key':'k'", "'t':'REUSED'");
    APPEND(&shop, "'records':['b'],'producer':'p','n':1", "'t':'REUSED'");
    APPEND(&shop, "'records':['a'],'key':'k'", "'last':1,'duplicate':true");
}

Test(lifetime, a_request_with_many_keys_covers_the_leading_ones)
{
    APPEND(&shop, "'records':['a','b','B'],'keys':['a','b'],'counts':[1,2]", "'first':1,'last':3");
    APPEND(&shop, "'records':['b','B'],'key':'b'", "'first':2,'last':3,'duplicate':true");
    APPEND(&shop, "'records':['a','b','B','c'],'keys':['a','b','c'],'counts':[1,2,1]",
           "'first':1,'last':3,'duplicate':true");
    APPEND(&shop, "'records':['c','d','a','e'],'keys':['c','d','a','e']", "'first':4,'last':5");
    APPEND(&shop, "'records':['a','c'],'keys':['a','c']", "'last':1,'duplicate':true");
    APPEND(&shop, "'records':['c','?'],'keys':['c','d']", "'last':4,'duplicate':true");
    APPEND(&shop, "'records':['?','e'],'keys':['d','e']", "'t':'REUSED'");
    APPEND(&shop, "'records':['e','e'],'keys':['e','e']", "'first':6,'last':6");
    APPEND(&shop, "'records':['?'],'key':'f','expect':1", "'t':'HEAD'");
    APPEND(&shop, "'records':['f','g'],'keys':['f','g']", "'first':7,'last':7");
    cr_expect_eq(used(), 1024 + 6 * 128 + 7 * 65);

    APPEND(&shop, "'records':['x','y'],'keys':['x']", "'t':'FIELD'");
    APPEND(&shop, "'records':['x','y'],'keys':['x',7]", "'t':'FIELD'");
    APPEND(&shop, "'records':['x'],'keys':['x','y'],'counts':[2,-1]", "'t':'FIELD'");
    APPEND(&shop, "'records':['x'],'keys':{'x':'x'}", "'t':'FIELD'");
    APPEND(&shop, "'records':['x'],'counts':[1]", "'t':'FIELD'");
    APPEND(&shop, "'records':['x'],'keys':['x'],'expect':7", "'t':'FIELD'");

    PARLEY(0, "namespace set shop --quota 1500");
    cluster_advance(100);
    APPEND(&shop, "'records':['e','x'],'keys':['e','x']", "'last':6,'duplicate':true");
    APPEND(&shop, "'records':['x','y'],'keys':['x','y']", "'t':'QUOTA'");
}

/* Version 0.4 stored a key without a digest, and did not pack the records. */
Test(lifetime, keys_from_before_the_upgrade_stay_valid)
{
    char producer[APP_KEY_PRODUCER_BYTES];
    struct txn_record record = {.flags = RECORD_COUNTED, .payload = slice_str("a")};
    APPEND(&shop, "'records':['first']", "'last':1");
    put_txn(&cluster, (struct txn){.stream = slice_str("app/shop/s"),
                                   .producer = app_key_producer(slice_str("a"), producer),
                                   .n = 1,
                                   .records = &record,
                                   .records_count = 1});
    APPEND(&shop, "'records':['a','b'],'keys':['a','b']", "'last':2,'duplicate':true");
}

Test(lifetime, expired_keys_free_a_full_namespace_that_nobody_writes)
{
    enum { STREAMS = DB_PARALLEL_MAX + 2 }; /* More than one page. */
    for (int i = 2; i < STREAMS; i++)
        receive(&shop, SEND(&shop, "append", "'stream':'%d','records':[''],'key':'k'", i), "");
    APPEND(&shop, "'records':[''],'key':'k'", "'last':1");
    APPEND(&shop, "'records':[''],'producer':'p','n':1", "'last':2");
    ASK(&shop, "append", "'stream':'t','records':[''],'producer':'p','n':1,'expect':9",
        "'t':'HEAD'");
    PARLEY(0, "namespace set shop --quota %lld", used());
    set_key_ttl("16s");
    cluster_advance(14 * SECOND);
    APPEND(&shop, "'records':[''],'key':'k'", "'duplicate':true");
    APPEND(&shop, "'records':[''],'key':'new'", "'t':'QUOTA'");
    cluster_advance(10 * SECOND);
    APPEND(&shop, "'records':[''],'producer':'p','n':2", "'t':'GAP','n':0");
    ASK(&shop, "info", "'stream':'t','producer':'p'", "'n':0");
    cr_expect_eq(used(), STREAMS * (json_int_t)(1024 + 64));
    APPEND(&shop, "'records':['other'],'key':'k'", "'last':3");
}

Test(lifetime, a_busy_stream_keeps_the_keys_of_one_ttl_and_its_active_producers)
{
    set_key_ttl("8s");
    for (int n = 1; n <= 30; n++) {
        receive(&shop,
                SEND(&shop, "append", "'stream':'s','records':[''],'producer':'p','n':%d", n), "");
        receive(&shop, SEND(&shop, "append", "'stream':'s','records':[''],'key':'%d'", n), "");
        if (n > 8)
            receive(&shop, SEND(&shop, "append", "'stream':'s','records':[''],'key':'%d'", n - 8),
                    "'duplicate':true");
        cluster_advance(950);
    }
    ASK(&shop, "list", "", "");
    cr_expect_leq(number("used"), 1024 + 60 * 64 + 12 * 128);
}

Test(lifetime, a_clock_that_jumps_ahead_expires_nothing)
{
    APPEND(&shop, "'records':['a'],'key':'k'", "");
    set_key_ttl("40s");
    cluster_advance(2 * SECOND);
    cr_assert(has_rows(query_attributes(slice_str("app/shop/s"), slice_str("expiry"), 1)));
    cluster_set_clock_forward((uint64_t)600 * MINUTE);
    cluster_advance(12 * SECOND);
    APPEND(&shop, "'records':['a'],'key':'k'", "'duplicate':true");
}

Test(lifetime, while_the_trusted_time_lags_old_keys_stay_but_use_no_quota)
{
    after_downtime = true;
    APPEND(&shop, "'records':['a'],'key':'k'", "");
    set_key_ttl("1s");
    for (int i = 0; i < 20; i++) { /* More rounds than there are marks. */
        receive(&shop, SEND(&shop, "append", "'stream':'s','records':['a'],'key':'%d'", i), "");
        cluster_advance(1100);
    }
    cr_expect_eq(used(), 1024 + 21 * 65);
    APPEND(&shop, "'records':['a'],'key':'k'", "'duplicate':true");
    after_downtime = false;
    cluster_advance(2 * SECOND);
    APPEND(&shop, "'records':['a'],'key':'19'", "'last':22");
}

/* ---- deletion ---- */

Test(lifetime, a_deleted_stream_frees_everything_and_its_numbering_continues)
{
    APPEND(&shop, "'records':['a','b'],'key':'k'", "");
    ASK(&shop, "commit", "'stream':'s','consumer':'c','seq':1", "");
    ASK(&shop, "retention", "'stream':'s','max_bytes':9000", "");
    put_attribute(&cluster, "app/shop/s",
                  (struct txn_set){.key = slice_str("restored/7"), .value = slice_str("1")});
    PARLEY(0, "namespace set shop --quota %lld", used());
    APPEND(&shop, "'records':['c'],'expect':2,'epoch':7", "'t':'GONE','common':1");
    ASK(&shop, "delete", "'stream':'s','expect':2,'epoch':7", "'t':'GONE','common':1");
    ASK(&shop, "delete", "'stream':'s','expect':0", "'t':'HEAD','last':2");
    for (int i = 0; i < 2; i++)
        ASK(&shop, "delete", "'stream':'s','expect':2", "'last':2");
    ASK(&shop, "delete", "'stream':'missing'", "'last':0");
    ASK(&second, "list", "", "'streams':[],'used':0");
    ASK(&second, "commit", "'stream':'s','consumer':'late','seq':2", "");
    cr_expect_eq(used(), 0);
    ASK(&shop, "info", "'stream':'s','epoch':7", "'consumers':[],'max_bytes':0,'common':1");
    ASK(&shop, "read", "'stream':'s','from':1", "'records':[],'next':3");
    ASK(&shop, "read", "'stream':'s','from':2", "'t':'TRIM','first':3");

    APPEND(&shop, "'records':['c'],'key':'k','expect':0", "'first':3");
    APPEND(&second, "'records':['d'],'expect':0", "'t':'HEAD','last':3");
    APPEND(&shop, "'records':['d'],'expect':1,'epoch':7", "'t':'HEAD','last':3");
    ASK(&shop, "delete", "'stream':'s','expect':2", "'t':'HEAD','last':3");
    ASK(&shop, "follow", "'stream':'s','from':1", "'records':[{'seq':3}]");
    cr_expect_eq(used(), 1024 + 128 + 65);
    ASK(&shop, "commit", "'stream':'s','consumer':'c','seq':0", "");
    ASK(&shop, "consume", "'stream':'s','consumer':'c','instance':'i'", "'records':[{'seq':3}]");
    ASK(&shop, "retention", "'stream':'s','trim':4", "");
    ASK(&shop, "read", "'stream':'s','from':1", "'t':'TRIM','first':4");
    APPEND(&shop, "'records':['d'],'expect':0", "'t':'HEAD','last':3");
}

Test(lifetime, any_write_of_a_worker_that_missed_the_deletion_lists_the_stream_again)
{
    static const struct {
        const char *op, *fields;
        int bytes;
    } WRITES[] = {{"append", "'stream':'s','records':['a'],'producer':'p','n':1", 128 + 65},
                  {"commit", "'stream':'s','consumer':'c','seq':0", 128},
                  {"retention", "'stream':'s','max_bytes':9000", 0}};
    for (size_t i = 0; i < ARRAY_COUNT(WRITES); i++) {
        APPEND(&second, "'records':['a']", "");
        PARLEY(0, "stream delete shop/s --yes");
        ASK(&second, WRITES[i].op, WRITES[i].fields, "");
        cr_expect_eq(used(), 1024 + WRITES[i].bytes, "%s", WRITES[i].op);
    }
}

/* Each append arrives at another moment of the lookups for the earlier ones. */
Test(lifetime, appends_that_expect_a_deleted_stream_keep_their_order)
{
    enum { APPENDS = 12 };
    APPEND(&shop, "'records':['a']", "");
    ASK(&shop, "delete", "'stream':'s'", "");
    for (int i = 0; i < APPENDS; i++) {
        (void)SEND(&shop, "append", "'stream':'s','records':['a'],'expect':0");
        (void)SEND(&shop, "append", "'stream':'s','records':['b'],'expect':%d", 2 + i);
        cluster_step();
        cluster_step();
    }
    cluster_advance(100);
    ASK(&second, "info", "'stream':'s'", "'last':14");
}

/* The deletion of `half` stops before it updates the catalog, and that of `kept` before it begins.
 * The writer of `s` dies before it notices that the stream is no longer listed. */
Test(lifetime, the_catalog_recovers_from_crashes_around_a_deletion)
{
    struct txn_record queued[] = {{.payload = slice_str("shop/half")},
                                  {.payload = slice_str("shop/kept")},
                                  {.payload = slice_str("shop/half")}};
    struct txn_set mark = {.key = slice_str(APP_DELETED), .flags = TXN_SET_STAMP};
    fill(&shop, "half", 1, 100);
    fill(&shop, "kept", 1, 100);
    fill(&second, "s", 1, 100);
    cluster_advance(2 * SECOND);
    put_txn(&cluster, (struct txn){.stream = slice_str(DELETIONS_STREAM),
                                   .records = queued,
                                   .records_count = ARRAY_COUNT(queued)});
    put_txn(&cluster, (struct txn){.stream = slice_str("app/shop/half"),
                                   .trim = INT64_MAX,
                                   .sets = &mark,
                                   .sets_count = 1});
    ASK(&shop, "delete", "'stream':'s'", "");
    fill(&second, "s", 1, 100);
    cluster_kill(&cluster, "chatd", 2, SIGKILL);
    ASK(&shop, "list", "", "'streams':[{'name':'half'},{'name':'kept'}]");
    cluster_set_clock_forward((uint64_t)2 * MINUTE);
    cluster_restart_chatd(&cluster, 2);
    cr_expect_eq(used(), 2 * (json_int_t)(1024 + 100));
    ASK(&shop, "list", "", "'streams':[{'name':'kept'},{'name':'s'}]");
    cr_expect_not(has_rows(query_records(slice_str(DELETIONS_STREAM), 0, 1)));
}

Test(lifetime, many_deletions_leave_no_tombstones_in_the_catalog)
{
    PARLEY(0, "namespace set shop --throttle off");
    for (int i = 0; i < 2 * CATALOG_DELETIONS_MIN; i++)
        (void)SEND(&shop, "append", "'stream':'%d','records':['']", i);
    for (int i = 0; i < 2 * CATALOG_DELETIONS_MIN; i++)
        receive(&shop, 0, "");
    for (int i = 0; i < CATALOG_DELETIONS_MIN; i++)
        (void)SEND(&shop, "delete", "'stream':'%d'", 2 * i);
    for (int i = 0; i < CATALOG_DELETIONS_MIN; i++)
        receive(&shop, 0, "'last':1");
    ASK(&shop, "list", "'limit':1000", "");
    cr_expect_eq(json_array_size(json_object_get(result, "streams")), CATALOG_DELETIONS_MIN);
    cluster_kill(&cluster, "chatd", 2, SIGKILL);
    cluster_set_clock_forward((uint64_t)2 * MINUTE);
    cluster_restart_chatd(&cluster, 2);
    cr_expect_eq(used(), CATALOG_DELETIONS_MIN * (json_int_t)(1024 + 64));
    struct buf all = read_rows(&cluster, query_page(STORE_CHANGES, slice_str("app/shop"), 1000));
    struct slice rows = buf_bytes(&all);
    unsigned entries_count = 0; /* Including tombstones. */
    for (struct item_view item; next_item(&rows, &item);)
        entries_count += slice_starts(item.key, CATALOG_ENTRY);
    cr_expect_eq(entries_count, CATALOG_DELETIONS_MIN);
    buf_free(&all);
}
