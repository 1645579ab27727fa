/* tests/chatd/files/files_test.c -- file uploads and downloads, on a real cluster of processes.
 *
 * Method: one node, two front-ends, and raw HTTP requests. A file that is uploaded through one
 * front-end is downloaded through the other. */
#include <criterion/criterion.h>
#include <poll.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "chatd/files/lease.h"
#include "chatd/limits/budget.h"
#include "log/base/bytes.h"
#include "log/base/sha.h"
#include "tests/chatd/files/files_rig.h"
#include "tests/chatd/lib/receiver.h"

#define NONE "f00000000000000000000000000000000"
#define SEND "{\"c\":\"%s\",\"n\":%d,\"k\":\"msg\",\"b\":{},\"media\":[{\"id\":\"%s\"}]}"

TestSuite(files, .init = files_set_up, .fini = files_tear_down, .timeout = 120);

/* Upload metadata for a file named bä"r.svg, of type image/svg+xml. */
#define DRAWING "filename YsOkInIuc3Zn,filetype aW1hZ2Uvc3ZnK3htbA=="

Test(files, only_authorized_users_can_download_a_file)
{
    char id[64];
    struct buf bytes = make_bytes(200000);
    announce(ALICE, bytes.len, DRAWING, id);
    cr_expect_str_eq(field("upload-offset"), "0");
    cr_expect_eq(get(ALICE, 2, id, ""), 404, "it is not there yet");
    cr_expect_eq(patch(CAROL, 1, id, 0, buf_bytes(&bytes)), 404);
    cr_expect_eq(patch(ALICE, 1, id, 0, (struct slice){bytes.data, 70000}), 204);
    cr_expect_str_eq(field("upload-offset"), "70000");
    cr_expect_eq(patch(ALICE, 2, id, 60000, (struct slice){bytes.data, 9}), 409);
    cr_expect_eq(patch(ALICE, 2, id, 70000, buf_bytes(&bytes)), 413);
    cr_expect_eq(patch(ALICE, 2, id, 70000, (struct slice){bytes.data + 70000, 130000}), 204);
    cr_expect_eq(get(ALICE, 1, id, ""), 200);
    cr_expect(slice_equal(body, buf_bytes(&bytes)));
    cr_expect_str_eq(field("content-type"), "image/svg+xml");
    cr_expect_str_eq(field("content-disposition"),
                     "attachment; filename=\"b___r.svg\"; filename*=UTF-8''b%C3%A4%22r.svg");
    cr_expect_not_null(strstr((char *)raw_response.data, "content-security-policy: sandbox\r\n"));
    cr_expect_eq(get(BOB, 2, id, ""), 404, "nobody told him of it");
    cr_expect_eq(get(CAROL, 2, id, ""), 404);

    cr_expect_eq(get(ALICE, 1, id, "Range: bytes=69990-70009\r\n"), 206);
    cr_expect(slice_equal(body, (struct slice){bytes.data + 69990, 20}));
    cr_expect_str_eq(field("content-range"), "bytes 69990-70009/200000");
    cr_expect_eq(get(ALICE, 1, id, "Range: bytes=-5\r\n"), 206);
    cr_expect(slice_equal(body, (struct slice){bytes.data + 199995, 5}));
    cr_expect_eq(get(ALICE, 1, id, "Range: bytes=200000-\r\n"), 416);
    cr_expect_eq(get(ALICE, 1, id, "Range: bytes=5-9\r\nIf-Range: \"x\"\r\n"), 200);
    buf_free(&bytes);
}

Test(files, a_long_name_is_shortened_and_a_type_keeps_its_parameters)
{
    char id[64];
    struct buf metadata = {0};
    /* Encode the video/webm type that is checked below, and a name of 132 Russian letters. */
    buf_str(&metadata, "filetype dmlkZW8vd2VibTsgY29kZWNzPSJ2cDgsIG9wdXMi,filename ");
    for (int i = 0; i < 44; i++)
        buf_str(&metadata, "0Y/Rj9GP"); /* яяя */
    buf_put(&metadata, "LndlYm0=", 9);  /* .webm */
    upload(ALICE, 10, (const char *)metadata.data, id);
    cr_expect_eq(get(ALICE, 1, id, ""), 200);
    cr_expect_str_eq(field("content-type"), "video/webm; codecs=\"vp8, opus\"");
    const char *name = strstr((char *)raw_response.data, "UTF-8''") + 7;
    cr_expect_eq(strncmp(name + 124 * strlen("%D1%8F"), "%D1%8F.webm\r", 12), 0, "%s", name);
    buf_free(&metadata);
}

