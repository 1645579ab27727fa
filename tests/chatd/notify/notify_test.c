/* tests/chatd/notify/notify_test.c -- which messages notify a user who is away, and when. */
#include "chatd/notify/preferences.h"

#include <criterion/criterion.h>
#include <openssl/ec.h>
#include <openssl/evp.h>

#include "chatd/notify/apns.h"
#include "chatd/notify/browser.h"
#include "chatd/notify/digest_due.h"
#include "chatd/notify/service.h"

enum { HOUR_MS = 3600000 };
static const int64_t NOON_MS = 1782907200000; /* 1 July 2026, 12:00 UTC. */

Test(prefs, of_muted_chats_only_what_mentions_them_counts_and_of_nothing_nothing)
{
    static const struct {
        enum prefs_rule rule;
        bool muted, mentioned, direct, told;
    } CASES[] = {
        {PREFS_ALL, false, false, false, true},     {PREFS_ALL, true, false, true, false},
        {PREFS_ALL, true, true, false, true},       {PREFS_MENTIONS, false, false, false, false},
        {PREFS_MENTIONS, false, true, false, true}, {PREFS_MENTIONS, false, false, true, true},
        {PREFS_NOTHING, false, true, true, false},
    };
    for (size_t i = 0; i < ARRAY_COUNT(CASES); i++) {
        const struct prefs prefs = {.rule = CASES[i].rule};
        cr_expect_eq(
            prefs_notify(&prefs, MINE_DEFAULT, CASES[i].muted, CASES[i].mentioned, CASES[i].direct),
            CASES[i].told, "case %zu", i);
    }
}

Test(prefs, the_rule_of_a_chat_takes_the_place_of_the_users_own_and_mute_holds_besides)
{
    const struct prefs all = {.rule = PREFS_ALL}, nothing = {.rule = PREFS_NOTHING};
    cr_expect(prefs_notify(&nothing, MINE_ALL, false, false, false));
    cr_expect_not(prefs_notify(&nothing, MINE_ALL, true, false, false), "muted");
    cr_expect(prefs_notify(&nothing, MINE_MENTIONS, false, true, false));
    cr_expect_not(prefs_notify(&all, MINE_MENTIONS, false, false, true), "in a direct chat, too");
    cr_expect_not(prefs_notify(&all, MINE_NOTHING, false, true, true));
}

/* From 22:00 to 7:00 in summer: London is an hour ahead of UTC, New York four behind. */
Test(prefs, the_night_is_that_of_the_place_where_they_are)
{
    struct prefs prefs = {.from = 22 * 60, .to = 7 * 60, .zone = "Europe/London"};
    cr_expect_not(prefs_quiet_now(&prefs, NOON_MS));
    cr_expect_not(prefs_quiet_now(&prefs, NOON_MS + 9 * HOUR_MS - 1), "21:59");
    cr_expect(prefs_quiet_now(&prefs, NOON_MS + 9 * HOUR_MS), "22:00");
    cr_expect(prefs_quiet_now(&prefs, NOON_MS + 18 * HOUR_MS - 1), "6:59");
    cr_expect_not(prefs_quiet_now(&prefs, NOON_MS + 18 * HOUR_MS), "7:00");
    prefs = (struct prefs){.from = 22 * 60, .to = 7 * 60, .zone = "America/New_York"};
    cr_expect(prefs_quiet_now(&prefs, NOON_MS - 2 * HOUR_MS), "6:00 there");
    cr_expect_not(prefs_quiet_now(&prefs, NOON_MS + 9 * HOUR_MS));
    prefs.to = prefs.from;
    cr_expect_not(prefs_quiet_now(&prefs, NOON_MS + 14 * HOUR_MS), "there is no such time");
}

Test(prefs, what_is_stored_is_read_again_and_damage_is_told)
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

Test(news, a_message_that_was_imported_is_none)
{
    cr_expect_null(news_of("{\"text\":\"Hello\"},\"ment\":[\"bob\"],\"at\":1500000000000"));
    struct news *news = news_of("{\"text\":\"Hello\",\"at\":1500000000000}");
    cr_assert_not_null(news, "what stands in the body is the client's");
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

/* JSON writes a control character in six bytes, and a quote in two. */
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

/* ---- summaries ---- */

/* Somebody who wants mail, and has not read a message that came at noon. */
static struct digest_state unread_since_noon(void)
{
    return (struct digest_state){.address = slice_str("zoe@example.org"),
                                 .secret = slice_str("x"),
                                 .chats = {{.first = {1, NOON_MS}}},
                                 .chats_count = 1};
}

Test(digest, a_summary_waits_an_hour_from_the_message_and_from_their_last_visit)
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

Test(digest, after_a_summary_there_is_no_other_until_they_were_back_or_have_read_it)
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

/* As builds do that know browsers alone: they would take the token for an address. */
Test(prefs, an_apps_subscription_is_none_of_a_browser)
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

/* ECDSA signatures are random, so an equal header is a reused one. */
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

/* APNs gets more than it may be asked at once, and answers none. */
Test(service, one_that_hangs_takes_no_turn_of_another_and_counts_as_down)
{
    struct services all = {0};
    struct service_place apple[SERVICE_ASKED_MAX + 1], google;
    for (size_t i = 0; i < ARRAY_COUNT(apple); i++) {
        service_join(&all, &apple[i], NOTICE_APNS, "");
        service_queue(&all, &apple[i], 0);
    }
    for (size_t i = 0; i < SERVICE_ASKED_MAX; i++)
        cr_assert_eq(service_next(&all), &apple[i]);
    service_join(&all, &google, NOTICE_FCM, "");
    service_queue(&all, &google, SERVICE_SILENT_MS);
    cr_expect_eq(service_next(&all), &google);
    cr_expect_null(service_next(&all));
    cr_expect(service_down(&apple[0], SERVICE_SILENT_MS));
    cr_expect_not(service_down(&google, SERVICE_SILENT_MS));
    service_ended(&all, &google, true, SERVICE_SILENT_MS);
    service_leave(&all, &google);
    service_cancel(&all, &apple[SERVICE_ASKED_MAX]);
    for (size_t i = 0; i < ARRAY_COUNT(apple); i++) {
        if (i < SERVICE_ASKED_MAX) service_ended(&all, &apple[i], false, SERVICE_SILENT_MS);
        service_leave(&all, &apple[i]);
    }
}
