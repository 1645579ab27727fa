/* tests/chatd/notify/notify_test.c -- which messages notify a user who is away, and when. */
#include "chatd/notify/preferences.h"

#include <criterion/criterion.h>
#include <jansson.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <time.h>

#include "chatd/notify/apns.h"
#include "chatd/notify/browser.h"
#include "chatd/notify/email/digest_due.h"
#include "chatd/notify/email/digest_text.h"
#include "chatd/notify/plain_text.h"
#include "chatd/notify/rules.h"
#include "chatd/notify/service.h"
#include "chatd/proto/time_zone.h"
#include "log/base/bytes.h"

enum { HOUR_MS = 3600000 };
static const int64_t NOON_MS = 1782907200000; /* 1 July 2026, 12:00 UTC. */

Test(prefs, round_trip_and_reject_truncated_data)
{
    const struct prefs prefs = {
        .rule = PREFS_MENTIONS, .from = 1, .to = 1439, .zone = "Asia/Tokyo"};
    struct prefs read;
    struct buf value = {0};
    prefs_encode(&prefs, &value);
    cr_assert_eq(prefs_decode(buf_bytes(&value), &read), 0);
    cr_expect_eq(read.rule, PREFS_MENTIONS);
    cr_expect_eq(read.to, 1439);
    cr_expect_str_eq(read.zone, "Asia/Tokyo");
    for (size_t len = 0; len < value.len; len++)
        cr_expect_eq(prefs_decode((struct slice){value.data, len}, &read), ERR_CORRUPT);
    buf_free(&value);
}

static struct news *news_of(const char *payload)
{
    const struct record_view record = {.seq = 1,
                                       .kind = EVENT_MSG,
                                       .producer = slice_str("alice/phone"),
                                       .payload = slice_str(payload)};
    return news_make(slice_str("d/alice/bob"), &record);
}

Test(news, imported_messages_do_not_notify)
{
    cr_expect_null(news_of("{\"text\":\"Hello\"},\"ment\":[\"bob\"],\"at\":1500000000000"));
    struct news *news = news_of("{\"text\":\"Hello\",\"at\":1500000000000}");
    cr_assert_not_null(news, "what stands in the body is the client's");
    news_release(news);
}

Test(news, literal_signs_stay_in_an_email)
{
    static const char *const CASES[][2] = {
        {"[[2,5]]", "> \u00e9 *a* b\n"},
        {"[null,[\"a\"],[-1,1e300],[9,1],[6,99999999999]]", "> \u00e9 a *b*\n"},
        {"7", "> \u00e9 a b\n"}};
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        char body[128];
        snprintf(body, sizeof(body), "{\"text\":\"\u00e9 *a* *b*\",\"literal\":%s}", CASES[i][0]);
        struct news *news = news_of(body);
        struct buf email = {0};
        news_write(news, NOTICES_WHOLE, slice_str("Alice"), slice_str(""));
        digest_write_chat(&email, "https://chat.test", news, 1);
        buf_u8(&email, 0);
        cr_expect_not_null(strstr((char *)email.data, CASES[i][1]), "%s", (char *)email.data);
        cr_expect(slice_is(buf_bytes(&news->text), "\u00e9 *a* *b*"));
        buf_free(&email);
        news_release(news);
    }
}

Test(news, marks_inside_a_word_are_left_out_of_an_email)
{
    struct news *news = news_of(
        "{\"text\":\"\u00e9 un_believ_able a**b**c d_e_f\","
        "\"boundaries\":[12,4,null,-1,18,23,99999]}");
    struct buf email = {0};
    news_write(news, NOTICES_WHOLE, slice_str("Alice"), slice_str(""));
    digest_write_chat(&email, "https://chat.test", news, 1);
    buf_u8(&email, 0);
    cr_expect_not_null(strstr((char *)email.data, "> \u00e9 unbelievable abc d_e_f\n"), "%s",
                       (char *)email.data);
    buf_free(&email);
    news_release(news);
}