Test(file_names, names_are_cut_at_a_character_and_types_cannot_hide_another)
{
    static const char *const TYPES[][2] = {{"audio/ogg;codecs=opus", "audio/ogg;codecs=opus"},
                                           {"image/png ; a=\"\", text/html", "image/png"},
                                           {"text/plain; name=\"я\"", "text/plain"},
                                           {"image/png,text/html", ""},
                                           {"image/png; a=\r\nb", ""},
                                           {"png; a=b/c", ""}};
    for (size_t i = 0; i < ARRAY_COUNT(TYPES); i++) {
        struct slice mime = slice_str(TYPES[i][0]);
        if (!file_mime_fit(&mime)) mime.len = 0;
        cr_expect(slice_is(mime, TYPES[i][1]), "%s", TYPES[i][0]);
    }
    struct buf name = {0};
    file_name_fit(slice_str("яяяяяяяяяяяяяяяяяяяяяяяяяяяяяяяя.tar.gz"), 64, &name);
    cr_expect(slice_is(buf_bytes(&name), "яяяяяяяяяяяяяяяяяяяяяяяяяяяя.tar.gz"));
    buf_free(&name);
}

/* ---- messages ---- */

/* Upload metadata for a file named a.txt, of type text/plain. */
#define NOTE "filename YS50eHQ=,filetype dGV4dC9wbGFpbg=="

/* The server's file metadata overrides the message's. The file is kept while any message references
 * it. */
Test(files, a_file_is_deleted_with_its_last_message)
{
    char id[64], line[128];
    upload(ALICE, 100, NOTE, id);
    cr_expect_eq(post(ALICE, "send",
                      "{\"c\":\"" CHAT "\",\"n\":1,\"k\":\"msg\",\"b\":{},"
                      "\"media\":[{\"id\":\"%s\",\"name\":\"x\",\"size\":1,\"w\":3}]}",
                      id),
                 200);
    cr_expect_eq(post(ALICE, "send",
                      "{\"c\":\"" CHAT "\",\"n\":2,\"k\":\"msg\",\"b\":{},"
                      "\"media\":[{\"id\":\"" NONE "\"}]}"),
                 422);
    cr_expect_eq(post(BOB, "send",
                      "{\"c\":\"d/bob/carol\",\"n\":1,\"k\":\"msg\",\"b\":{},"
                      "\"media\":[{\"id\":\"%s\"}]}",
                      id),
                 422, "it is not of that chat");
    cr_expect_eq(post(BOB, "hist", "{\"c\":\"" CHAT "\",\"from\":1}"), 200);
    cr_expect_not_null(strstr((char *)raw_response.data, "\"name\":\"a.txt\""));
    cr_expect_not_null(strstr((char *)raw_response.data, "\"size\":100"));
    cr_expect_not_null(strstr((char *)raw_response.data, "\"w\":3"));
    cr_expect_eq(get(BOB, 2, id, ""), 200);
    cr_expect_eq(get(CAROL, 2, id, ""), 404);

    cr_expect_eq(post(BOB, "send",
                      "{\"c\":\"d/bob/carol\",\"n\":2,\"k\":\"msg\","
                      "\"fwd\":{\"c\":\"" CHAT "\",\"s\":1}}"),
                 200);
    snprintf(line, sizeof(line), "GET /v1/files/%s?c=d/bob/carol", id);
    cr_expect_eq(ask(CAROL, 2, line, "", slice_str("")), 200);
    cr_expect_eq(post(ALICE, "send", "{\"c\":\"" CHAT "\",\"n\":3,\"k\":\"del\",\"re\":1}"), 200);
    cr_expect_eq(get(BOB, 2, id, ""), 404, "no message of this chat has it any more");
    run_gc_after(HOUR_MS, id);
    cr_expect_eq(ask(CAROL, 2, line, "", slice_str("")), 200);
    cr_expect_eq(post(BOB, "send", "{\"c\":\"d/bob/carol\",\"n\":3,\"k\":\"del\",\"re\":1}"), 200);
    run_gc_after(0, id);
    snprintf(line, sizeof(line), "HEAD /v1/files/%s", id);
    cr_expect_eq(ask(ALICE, 2, line, "Tus-Resumable: 1.0.0\r\n", slice_str("")), 200,
                 "another message may be on its way");
    run_gc_after(HOUR_MS, id);
    cr_expect_eq(ask(ALICE, 2, line, "Tus-Resumable: 1.0.0\r\n", slice_str("")), 404, "it is gone");
}

