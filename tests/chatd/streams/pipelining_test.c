/* tests/chatd/streams/pipelining_test.c -- attachments, `after` and /v1/appends, as PROTOCOL.md
 * describes them. The libraries' tests cover the binary pages. */
#include <criterion/criterion.h>
#include <signal.h>

#include "chatd/operations.h"
#include "chatd/proto/attachment.h"
#include "chatd/streams/app_stream.h"
#include "tests/chatd/streams/shop.h"

static void set_up_binary(void)
{
    set_up();
    ws_close(&shop.ws);
    ws_connect(&shop.ws, cluster_front(&cluster, 1));
    cr_assert_eq(ws_upgrade(&shop.ws, "/ws", "Sec-WebSocket-Protocol: parley.v1.binary\r\n"), 101);
    say(&shop, "%s", json("{'i':1,'hello':{'v':[1,1],'dev':'d','tok':'%s'}}", token));
    receive(&shop, 1, "");
}

TestSuite(pipelining, .init = set_up_binary, .fini = tear_down);

#define BYTES(literal) ((struct slice){literal, sizeof(literal) - 1})

/* Add a request to the frame, and return its number. */
static int put_request(struct buf *frame, const char *op, const char *fields, struct slice attached)
{
    buf_str(frame, json("{'i':%d,'stream.%s':{'stream':'s'%s}}", ++last_id, op, fields));
    attachment_header(buf_grow(frame, ATTACHMENT_HEADER_BYTES), attached.len);
    buf_append(frame, attached);
    return last_id;
}

static void send_frame(struct buf *frame)
{
    ws_send_frame(&shop.ws, WS_BINARY, true, buf_bytes(frame));
    buf_free(frame);
}

static void ask_attached(const char *op, const char *fields, struct slice attached,
                         const char *members)
{
    struct buf frame = {0};
    int id = put_request(&frame, op, fields, attached);
    send_frame(&frame);
    receive(&shop, id, members);
}

static void ask_sized(unsigned count, uint16_t size, const char *members)
{
    struct buf list = {0};
    buf_u16(&list, (uint16_t)count);
    for (unsigned i = 0; i < count; i++)
        buf_u16(&list, size);
    memset(buf_grow(&list, (size_t)count * size), '\n', (size_t)count * size);
    ask_attached("append", "", buf_bytes(&list), members);
    buf_free(&list);
}

Test(pipelining, attached_records_equal_those_in_json)
{
    struct buf frame = {0};
    int first = put_request(&frame, "append", ",'key':'a'", BYTES("\2\0\3\0\0\0{\n}"));
    int next = put_request(&frame, "append", ",'key':'b'", BYTES("\1\0\2\0\0\n"));
    send_frame(&frame);
    receive(&shop, first, "'first':1,'last':2");
    receive(&shop, next, "'first':3");
    ASK(&shop, "read", "'stream':'s'",
        "'records':[{'data':'{\\n}'},{'data':''},{'base64':'AAo='}]");
    ASK(&shop, "append", "'stream':'s','key':'a','records':['{\\n}','']", "'duplicate':true");
}

Test(pipelining, a_bad_attachment_is_refused_and_the_connection_stays)
{
    ask_attached("append", "", BYTES(""), "'t':'FIELD'");
    ask_attached("append", "", BYTES("\1\0\2\0x"), "'t':'FIELD'");
    ask_attached("append", "", BYTES("\1\0\1\0xy"), "'t':'FIELD'");
    ask_attached("append", ",'records':['x']", BYTES("\1\0\1\0x"), "'t':'FIELD'");
    ask_attached("read", "", BYTES("\1\0\1\0x"), "'t':'FIELD'");
    ask_sized(0, 0, "'t':'FIELD'");
    ask_sized(APP_BATCH_MAX + 1, 1, "'t':'FIELD'");
    ask_sized(1, APP_RECORD_BYTES_MAX + 1, "'t':'BIG'");
    ask_sized(6, APP_RECORD_BYTES_MAX, "'t':'BIG'");
    ask_sized(APP_BATCH_MAX, (ATTACHMENT_BYTES_MAX - 2) / APP_BATCH_MAX - 2, "'first':1");
}

