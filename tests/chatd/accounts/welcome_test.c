/* tests/chatd/accounts/welcome_test.c -- the organization's profile, default channels, photos and
 * what an invitation reveals.
 *
 * Method: one node and one front-end; requests are sent as a browser sends them. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "chatd/db/photo.h"
#include "chatd/proto/base64.h"
#include "log/base/bytes.h"
#include "tests/chatd/lib/browser.h"

static struct cluster cluster;
static struct browser b = {.cluster = &cluster};

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 1);
}
static void tear_down(void)
{
    browser_close(&b);
    cluster_tear_down(&cluster);
}
TestSuite(welcome, .init = set_up, .fini = tear_down, .timeout = 120);

struct user {
    char id[64], cookie[256], channel[64];
};

PRINTF_LIKE(3, 4) static int ask(const struct user *user, const char *op, const char *format, ...)
{
    char *body;
    va_list list;
    va_start(list, format);
    cr_assert_geq(vasprintf(&body, format, list), 0);
    va_end(list);
    int status = user != NULL ? post_as(&b, user->cookie, 1, op, body) : post(&b, 1, op, body);
    free(body);
    return status;
}

static bool flag(const char *key)
{
    return json_is_true(json_object_get(b.body, key));
}

static size_t count(const char *key)
{
    return json_array_size(json_object_get(b.body, key));
}

static struct user joined(void)
{
    struct user user;
    snprintf(user.id, sizeof(user.id), "%s", said(&b, "user"));
    snprintf(user.cookie, sizeof(user.cookie), "%s", b.cookie);
    snprintf(user.channel, sizeof(user.channel), "%s", said(&b, "channel"));
    return user;
}

static struct user newcomer(const char *options, const char *name, const char *fields)
{
    char *code = invite(&b, options);
    cr_assert_eq(join(&b, code, name, fields), 200, "%s", said(&b, "msg"));
    free(code);
    return joined();
}

static void run_parley(int exit_code, const char *text, const char *command, const char *argument)
{
    char *out = NULL;
    cr_assert_eq(cluster_parley(&cluster, &out, "%s %s", command, argument), exit_code, "%s", out);
    cr_expect_not_null(strstr(out, text), "%s", out);
    free(out);
}

#define ACME ",\"org\":\" Acme \",\"key\":\"0123456789abcdef\""

Test(welcome, the_founder_sets_up_general_and_colleagues_join_it)
{
    char *first = invite(&b, "--admin"), *member = invite(&b, "--uses 9");
    cr_assert_eq(ask(NULL, "invitation", "{\"code\":\"%s\"}", member), 200);
    cr_expect_not(flag("founder"));
    cr_assert_eq(ask(NULL, "invitation", "{\"code\":\"%s\"}", first), 200);
    cr_expect(flag("founder"));
    for (int attempt = 0; attempt < 2; attempt++)
        cr_assert_eq(join(&b, first, "Ada", ACME), 200, "%s", said(&b, "msg"));
    struct user ada = joined();
    cr_assert_eq(ask(&ada, "chat.find", "{}"), 200);
    cr_expect_eq(count("groups"), 1, "a retry creates no second channel");
    cr_assert_eq(
        ask(&ada, "send", "{\"c\":\"%s\",\"key\":\"k\",\"k\":\"msg\",\"b\":{}}", ada.channel), 200);

    cr_assert_eq(ask(NULL, "invitation", "{\"code\":\"%s\"}", member), 200);
    cr_expect_str_eq(said(&b, "org"), "Acme");
    cr_assert_eq(join(&b, member, "Ben", ""), 200);
    struct user ben = joined();
    cr_expect_str_eq(ben.channel, ada.channel);
    cr_assert_eq(ask(&ben, "hist", "{\"c\":\"%s\"}", ben.channel), 200);
    cr_expect_eq(count("ev"), 3, "Ada's join, her message and his join");

    cr_assert_eq(ask(&ada, "chat.new", "{\"key\":\"p\",\"title\":\"partners\"}"), 200);
    struct user guest = newcomer("--guest --channel partners", "Gus", "");
    cr_expect_str_empty(guest.channel);
    cr_expect_eq(ask(&guest, "hist", "{\"c\":\"%s\"}", ada.channel), 404);
    cr_assert_eq(ask(&guest, "org.get", "{}"), 200);
    cr_expect_eq(count("channels"), 0);

    struct user eve = newcomer("--admin", "Eve", ",\"org\":\"Other\"");
    cr_assert_eq(ask(&eve, "org.get", "{}"), 200);
    cr_expect_str_eq(said(&b, "name"), "Acme");
    run_parley(0, "name Acme, 1 default channel", "audit", "");
    free(first);
    free(member);
}

Test(welcome, naming_the_organization_uses_an_existing_general)
{
    struct user ben = newcomer("", "Ben", "");
    char general[64];
    cr_assert_eq(ask(&ben, "chat.new",
                     "{\"key\":\"a\",\"title\":\"General\",\"settings\":{\"join\":\"open\"}}"),
                 200);
    snprintf(general, sizeof(general), "%s", said(&b, "c"));
    struct user ada = newcomer("--admin", "Ada", ACME);
    cr_expect_str_eq(ada.channel, general);
    cr_assert_eq(ask(&ada, "chat.find", "{}"), 200);
    cr_expect_eq(count("groups"), 1);
}

Test(welcome, an_archived_general_does_not_become_the_default_channel)
{
    struct user ben = newcomer("", "Ben", "");
    cr_assert_eq(ask(&ben, "chat.new",
                     "{\"key\":\"a\",\"title\":\"general\",\"settings\":{\"join\":\"open\"}}"),
                 200);
    cr_assert_eq(ask(&ben, "chat.archive", "{\"c\":\"%s\"}", said(&b, "c")), 200);
    struct user ada = newcomer("--admin", "Ada", ACME);
    cr_assert_eq(ask(&ada, "org.get", "{}"), 200);
    cr_expect_str_eq(said(&b, "name"), "Acme");
    cr_expect_eq(count("channels"), 0);
}

Test(welcome, an_existing_organization_changes_only_when_an_administrator_asks)
{
    struct user ben = newcomer("", "Ben", ACME);
    cr_expect_str_empty(ben.channel);
    cr_expect_eq(ask(&ben, "org.set", "{\"name\":\"Mine\"}"), 403);
    run_parley(0, "\"name\":\"\"", "org profile", "--json");
    char *code = invite(&b, "--admin"), open[64];
    cr_assert_eq(ask(NULL, "invitation", "{\"code\":\"%s\",\"name\":\"Bennet\"}", code), 200);
    cr_expect_not(flag("founder") || flag("taken"));
    cr_assert_eq(ask(NULL, "invitation", "{\"code\":\"%s\",\"name\":\" BEN\"}", code), 200);
    cr_expect(flag("taken"));
    free(code);
    cr_assert_eq(ask(&ben, "chat.new", "{\"key\":\"p\",\"title\":\"partners\"}"), 200);
    code = invite(&b, "--guest --channel partners");
    cr_assert_eq(ask(NULL, "invitation", "{\"code\":\"%s\",\"name\":\"Ben\"}", code), 200);
    cr_expect_not(flag("taken"), "a guest must not learn who works here");
    free(code);

    static const char NEW[] = "{\"key\":\"%s\",\"title\":\"%s\",\"settings\":{\"join\":\"%s\"}}";
    cr_assert_eq(ask(&ben, "chat.new", NEW, "a", "secret", "added"), 200);
    cr_assert_eq(ask(&ben, "chat.new", NEW, "b", "news", "open"), 200);
    cr_assert_eq(ask(&ben, "chat.new", NEW, "c", "closing", "open"), 200);
    snprintf(open, sizeof(open), "%s", said(&b, "c"));
    run_parley(1, "not a public channel", "org profile --channels", "news,secret");
    run_parley(0, open, "org profile --channels", "closing,news,news");
    cr_assert_eq(ask(&ben, "chat.set", "{\"c\":\"%s\",\"settings\":{}}", open), 200);
    struct user cem = newcomer("", "Cem", "");
    cr_expect_eq(ask(&cem, "hist", "{\"c\":\"%s\"}", open), 404, "it is private by now");
    cr_assert_eq(ask(&cem, "chat.get", "{\"c\":\"%s\"}", cem.channel), 200);
    cr_expect_str_eq(said(&b, "title"), "news");
}

/* Upload a fake image of `bytes` bytes that begins with `start`, and keep it in `image`. The filler
 * has a period of 251 bytes, so that misordered chunks would be detected. */