Test(files, a_new_member_cannot_read_files_of_earlier_messages)
{
    char group[64], id[64], line[256];
    cr_assert_eq(post(ALICE, "chat.new", "{\"key\":\"k\",\"users\":[\"bob\"]}"), 200);
    cr_assert_eq(sscanf(body.data, "{\"c\":\"%63[^\"]", group), 1);
    cr_assert_eq(post(ALICE, "file.new", "{\"c\":\"%s\",\"size\":0}", group), 200);
    cr_assert_eq(sscanf(body.data, "{\"id\":\"%63[^\"]", id), 1);
    cr_assert_eq(post(ALICE, "send", SEND, group, 1, id), 200);
    cr_assert_eq(post(ALICE, "chat.add", "{\"c\":\"%s\",\"users\":[\"carol\"]}", group), 200);
    snprintf(line, sizeof(line), "GET /v1/files/%s?c=%s", id, group);
    cr_expect_eq(ask(BOB, 2, line, "", slice_str("")), 200);
    cr_expect_eq(ask(CAROL, 2, line, "", slice_str("")), 404);
    cr_expect_eq(post(CAROL, "send", SEND, group, 1, id), 422, "nor by sending it herself");
    cr_expect_eq(post(BOB, "send", SEND, group, 1, id), 200);
    cr_expect_eq(ask(CAROL, 2, line, "", slice_str("")), 200);
}

/* ---- knowing a file's hash does not grant access to it ---- */

#define ABC_SHA "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"

static void make_group(char group[64])
{
    cr_assert_eq(post(ALICE, "chat.new", "{\"key\":\"k\",\"users\":[\"bob\"]}"), 200);
    cr_assert_eq(sscanf(body.data, "{\"c\":\"%63[^\"]", group), 1);
}

/* Announce a file with the hash of "abc". Returns the response's `known` flag. */
static bool announce_by_hash(int who, const char *chat, char id[64])
{
    cr_assert_eq(
        post(who, "file.new", "{\"c\":\"%s\",\"size\":3,\"sha256\":\"" ABC_SHA "\"}", chat), 200);
    cr_assert_eq(sscanf(body.data, "{\"id\":\"%63[^\"]", id), 1);
    return strstr(body.data, "\"known\":true") != NULL;
}

static int download(int who, const char *id)
{
    char line[128];
    snprintf(line, sizeof(line), "GET /v1/files/%s", id);
    return ask(who, 2, line, "", slice_str(""));
}

static void expect_hash_opens_nothing(int who, const char *chat, const char *id, const char *when)
{
    char own[64];
    (void)announce_by_hash(who, chat, own);
    cr_expect_str_neq(own, id, "%s", when);
    cr_expect_eq(download(who, id), 404, "%s", when);
    cr_expect_eq(download(who, own), 404, "%s", when);
    cr_expect_eq(post(who, "file.put", "{\"id\":\"%s\"}", id), 404, "%s", when);
}

Test(files, a_hash_finds_only_a_file_that_the_user_can_read)
{
    char group[64], id[64], same[64];
    make_group(group);
    cr_expect_not(announce_by_hash(ALICE, group, id));
    cr_expect_not(announce_by_hash(BOB, group, same), "her upload has only begun");
    cr_assert_eq(patch(ALICE, 1, id, 0, slice_str("abc")), 204);
    expect_hash_opens_nothing(BOB, group, id, "before she sends it");
    cr_assert_eq(post(ALICE, "send", SEND, group, 1, id), 200);
    cr_expect(announce_by_hash(BOB, group, same));
    cr_expect_str_eq(same, id, "the chat has it once");
    cr_expect_eq(post(BOB, "file.put", "{\"id\":\"%s\"}", id), 200);
    cr_assert_eq(post(ALICE, "chat.add", "{\"c\":\"%s\",\"users\":[\"carol\"]}", group), 200);
    expect_hash_opens_nothing(CAROL, group, id, "she joined later");
    cr_assert_eq(post(ALICE, "send", "{\"c\":\"%s\",\"n\":2,\"k\":\"del\",\"re\":2}", group), 200);
    expect_hash_opens_nothing(BOB, group, id, "the message is deleted");
    cr_expect_eq(post(BOB, "send", SEND, group, 1, id), 422);

    (void)announce_by_hash(BOB, group, same); /* Uploading the bytes gives Bob his own copy. */
    cr_expect_eq(patch(BOB, 1, same, 0, slice_str("abc")), 204);
    cr_expect_eq(post(BOB, "send", SEND, group, 2, same), 200);
    cr_expect_eq(download(CAROL, same), 200);
}