Test(news, an_encrypted_message_has_no_text)
{
    for (enum org_notices shown = NOTICES_WHOLE; shown <= NOTICES_NAMED; shown++) {
        struct news *news = news_of("{\"text\":\"Hello\"},\"encrypted\":true");
        news_write(news, shown, slice_str("Alice"), slice_str(""));
        buf_u8(&news->notice, 0);
        const char *notice = (const char *)news->notice.data;
        cr_expect_eq(news->text.len, 0);
        cr_expect_null(strstr(notice, "text"));
        cr_expect_eq(strstr(notice, "\"encrypted\":true") != NULL, shown == NOTICES_WHOLE);
        news_release(news);
    }
}

/* Test the worst cases of JSON escaping: a control character takes six bytes, and a quote takes
 * two. */
Test(news, the_longest_notice_fits_what_a_push_service_takes)
{
    static const char *const ESCAPES[] = {"\\u0001", "\\\""}, BYTES[] = {1, '"'};
    for (size_t i = 0; i < ARRAY_COUNT(BYTES); i++) {
        char label[256];
        struct buf body = {0};
        memset(label, BYTES[i], sizeof(label));
        buf_put(&body, "{\"text\":\"", 9);
        for (unsigned k = 0; k < 2 * NEWS_TEXT_BYTES_MAX; k++)
            buf_put(&body, ESCAPES[i], strlen(ESCAPES[i]));
        buf_put(&body, "\"}", 3);
        struct news *news = news_of((const char *)body.data);
        const struct slice text = {label, sizeof(label)};
        news_write(news, NOTICES_WHOLE, text, text);
        cr_expect_gt(news->notice.len, NEWS_TEXT_BYTES_MAX);
        cr_expect_leq(news->notice.len, WEBPUSH_TEXT_BYTES_MAX);
        news_release(news);
        buf_free(&body);
    }
}

/* ---- digests ---- */

/* Return the state of a user who has digests enabled and an unread message from noon. */
static struct digest_state unread_since_noon(void)
{
    return (struct digest_state){.address = slice_str("zoe@example.org"),
                                 .secret = slice_str("x"),
                                 .chats = {{.first = {1, NOON_MS}}},
                                 .chats_count = 1};
}

Test(digest, is_due_an_hour_after_the_message_and_the_last_activity)
{
    struct digest_state state = unread_since_noon();
    cr_expect_eq(digest_due_ms(&state, HOUR_MS, NOON_MS), NOON_MS + HOUR_MS);
    state.seen_ms = NOON_MS + 5;
    cr_expect_eq(digest_due_ms(&state, HOUR_MS, NOON_MS + HOUR_MS), NOON_MS + HOUR_MS + 5);
    state.progress.claimed_ms = NOON_MS + 2 * HOUR_MS;
    cr_expect_eq(digest_due_ms(&state, HOUR_MS, NOON_MS + HOUR_MS), NOON_MS + 2 * HOUR_MS,
                 "another worker sends it");
    state.prefs = (struct prefs){.from = 14 * 60, .to = 16 * 60};
    cr_expect_gt(digest_due_ms(&state, HOUR_MS, NOON_MS + 3 * HOUR_MS), NOON_MS + 3 * HOUR_MS,
                 "quiet hours");
    state.off = true;
    cr_expect_eq(digest_due_ms(&state, HOUR_MS, NOON_MS), DIGEST_NEVER);
}

Test(digest, is_not_repeated_until_the_user_returns_or_reads)
{
    struct digest_state state = unread_since_noon();
    state.progress.sent_ms = NOON_MS - HOUR_MS;
    state.earlier_unread = true;
    cr_expect_eq(digest_due_ms(&state, HOUR_MS, NOON_MS), DIGEST_NEVER);
    state.seen_ms = NOON_MS - 1;
    cr_expect_eq(digest_due_ms(&state, HOUR_MS, NOON_MS), NOON_MS + HOUR_MS);
    state.seen_ms = 0;
    state.earlier_unread = false;
    cr_expect_eq(digest_due_ms(&state, HOUR_MS, NOON_MS), NOON_MS + HOUR_MS);
}