/* Send an append that comes after the previous request. */
static int append_next(const char *fields)
{
    int after = last_id++;
    say(&shop, "%s",
        json("{'i':%d,'after':%d,'stream.append':{'stream':'s',%s}}", last_id, after, fields));
    return last_id;
}

Test(pipelining, a_request_runs_only_if_the_one_before_it_has_succeeded)
{
    cluster_hold_link(&cluster, 1);
    int first = append_next("'key':'a','records':['a']");
    append_next("'key':'b','records':['b']");
    append_next("'key':'c','records':['c'],'expect':1");
    append_next("'key':'d','records':['d']");
    cluster_advance(10);
    cluster_release_link(&cluster, 1);
    receive(&shop, first, "'last':1");
    receive(&shop, first + 1, "'last':2");
    receive(&shop, first + 2, "'t':'HEAD'");
    receive(&shop, first + 3, "'t':'GAP'");
    receive(&shop, append_next("'key':'e','records':['e']"), "'t':'GAP'");
    ASK(&shop, "append", "'stream':'s','key':'d','records':['d']", "'last':3");
    receive(&shop, append_next("'key':'e','records':['e']"), "'last':4");
}

Test(pipelining, a_message_is_not_stored_after_a_refused_one)
{
    struct talker ann;
    connect_as(&ann, &cluster, "ann", "phone", 1);
    say(&ann, "%s",
        json("{'i':2,'send':{'c':'d/ann/ann','key':'a','k':'msg','b':{},'if_head':7}}\n"
             "{'i':3,'after':2,'send':{'c':'d/ann/ann','key':'b','k':'msg','b':{}}}"));
    receive(&ann, 2, "'t':'HEAD'");
    receive(&ann, 3, "'t':'GAP'");
    ws_close(&ann.ws);
}

Test(pipelining, held_requests_are_limited_by_their_size)
{
    enum { RECORD_BYTES = 32000, TOO_MANY = (8 << 20) / RECORD_BYTES + 1 };
    static char fields[RECORD_BYTES + 32];
    snprintf(fields, sizeof(fields), "'records':['%*s']", RECORD_BYTES, "");
    SEND(&shop, "follow", "'stream':'s'");
    for (int i = 0; i < TOO_MANY; i++)
        append_next(fields);
    receive(&shop, 0, "'t':'RATE'");
}

Test(pipelining, a_response_that_covers_only_some_keys_counts_as_a_failure)
{
    ASK(&shop, "append", "'stream':'s','key':'a','records':['a']", "'last':1");
    int partial = append_next("'keys':['a','b'],'records':['a','b']");
    int next = append_next("'key':'c','records':['c']");
    receive(&shop, partial, "'last':1,'duplicate':true");
    receive(&shop, next, "'t':'GAP'");
}

Test(pipelining, held_requests_end_with_their_connection)
{
    ASK(&shop, "append", "'stream':'s','records':['a']", "'last':1");
    cluster_hold_link(&cluster, 1);
    append_next("'records':['b']");
    append_next("'records':['c']");
    cluster_advance(10);
    ws_close(&shop.ws);
    cluster_advance(10);
    cluster_release_link(&cluster, 1);
    cluster_advance(100);
    ASK(&second, "info", "'stream':'s'", "'last':2");
}

/* ---- POST /v1/appends ---- */

#define APPEND_TO_S "{'stream.append':{'stream':'s','records':['x']}"

static void post_appends(const char *headers, const char *body, int status, const char *members)
{
    struct browser b = {.cluster = &cluster};
    char fields[512];
    snprintf(fields, sizeof(fields), "Authorization: Bearer %s\r\n%s", token, headers);
    cr_assert_eq(post_with(&b, 1, "appends", fields, json("%s", body)), status, "%.80s", body);
    json_t *wanted = json_loads(json("{%s}", members), 0, NULL);
    if (!matches(b.body, wanted))
        cr_assert_fail("wanted %s, got %.900s", members, json_dumps(b.body, 0));
    json_decref(wanted);
    browser_close(&b);
}

static void post_copies(unsigned count, int status, const char *members)
{
    struct buf body = {0};
    for (unsigned i = 0; i < count; i++)
        buf_str(&body, APPEND_TO_S "}\n");
    buf_u8(&body, 0);
    post_appends("", (const char *)body.data, status, members);
    buf_free(&body);
}