Test(files, the_same_bytes_under_another_name_keep_that_name)
{
    static const char *const NAMES[] = {"a.txt", "b.txt", "c.txt", "d.txt"};
    static const char NEW[] =
        "{\"c\":\"%s\",\"size\":3,\"name\":\"%s\",\"sha256\":\"" ABC_SHA "\"}";
    char group[64], id[64];
    make_group(group);
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++) {
        cr_assert_eq(post(ALICE, "file.new", NEW, group, NAMES[i]), 200);
        cr_assert_eq(sscanf(body.data, "{\"id\":\"%63[^\"]", id), 1);
        cr_assert_eq(post(ALICE, "file.get", "{\"id\":\"%s\"}", id), 200);
        cr_expect_not_null(strstr(body.data, NAMES[i]), "%s", (const char *)body.data);
        cr_assert_eq(post(ALICE, "file.new", NEW, group, NAMES[i]), 200);
        cr_expect_not_null(strstr(body.data, id), "a retry finds the same file");
    }
}

/* ---- transfers follow the user's current rights ---- */

static void file_new(int who, const char *chat, size_t size, char id[64])
{
    cr_assert_eq(post(who, "file.new", "{\"c\":\"%s\",\"size\":%zu}", chat, size), 200);
    cr_assert_eq(sscanf(body.data, "{\"id\":\"%63[^\"]", id), 1);
}

static void set_bob_role(const char *group, const char *role)
{
    cr_assert_eq(
        post(ALICE, "chat.role", "{\"c\":\"%s\",\"users\":[\"bob\"],\"role\":\"%s\"}", group, role),
        200);
}

Test(files, an_upload_cannot_continue_without_write_access)
{
    char group[64], id[64], *out = NULL;
    make_group(group);
    file_new(BOB, group, 3, id);
    set_bob_role(group, "reader");
    cr_expect_eq(patch(BOB, 2, id, 0, slice_str("a")), 403);
    cr_expect_eq(post(BOB, "file.put", "{\"id\":\"%s\"}", id), 403);
    set_bob_role(group, "member");
    cr_assert_eq(cluster_parley(&cluster, &out, "user mute bob --hours 1"), 0, "%s", out);
    free(out);
    cr_expect_eq(post(BOB, "file.put", "{\"id\":\"%s\"}", id), 423);
    cr_expect_eq(post(BOB, "file.new", "{\"c\":\"%s\",\"size\":3}", group), 423);
    cr_expect_eq(patch(BOB, 1, id, 0, slice_str("a")), 423);
    cr_assert_eq(post(ALICE, "chat.kick", "{\"c\":\"%s\",\"users\":[\"bob\"]}", group), 200);
    cr_expect_eq(post(BOB, "file.put", "{\"id\":\"%s\"}", id), 404);
}

/* Both users send one byte at a time until they get a response. The uploads then take longer than
 * LEASE_MS, after which the server checks access again. */