/* ---- providers ---- */

/* Older versions support only Web Push, and would mistake a mobile app's device token for a URL.
 * Their decoder must therefore reject a mobile subscription. */
Test(prefs, mobile_subscriptions_do_not_decode_as_web_push)
{
    const struct subscription app = {.way = NOTICE_FCM, .address = slice_str("token")};
    struct subscription read;
    struct buf value = {0};
    subscription_encode(&app, &value);
    cr_assert_eq(subscription_decode(buf_bytes(&value), &read), 0);
    cr_expect(read.way == NOTICE_FCM && slice_equal(read.address, app.address));
    struct reader r = reader_of(buf_bytes(&value));
    (void)read_u64(&r);
    (void)read_slice(&r, SUBSCRIPTION_ADDRESS_BYTES_MAX);
    cr_expect(r.failed);
    buf_free(&value);
}

Test(apns, a_token_is_kept_for_20_minutes_and_not_for_an_hour)
{
    static const int64_t MINUTES[] = {0, 20, 59};
    const struct front_apns config = {(char[]){"https://127.0.0.1"}, EVP_EC_gen("P-256"),
                                      (char[]){"KEY"}, (char[]){"TEAM"}, (char[]){"app"}};
    const struct subscription to = {.way = NOTICE_APNS, .address = slice_str("ab")};
    struct news *news = news_withdrawal(slice_str("d/alice/bob"), 1);
    struct notice_request requests[ARRAY_COUNT(MINUTES)] = {0};
    struct apns apns = {0};
    for (size_t i = 0; i < ARRAY_COUNT(MINUTES); i++) {
        const struct notice notice = {.to = &to,
                                      .news = news,
                                      .topic = "0123456789abcdef",
                                      .now_ms = NOON_MS + MINUTES[i] * 60000};
        apns_write(&apns, &config, &notice, &requests[i]);
    }
    cr_expect_str_eq(requests[1].headers[0], requests[0].headers[0]);
    cr_expect_str_neq(requests[2].headers[0], requests[0].headers[0]);
    for (size_t i = 0; i < ARRAY_COUNT(MINUTES); i++)
        notice_request_free(&requests[i]);
    apns_close(&apns);
    news_release(news);
    EVP_PKEY_free(config.key);
}

/* Get a VAPID token, and return true if it equals `last`. That proves it was cached, because ECDSA
 * signatures are randomized. */
static bool token_reused(struct vapid *vapid, const char *origin, int64_t minutes, struct buf *last)
{
    struct slice header = vapid_authorize(
        vapid, slice_str(origin), slice_str("https://chat.example"), NOON_MS + minutes * 60000);
    bool reused = slice_equal(header, buf_bytes(last));
    buf_keep(last, header);
    return reused;
}

Test(webpush, a_token_is_reused_for_an_hour_in_a_bounded_cache)
{
    struct buf key = {0}, last = {0}, other = {0};
    char origin[32];
    vapid_make(&key);
    struct vapid *vapid = vapid_open(buf_bytes(&key));
    (void)token_reused(vapid, "https://a", 0, &last);
    buf_keep(&other, buf_bytes(&last));
    cr_expect_not(token_reused(vapid, "https://b", 0, &other));
    cr_expect(token_reused(vapid, "https://a", 59, &last));
    cr_expect_not(token_reused(vapid, "https://a", 60, &last));
    cr_expect_not(token_reused(vapid, "https://a", 1, &last), "the clock was set back");
    for (unsigned i = 0; i < WEBPUSH_TOKENS_MAX; i++) {
        snprintf(origin, sizeof(origin), "https://host%u", i);
        (void)token_reused(vapid, origin, 1, &other);
    }
    cr_expect(token_reused(vapid, origin, 1, &other));
    cr_expect_not(token_reused(vapid, "https://a", 1, &last), "it was evicted");
    vapid_close(vapid);
    buf_free(&key);
    buf_free(&last);
    buf_free(&other);
}