static int upload(const struct user *user, const char *start, size_t bytes, struct buf *image)
{
    struct buf text = {0};
    image->len = 0;
    buf_str(image, start);
    while (image->len < bytes)
        buf_u8(image, (uint8_t)(image->len % 251));
    base64_encode(BASE64, buf_bytes(image), &text);
    int status = ask(user, "me.photo", "{\"data\":\"%.*s\"}", (int)text.len, (char *)text.data);
    buf_free(&text);
    return status;
}

/* Expect `path` to serve `image`, or to return 404 if `image` is NULL. */
static void expect_photo(const char *path, const struct buf *image)
{
    struct buf got = {0};
    char request[256];
    snprintf(request, sizeof(request), "GET %s HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n",
             path);
    int status = http_exchange(cluster_front(&cluster, 1), slice_str(request), &got);
    cr_assert_eq(status, image != NULL ? 200 : 404);
    if (image != NULL) {
        const uint8_t *body = (uint8_t *)memmem(got.data, got.len, "\r\n\r\n", 4) + 4;
        struct slice served = {body, got.len - (size_t)(body - got.data)};
        cr_expect(slice_equal(served, buf_bytes(image)));
    }
    buf_free(&got);
}

Test(welcome, a_photo_is_served_until_it_is_replaced_removed_or_erased)
{
    struct user ada = newcomer("", "Ada", ""), ben = newcomer("", "Ben", "");
    struct buf image = {0};
    char first[128], second[128];
    cr_expect_eq(ask(&ada, "me.photo", "{}"), 200, "there is nothing to remove");
    cr_expect_eq(upload(&ada, "<svg onload=", 100, &image), 422);
    cr_expect_geq(upload(&ada, "\xff\xd8\xff", PHOTO_BYTES_MAX + 1, &image), 400);
    cr_assert_eq(upload(&ada, "\xff\xd8\xff", PHOTO_BYTES_MAX, &image), 200);
    cr_assert_eq(ask(&ben, "user.get", "{\"user\":\"%s\"}", ada.id), 200);
    snprintf(first, sizeof(first), "%s", said(&b, "photo"));
    expect_photo(first, &image);
    cr_assert_eq(upload(&ada, "\x89PNG\r\n\x1a\n", 100, &image), 200);
    snprintf(second, sizeof(second), "%s", said(&b, "photo"));
    expect_photo(second, &image);
    expect_photo(first, NULL);
    expect_photo(PHOTO_ROUTE "short", NULL);

    cr_assert_eq(ask(&ada, "me.photo", "{\"data\":\"\"}"), 200);
    expect_photo(second, NULL);
    cr_assert_eq(ask(&ada, "me.get", "{}"), 200);
    cr_expect_str_empty(said(&b, "photo"));

    cr_assert_eq(upload(&ada, "\xff\xd8\xff", 20000, &image), 200);
    snprintf(first, sizeof(first), "%s", said(&b, "photo"));
    cr_assert_eq(ask(&ada, "me.set", "{\"title\":\"Engineer\"}"), 200);
    run_parley(0, "", "user deactivate", ada.id);
    cr_assert_eq(ask(&ben, "user.get", "{\"user\":\"%s\"}", ada.id), 200);
    cr_expect(flag("deactivated"));
    cr_expect_str_eq(said(&b, "title"), "Engineer");
    cr_assert_eq(ask(&ben, "me.get", "{}"), 200);
    cr_expect_not(flag("deactivated"));

    char text[1024];
    snprintf(text, sizeof(text), "%s %s/export", ada.id, cluster.dir.path);
    run_parley(0, "exported", "user export", text);
    struct stat exported;
    snprintf(text, sizeof(text), "%s/export/photo.jpg", cluster.dir.path);
    cr_expect(stat(text, &exported) == 0 && exported.st_size == 20000);
    run_parley(0, "", "user erase --yes", ada.id);
    expect_photo(first, NULL);
    buf_free(&image);
}