Test(files, a_running_upload_ends_when_its_user_is_banned)
{
    enum { BYTES = 80, CHUNK = 70000, PAUSE_MS = 50 };
    struct ws ws[2];
    char group[64], id[64], line[128];
    struct buf bytes = make_bytes(CHUNK);
    make_group(group);
    for (int who = ALICE; who <= BOB; who++) {
        struct buf request = {0};
        file_new(who, group, CHUNK + BYTES, id);
        snprintf(line, sizeof(line), "PATCH /v1/files/%s", id);
        put_request(&request, who, line, OCTETS "Upload-Offset: 0\r\n", buf_bytes(&bytes),
                    CHUNK + BYTES);
        ws_connect(&ws[who], cluster_front(&cluster, 2));
        ws_write(&ws[who], buf_bytes(&request));
        buf_free(&request);
    }
    snprintf(line, sizeof(line), "HEAD /v1/files/%s", id);
    for (int tries = 0; strtoul(field("upload-offset"), NULL, 10) == 0; tries++) {
        cr_assert_lt(tries, 10000);
        cr_assert_eq(ask(BOB, 1, line, "Tus-Resumable: 1.0.0\r\n", slice_str("")), 200);
    }
    cr_assert_eq(post(ALICE, "chat.ban", "{\"c\":\"%s\",\"users\":[\"bob\"]}", group), 200);
    for (int i = 0; i < BYTES; i++) {
        cr_assert_not(ws_waits(&ws[ALICE], PAUSE_MS));
        ws_write(&ws[ALICE], slice_str("x"));
        if (!ws_waits(&ws[BOB], 0)) ws_write(&ws[BOB], slice_str("x"));
    }
    cr_expect_eq(http_answer(&ws[ALICE], NULL), 204);
    cr_expect_eq(http_answer(&ws[BOB], NULL), 404);
    buf_free(&bytes);
}

static size_t read_to_the_end(struct ws *ws)
{
    static char bytes[64 * 1024];
    size_t total = 0;
    for (ssize_t got; ws_waits(ws, -1) && (got = read(ws->fd, bytes, sizeof(bytes))) > 0;)
        total += (size_t)got;
    ws_close(ws);
    return total;
}

/* The file is larger than the socket buffers, so the three downloads stall while the test does not
 * read. The test resumes them after LEASE_MS, when the server has to check access again. */
Test(files, a_running_download_ends_when_its_user_loses_access)
{
    struct buf bytes = make_bytes((size_t)12 * 1000 * 1000);
    struct ws ws[PEOPLE];
    char group[64], id[64], line[128], *out = NULL;
    make_group(group);
    cr_assert_eq(post(ALICE, "chat.add", "{\"c\":\"%s\",\"users\":[\"carol\"]}", group), 200);
    file_new(ALICE, group, bytes.len, id);
    cr_assert_eq(patch(ALICE, 1, id, 0, buf_bytes(&bytes)), 204);
    cr_assert_eq(post(ALICE, "send", SEND, group, 1, id), 200);
    snprintf(line, sizeof(line), "GET /v1/files/%s", id);
    for (int who = 0; who < PEOPLE; who++) {
        struct buf request = {0};
        put_request(&request, who, line, "", slice_str(""), 0);
        ws_connect(&ws[who], cluster_front(&cluster, 2));
        ws_write(&ws[who], buf_bytes(&request));
        cr_assert(ws_waits(&ws[who], WS_WAIT_MS));
        buf_free(&request);
    }
    cr_assert_eq(post(ALICE, "chat.kick", "{\"c\":\"%s\",\"users\":[\"bob\"]}", group), 200);
    cr_assert_eq(cluster_parley(&cluster, &out, "user deactivate carol"), 0, "%s", out);
    (void)poll(NULL, 0, LEASE_MS); /* Let the cached access checks expire. */
    cr_expect_gt(read_to_the_end(&ws[ALICE]), bytes.len);
    cr_expect_lt(read_to_the_end(&ws[BOB]), bytes.len);
    cr_expect_lt(read_to_the_end(&ws[CAROL]), bytes.len);
    free(out);
    buf_free(&bytes);
}

/* ---- whatever can be sent can be reported, forwarded and read back ---- */

static void repeat(struct buf *out, const char *text, unsigned count)
{
    while (count-- > 0)
        buf_put(out, text, strlen(text));
}

static void alice_sends(struct buf *request)
{
    cr_assert_eq(ask(ALICE, 1, "POST /v1/send", "", buf_bytes(request)), 200, "%s",
                 (const char *)body.data);
    buf_free(request);
}

static void edit_to_the_longest(int n, int re)
{
    struct buf request = {0};
    char text[128];
    snprintf(text, sizeof(text),
             "{\"c\":\"" CHAT "\",\"n\":%d,\"k\":\"edit\",\"re\":%d,\"b\":{\"text\":\"", n, re);
    repeat(&request, text, 1);
    repeat(&request, "x", 32750);
    repeat(&request, "\"}}", 1);
    alice_sends(&request);
}