Test(webpush, the_contact_is_an_https_origin_if_there_is_one)
{
    struct front_config config = {.origins = {(char[]){"http://a"}, (char[]){"https://b"}},
                                  .origins_count = 2};
    cr_expect(
        slice_equal(browser_contact(&config, slice_str("https://c")), slice_str("https://b")));
    config.origins_count = 1;
    cr_expect(
        slice_equal(browser_contact(&config, slice_str("https://c")), slice_str("https://c")));
}

/* APNs gets more requests than its concurrency limit, and responds to none. */
Test(service, a_hung_service_is_marked_down_and_blocks_no_other)
{
    struct services all = {0};
    struct service_link apple[SERVICE_IN_FLIGHT_MAX + 1], google;
    for (size_t i = 0; i < ARRAY_COUNT(apple); i++) {
        service_join(&all, &apple[i], NOTICE_APNS, "");
        service_queue(&all, &apple[i], 0);
    }
    for (size_t i = 0; i < SERVICE_IN_FLIGHT_MAX; i++)
        cr_assert_eq(service_next(&all), &apple[i]);
    service_join(&all, &google, NOTICE_FCM, "");
    service_queue(&all, &google, SERVICE_SILENT_MS);
    cr_expect_eq(service_next(&all), &google);
    cr_expect_null(service_next(&all));
    cr_expect(service_down(&apple[0], SERVICE_SILENT_MS));
    cr_expect_not(service_down(&google, SERVICE_SILENT_MS));
    service_ended(&all, &google, true, SERVICE_SILENT_MS);
    service_leave(&all, &google);
    service_cancel(&all, &apple[SERVICE_IN_FLIGHT_MAX]);
    for (size_t i = 0; i < ARRAY_COUNT(apple); i++) {
        if (i < SERVICE_IN_FLIGHT_MAX) service_ended(&all, &apple[i], false, SERVICE_SILENT_MS);
        service_leave(&all, &apple[i]);
    }
}

Test(digest, an_excerpt_is_plain_text_with_an_ellipsis_and_an_encoded_link)
{
    char body[2000];
    struct buf out = {0};
    snprintf(body, sizeof(body), "{\"text\":\"**Look** %01800d\"}", 0);
    struct news *news = news_of(body);
    snprintf(news->chat, sizeof(news->chat), "d/joe+x@example.org/zoe");
    news_write(news, NOTICES_WHOLE, slice_str("Joe"), slice_str(""));
    digest_write_chat(&out, "https://x.test", news, 1);
    buf_u8(&out, 0);
    cr_expect(starts_with((char *)out.data, "From Joe\n> Look 000"));
    cr_expect_not_null(
        strstr((char *)out.data, "0\u2026\nhttps://x.test/#chat=d/joe%2Bx%40example.org/zoe&s="));
    buf_free(&out);
    news_release(news);
}