Test(pipelining, each_append_of_a_post_has_its_own_result)
{
    post_appends("",
                 APPEND_TO_S "}\n" APPEND_TO_S ",'i':1}\n" APPEND_TO_S ",'after':1}\n" APPEND_TO_S
                             ",'deadline':1}\n" APPEND_TO_S ",'stream.delete':{}}\n" APPEND_TO_S
                             "\n{'stream.append':{'stream':'t','records':['x'],'expect':5}}",
                 200,
                 "'results':[{'ok':{'last':1}},{'err':{'t':'FIELD'}},{'err':{'t':'FIELD'}},"
                 "{'err':{'t':'FIELD'}},{'err':{'t':'FRAME'}},{'err':{'t':'FRAME'}},"
                 "{'err':{'t':'HEAD'}}]");
    post_appends("Parley-Deadline: 1\r\n", APPEND_TO_S "}", 200,
                 "'results':[{'err':{'t':'EXPIRED'}}]");
    ASK(&shop, "info", "'stream':'s'", "'last':1");
}

Test(pipelining, a_malformed_or_unauthorized_post_appends_nothing)
{
    post_appends("", "", 400, "'t':'FRAME'");
    post_appends("", "\n", 400, "'t':'FRAME'");
    post_appends(
        "", APPEND_TO_S "}\n{'stream.delete':{'stream':'s'}}", 400,
        "'t':'FRAME','msg':'request 2 must start with {\\'stream.append\\': nothing was appended'");
    post_appends("Parley-Request-Id: 0123456789abcdef\r\n", APPEND_TO_S "}", 422, "'t':'FIELD'");
    post_copies(FRAME_LINES_MAX + 1, 400, "'t':'FRAME'");
    token[strlen(token) - 2] ^= 1;
    post_copies(2, 401, "'t':'AUTH'");
    ASK(&shop, "append", "'stream':'s','records':['x']", "'first':1");
}

/* With one worker, all POSTs share a session. A new one could not start while the link is held. */
static void restart_with_one_worker(const char *options)
{
    ws_close(&shop.ws);
    cluster_kill(&cluster, "chatd", 1, SIGKILL);
    cluster_restart_chatd_with(&cluster, 1, json("--workers 1 %s", options));
    cluster_settle(&cluster);
}

Test(pipelining, a_post_counts_as_one_connection_until_its_appends_have_ended)
{
    restart_with_one_worker("--limit-connections 1");
    post_copies(FRAME_LINES_MAX, 200, "");
    post_copies(FRAME_LINES_MAX, 200, "");
    ASK(&second, "info", "'stream':'s'", "'last':512");
    cluster_hold_link(&cluster, 1);
    post_copies(1, 200, "'results':[{'err':{'t':'UNKNOWN'}}]");
    post_copies(1, 429, "'t':'RATE'");
}

Test(pipelining, a_stalled_append_does_not_hold_back_the_other_results)
{
    const char *body = APPEND_TO_S ",'id':'0123456789abcdef'}\n{'stream.append':{}}";
    restart_with_one_worker("");
    post_copies(1, 200, "'results':[{'ok':{'last':1}}]");
    cluster_hold_link(&cluster, 1);
    post_appends("", body, 200, "'results':[{'err':{'t':'UNKNOWN'}},{'err':{'t':'FIELD'}}]");
    cluster_release_link(&cluster, 1);
    post_appends("", body, 200, "'results':[{'ok':{'last':2,'duplicate':true}},{'err':{}}]");
}

/* The request starts with a full budget, and needs several times that. */
Test(pipelining, listing_many_lagging_consumers_pauses_while_the_budget_is_overdrawn)
{
    fill(&shop, "s", 100, 1000);
    for (int i = 0; i < 16; i++)
        receive(&shop, SEND(&shop, "reset", "'consumer':'c%d','prefix':'','position':'start'", i),
                "");
    ws_close(&second.ws);
    restart_front(&cluster, 2, "--limit-cpu 2 --spare-capacity off");
    connect_with(&second, &cluster, token, 2);
    cluster_advance(1000);
    int id = SEND(&second, "consumers", "%s", "");
    cr_expect_not(ws_waits(&second.ws, 1000));
    receive(&second, id, "");
    cr_expect_eq(json_array_size(json_object_get(result, "consumers")), 16);
}