/* Append a very large `media` field with ten files. Their names consist of control characters,
 * which take six bytes each in JSON. Each file also has a custom field full of numbers such as 1e5.
 * These would get longer if the server re-encoded them. `id` receives the last file's id. */
static void put_long_media(struct buf *request, char id[64])
{
    struct buf name = {0};
    char item[128];
    repeat(&name, "\\u0001", 255);
    repeat(request, "\"media\":[", 1);
    for (int i = 0; i < 10; i++) {
        cr_assert_eq(post(ALICE, "file.new", "{\"c\":\"" CHAT "\",\"size\":0,\"name\":\"%.*s\"}",
                          (int)name.len, name.data),
                     200);
        cr_assert_eq(sscanf(body.data, "{\"id\":\"%63[^\"]", id), 1);
        snprintf(item, sizeof(item), "%s{\"id\":\"%s\",\"w\":[", i == 0 ? "" : ",", id);
        repeat(request, item, 1);
        repeat(request, "1e5,", 390);
        repeat(request, "0.1]}", 1);
    }
    repeat(request, "]", 1);
    buf_free(&name);
}

/* Append a `ment` field with `count` user ids of the maximum length. */
static void put_long_mentions(struct buf *request, int count)
{
    char item[80];
    repeat(request, ",\"ment\":[", 1);
    for (int i = 0; i < count; i++) {
        snprintf(item, sizeof(item), "\"u%063d\"%s", i, i + 1 < count ? "," : "]");
        repeat(request, item, 1);
    }
}

/* The root and two replies, including their tags, are too large for a single read. */
Test(files, a_thread_of_the_longest_messages_is_read_back)
{
    char id[64], text[128];
    for (int n = 1; n <= 3; n++) {
        struct buf request = {0};
        snprintf(text, sizeof(text),
                 "{\"c\":\"" CHAT "\",\"n\":%d,\"k\":\"msg\",%s\"b\":{\"text\":\"", n,
                 n > 1 ? "\"th\":1," : "");
        repeat(&request, text, 1);
        repeat(&request, "x", 27000);
        repeat(&request, "\"},", 1);
        put_long_media(&request, id);
        put_long_mentions(&request, 54);
        repeat(&request, "}", 1);
        alice_sends(&request);
    }
    cr_expect_eq(post(BOB, "hist", "{\"c\":\"" CHAT "\",\"th\":1,\"limit\":2}"), 200);
    cr_expect_not_null(strstr(body.data, "\"more\":true"));
}

Test(files, the_longest_media_with_the_longest_edit_is_reported_and_forwarded)
{
    struct buf request = {0};
    char id[64], item[128];
    repeat(&request, "{\"c\":\"" CHAT "\",\"n\":1,\"k\":\"msg\",\"b\":{},", 1);
    put_long_media(&request, id);
    repeat(&request, "}", 1);
    alice_sends(&request);
    edit_to_the_longest(2, 1);
    cr_expect_eq(post(BOB, "hist", "{\"c\":\"" CHAT "\",\"fold\":true}"), 200);
    cr_expect_not_null(strstr(body.data, "1e5,0.1]"), "numbers are passed on as they were sent");
    cr_expect_eq(post(BOB, "report", "{\"c\":\"" CHAT "\",\"s\":1}"), 200);
    cr_expect_eq(
        post(BOB, "send",
             "{\"c\":\"d/bob/carol\",\"n\":1,\"k\":\"msg\",\"fwd\":{\"c\":\"" CHAT "\",\"s\":1}}"),
        200);
    snprintf(item, sizeof(item), "GET /v1/files/%s?c=d/bob/carol", id);
    cr_expect_eq(ask(CAROL, 2, item, "", slice_str("")), 200);
}

/* Deleted messages keep their tags, so 20 of them with many mentions fill a whole page of results.
 * The garbage collector must read past that page to find the remaining message. */
Test(files, a_file_stays_while_a_message_after_many_deleted_ones_carries_it)
{
    enum { DELETED = 20 };
    char id[64], text[160];
    upload(ALICE, 100, NOTE, id);
    for (int n = 1; n <= DELETED + 1; n++) {
        struct buf request = {0};
        snprintf(text, sizeof(text), SEND, CHAT, n, id);
        buf_put(&request, text, strlen(text) - 1);
        put_long_mentions(&request, 60);
        repeat(&request, "}", 1);
        alice_sends(&request);
    }
    for (int seq = 1; seq <= DELETED; seq++)
        cr_assert_eq(post(ALICE, "send", "{\"c\":\"" CHAT "\",\"n\":%d,\"k\":\"del\",\"re\":%d}",
                          DELETED + 1 + seq, seq),
                     200);
    run_gc_after(HOUR_MS, id);
    cr_expect_eq(get(BOB, 2, id, ""), 200);
}