Test(digest, only_markup_is_removed)
{
    static const char *const CASES[][2] = {
        {"## A **bold _plan_**, ~~not~~ \\*this\\*", "A bold plan, not \\*this\\*"},
        {"see [*it*](https://x.test/_a_/b).", "see it (https://x.test/_a_/b)."},
        {"`*a*`\n```sh\n# rm *a*\n```\n*b*", "*a*\n# rm *a*\nb"},
        {"Try: ```\n*a*\n``` *b*\n```ls\npwd```", "Try: \n*a*\n b\nls\npwd"},
        {"\u2060*a\u2060*\n\u2060# b", "*a*\n# b"},
        {"\u2060*https://x.test/a\u2060* cut\u2060", "*https://x.test/a* cut"},
        {"\u2060```a`b`` *c*", "`a`b c"},
        {"```\n\u2060```\n*a*\n```", "```\n*a*"},
        {"`rm \u2060*`\n```\n\u2060- a\u2060b\n```", "rm *\n- a\u2060b"},
        {"`npm i \u2060@a/b \u2060\uff20c` \u2060@d \u2060\uff20e",
         "npm i @a/b \uff20c @d \uff20e"},
        {"*a \u2060* b* [c\u2060](https://x.test)", "a * b [c](https://x.test)"},
        {"\\\\server\\share a\\.b __init__ '*' or '*'"},
        {"COUNT(*) > COUNT(*), t.*, u.* and ``` in a sentence"},
        {"2*3*4 a_b_c ~/x ~/y #general\n\n* one * two [x] **cut \\"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        struct buf out = {0};
        plain_text(slice_str(CASES[i][0]), &out);
        cr_expect(slice_is(buf_bytes(&out), CASES[i][CASES[i][1] != NULL]), "%.*s", (int)out.len,
                  (char *)out.data);
        buf_free(&out);
    }
}

/* ---- cases shared with the web client ---- */

static void for_each_case(const char *section, void (*check)(json_t *table, json_t *row, size_t i))
{
    json_t *table = json_load_file(PARLEY_SOURCE "/tests/lib/notifications.json", 0, NULL);
    json_t *rows = json_object_get(table, section);
    cr_assert_gt(json_array_size(rows), 0);
    for (size_t i = 0; i < json_array_size(rows); i++)
        check(table, json_array_get(rows, i), i);
    json_decref(table);
}

static const char *cell(json_t *row, const char *name)
{
    return json_string_value(json_object_get(row, name));
}

static bool cell_is(json_t *row, const char *name, const char *value)
{
    return strcmp(cell(row, name), value) == 0;
}

/* Build a test case's message, with the tags that chatd/messages/send_commit.c would write. */
static struct news *news_of_case(json_t *message)
{
    char body[100], key[CHAT_KEY_BYTES];
    const char *named = cell(message, "ment");
    bool follows = json_is_true(json_object_get(message, "follows"));
    snprintf(body, sizeof(body), "{\"text\":\"%s\"}", cell(message, "text"));
    struct news *news = news_of(body);
    news->thread = (seq_t)json_integer_value(json_object_get(message, "th"));
    news->broadcast = json_is_true(json_object_get(message, "broadcast"));
    bool in_reply = named != NULL && news->thread != 0;
    news->tags.len = 0;
    buf_varint(&news->tags, in_reply ? 2 : 1);
    buf_slice(&news->tags, slice_str(named != NULL ? named : follows ? "zoe" : "other"));
    if (in_reply) buf_slice(&news->tags, reply_mention_tag(key, slice_str(named)));
    return news;
}

static void check_rules(json_t *table, json_t *row, size_t number)
{
    static const enum chat_notify_rule OWN[PREFS_RULES] = {CHAT_NOTIFY_ALL, CHAT_NOTIFY_MENTIONS,
                                                           CHAT_NOTIFY_NOTHING};
    json_t *messages = json_object_get(table, "messages"), *notified = json_array();
    struct buf keywords = {0}, blocked = {0};
    keywords_load(&keywords, slice_str("[\"outage\"]"));
    struct rules rules = {.user = slice_str("zoe"),
                          .reachable = true,
                          .keywords = buf_bytes(&keywords),
                          .mine = {.muted = !cell_is(row, "muted", "no"),
                                   .until_ms = cell_is(row, "muted", "expired")}};
    for (enum prefs_rule rule = 0; rule < PREFS_RULES; rule++) {
        if (cell_is(row, "rule", PREFS_RULE_NAMES[rule])) rules.prefs.rule = rule;
        if (cell_is(row, "own", PREFS_RULE_NAMES[rule])) rules.mine.rule = OWN[rule];
    }
    for (size_t i = 0; i < json_array_size(messages); i++) {
        json_t *message = json_array_get(messages, i);
        struct news *news = news_of_case(message);
        news->direct = cell_is(row, "chat", "direct");
        rules_block(&blocked, news_sender(news), true);
        rules_block(&blocked, slice_str("other"), true);
        rules_block(&blocked, news_sender(news), json_is_true(json_object_get(row, "blocked")));
        rules.blocked = buf_bytes(&blocked);
        if (rules_match(&rules, news, &(struct org){0}, NOON_MS))
            json_array_append(notified, json_object_get(message, "name"));
        news_release(news);
    }
    cr_expect(json_equal(notified, json_object_get(row, "notifies")), "row %zu", number);
    json_decref(notified);
    buf_free(&blocked);
    buf_free(&keywords);
}

static void check_pause(json_t *table, json_t *row, size_t number)
{
    struct digest_state state = unread_since_noon();
    struct tm at = {0}, from = {0}, to = {0};
    const char *rest = strptime(cell(row, "quiet"), "%R-", &from);
    (void)table;
    if (rest != NULL) cr_assert_not_null(strptime(rest, "%R", &to));
    cr_assert_not_null(strptime(cell(row, "at"), "%FT%TZ", &at));
    int64_t now_ms = (int64_t)timegm(&at) * 1000;
    state.chats[0].first.time_ms = now_ms - HOUR_MS;
    state.quiet_ms = now_ms + json_integer_value(json_object_get(row, "dnd_left_ms"));
    state.prefs.from = (uint16_t)(from.tm_hour * 60 + from.tm_min);
    state.prefs.to = (uint16_t)(to.tm_hour * 60 + to.tm_min);
    json_t *days = json_object_get(row, "quiet_days");
    for (size_t i = 0; i < json_array_size(days); i++)
        state.prefs.days |= 1U << (json_integer_value(json_array_get(days, i)) - 1);
    snprintf(state.prefs.zone, sizeof(state.prefs.zone), "%s", cell(row, "tz"));
    bool paused = json_is_true(json_object_get(row, "paused"));
    cr_expect_eq(prefs_paused(&state.prefs, state.quiet_ms, now_ms), paused, "push %zu", number);
    cr_expect_eq(digest_due_ms(&state, HOUR_MS, now_ms) > now_ms, paused, "email %zu", number);
}

Test(prefs, the_rules_decide_which_messages_notify)
{
    for_each_case("rules", check_rules);
}

Test(prefs, quiet_hours_and_do_not_disturb_pause_push_and_email)
{
    for_each_case("pauses", check_pause);
}

/* ---- time zones ---- */

Test(time_zone, every_zone_agrees_with_the_c_library)
{
    FILE *zones = fopen("/usr/share/zoneinfo/zone.tab", "r");
    char line[512], zone[64];
    unsigned count = 0;
    cr_assert_not_null(zones, "install tzdata");
    while (fgets(line, sizeof(line), zones) != NULL) {
        if (line[0] == '#' || sscanf(line, "%*s %*s %63s", zone) != 1) continue;
        setenv("TZ", zone, 1);
        tzset();
        for (time_t day = 0; day < 730; day += 29, count++) {
            time_t at = NOON_MS / 1000 + day * 86400;
            struct tm local;
            int32_t offset_s;
            if (!time_zone_offset(zone, at * 1000, &offset_s) ||
                offset_s != localtime_r(&at, &local)->tm_gmtoff)
                cr_assert_fail("%s on day %ld", zone, (long)day);
        }
    }
    fclose(zones);
    cr_expect_gt(count, 5000);
}

Test(time_zone, other_names_are_refused)
{
    static const char *const NAMES[] = {"Europe/Berln", "Europe", "Etc/../UTC", "localtime",
                                        "\xff"};
    int32_t offset_s;
    for (size_t i = 0; i < ARRAY_COUNT(NAMES); i++)
        cr_expect_not(time_zone_offset(NAMES[i], NOON_MS, &offset_s), "name %zu", i);
}