/* A removal must purge (forget) the file's attributes, because only purged attributes are erased
 * from the disk within a day (tests/log/trim_test.c). */
Test(files, concurrent_removals_finish_and_purge_the_name)
{
    char id[64];
    upload(ALICE, 100, NOTE, id);
    cr_expect(remove_twice(id));
    cr_expect_eq(get(ALICE, 1, id, ""), 404);
}

/* ---- failures ---- */

/* A front-end is killed during an upload. The other front-end resumes the upload, and its SHA-256
 * check must also cover the bytes that were uploaded before. */
Test(files, an_upload_resumes_on_another_front_end)
{
    enum { BYTES = 3 * 1000 * 1000 };
    char id[64], line[512], metadata[256], hex[2 * SHA_BYTES + 1], sum[128] = "";
    struct buf bytes = make_bytes(BYTES), request = {0};
    struct sha sha;
    uint8_t digest[SHA_BYTES];
    struct ws ws;
    sha_init(&sha);
    sha_256(&sha, buf_bytes(&bytes), digest);
    sha_close(&sha);
    for (size_t i = 0; i < SHA_BYTES; i++)
        snprintf(hex + 2 * i, 3, "%02x", digest[i]);
    sodium_bin2base64(sum, sizeof(sum), (unsigned char *)hex, strlen(hex),
                      sodium_base64_VARIANT_ORIGINAL);
    snprintf(metadata, sizeof(metadata), "sha256 %s", sum);
    announce(ALICE, BYTES, metadata, id);
    snprintf(line, sizeof(line), "PATCH /v1/files/%s", id);
    put_request(&request, ALICE, line, OCTETS "Upload-Offset: 0\r\n",
                (struct slice){bytes.data, BYTES / 2}, BYTES);
    ws_connect(&ws, cluster_front(&cluster, 1));
    ws_write(&ws, buf_bytes(&request));
    snprintf(line, sizeof(line), "HEAD /v1/files/%s", id);
    size_t at = 0;
    for (int tries = 0; at == 0; tries++) {
        cr_assert_lt(tries, 10000);
        cr_assert_eq(ask(ALICE, 2, line, "Tus-Resumable: 1.0.0\r\n", slice_str("")), 200);
        at = strtoul(field("upload-offset"), NULL, 10);
    }
    cluster_kill(&cluster, "chatd", 1, SIGKILL);
    ws_close(&ws);
    /* Retry on 409, because pending writes of the killed front-end may still advance the offset. */
    int status = 409;
    for (int tries = 0; status == 409; tries++) {
        cr_assert_lt(tries, 1000);
        cr_assert_eq(ask(ALICE, 2, line, "Tus-Resumable: 1.0.0\r\n", slice_str("")), 200);
        at = strtoul(field("upload-offset"), NULL, 10);
        status = patch(ALICE, 2, id, at, (struct slice){bytes.data + at, BYTES - at});
    }
    cr_expect_eq(status, 204, "%s", (char *)raw_response.data);
    cr_expect_eq(get(ALICE, 2, id, ""), 200);
    cr_expect(slice_equal(body, buf_bytes(&bytes)));
    snprintf(line, sizeof(line), SEND, CHAT, 1, id);
    cr_expect_eq(ask(ALICE, 2, "POST /v1/send", "", slice_str(line)), 200);
    snprintf(line, sizeof(line), "Upload-Length: %d\r\nUpload-Metadata: %s\r\n", BYTES, metadata);
    cr_expect_eq(ask(BOB, 2, "POST /v1/files?c=" CHAT, line, slice_str("")), 201);
    cr_expect_str_eq(field("location") + strlen("/v1/files/"), id, "the chat has it once");
    cr_expect_eq(strtoul(field("upload-offset"), NULL, 10), BYTES);
    buf_free(&request);
    buf_free(&bytes);
}

/* A digest of 64 zeros, which matches no file. */
#define ZEROES                                                                                    \
    "sha256 MDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAw" \
    "MA=="

Test(files, oversized_and_invalid_uploads_are_refused_and_cleaned_up)
{
    char id[64], other[64], line[128];
    restart_front(&cluster, 1, "--file-bytes-max 1000 --file-quota 1500");
    cr_expect_eq(ask(ALICE, 1, "OPTIONS /v1/files", "", slice_str("")), 204);
    cr_expect_str_eq(field("tus-version"), "1.0.0");
    cr_expect_str_eq(field("tus-extension"), "creation,expiration,termination");
    cr_expect_str_eq(field("tus-max-size"), "1000");
    cr_expect_eq(ask(ALICE, 1, "POST /v1/files?c=" CHAT, "Upload-Length: 1001\r\n", slice_str("")),
                 413);
    cr_expect_eq(ask(ALICE, 1, "POST /v1/files?c=" CHAT, "", slice_str("")), 400);
    cr_expect_eq(ask(CAROL, 1, "POST /v1/files?c=" CHAT, "Upload-Length: 9\r\n", slice_str("")),
                 404);
    upload(ALICE, 1000, NOTE, id);
    cr_expect_eq(ask(ALICE, 1, "POST /v1/files?c=" CHAT, "Upload-Length: 501\r\n", slice_str("")),
                 429);
    cr_expect_eq(post(ALICE, "me.files", "{}"), 200);
    cr_expect_not_null(strstr((char *)raw_response.data, "{\"used\":1000,\"max\":1500}"));
    snprintf(line, sizeof(line), "DELETE /v1/files/%s", id);
    cr_expect_eq(ask(BOB, 1, line, "", slice_str("")), 404);
    cr_expect_eq(ask(ALICE, 1, line, "", slice_str("")), 204);
    cr_expect_eq(get(ALICE, 1, id, ""), 404);
    cr_expect_eq(post(ALICE, "me.files", "{}"), 200);
    cr_expect_not_null(strstr((char *)raw_response.data, "{\"used\":0,"));

    announce(ALICE, 1000, ZEROES, id);
    struct buf bytes = make_bytes(1000);
    cr_expect_eq(patch(ALICE, 1, id, 0, buf_bytes(&bytes)), 422, "another digest was told");
    announce(ALICE, 1000, ZEROES, other);
    cr_expect_str_eq(other, id);
    cr_expect_str_eq(field("upload-offset"), "0");
    /* After a day, the abandoned upload is removed, which frees its quota. */
    run_gc_after((int64_t)25 * HOUR_MS, id);
    announce(ALICE, 1000, NOTE, other);
    buf_free(&bytes);
}

/* The S3 server never responds. This also checks that the front-end can shut down while S3 requests
 * are pending. */
Test(files, a_store_that_hangs_does_not_hold_up_other_requests)
{
    enum { FILES = POOL_REQUESTS_MAX, NEW = 2, PUT = 3, OTHER = 4 };
    char options[256], ids[FILES][64];
    struct receiver store;
    struct talker alice;
    receiver_open(&store);
    dir_put(&cluster.dir, "s3-login", 0, slice_str("id:secret\n"));
    snprintf(options, sizeof(options),
             "--limit-user 0 --files s3 --s3 http://127.0.0.1:%u/chat --s3-login %s/s3-login",
             store.port, cluster.dir.path);
    restart_front(&cluster, 1, options);
    connect_as(&alice, &cluster, "alice", "d1", 1);
    for (int i = 0; i < FILES; i++) {
        say(&alice, "{\"i\":%d,\"file.new\":{\"c\":\"" CHAT "\",\"size\":1}}", NEW);
        json_t *tree = answer(&alice, NEW);
        snprintf(ids[i], sizeof(ids[i]), "%s",
                 json_string_value(json_object_get(json_object_get(tree, "ok"), "id")));
        json_decref(tree);
    }
    for (int i = 0; i < FILES; i++)
        say(&alice, "{\"i\":%d,\"file.put\":{\"id\":\"%s\"}}", PUT, ids[i]);
    receiver_take(&store);

    say(&alice, "{\"i\":%d,\"me.files\":{}}", OTHER);
    json_t *first = hear(&alice, "i");
    cr_expect_eq(json_integer_value(json_object_get(first, "i")), OTHER);
    json_decref(first);
    ws_close(&alice.ws);
    cluster_kill(&cluster, "chatd", 1, SIGTERM);
    receiver_close(&store);
}
