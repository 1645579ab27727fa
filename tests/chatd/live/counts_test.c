/* tests/chatd/live/counts_test.c -- unread and mention counts are exact.
 *
 * Method: eight users perform thousands of random actions in concurrent batches. Each user has one
 * to three devices, and the devices use both front-ends. counts_model.c computes the expected
 * counts from the events. Once activity stops, each device's chat list must match the model. The
 * test also checks `inbox`, `chat.get` and a device that reconnects. A failure prints the seed and
 * the chat's traffic. COUNTS_SEED sets the first seed, and COUNTS_SEEDS the number of seeds. */
#include <criterion/criterion.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "chatd/proto/ids.h"
#include "jepsen/sim/splitmix.h"
#include "tests/chatd/live/counts_device.h"

enum {
    GROUPS = 4,
    DEVICES_MAX = 3 * MODEL_USERS,
    BURSTS = 30,
    BURST_ACTIONS_MAX = 40,
    QUIET_MS = 20000, /* How long a device's chat list may take to match the model. */
    LINES_MAX = 150,  /* Log lines printed on failure. */
};

static struct cluster cluster; /* Each test runs in its own process. */
static struct splitmix random_state;
static uint64_t seed;
static struct model_chat chats[DEVICE_CHATS];
static struct device devices[DEVICES_MAX];
static unsigned devices_count;
static struct buf traffic_log; /* A log of all devices' traffic, printed on failure. */
/* Bitmask of the chats for which the model may be out of date. */
static uint32_t touched;
static uint32_t moving; /* Bitmask of chats with a pending membership change or thread reply. */
static unsigned actions_done, actions_refused;

static uint64_t random_below(uint64_t below)
{
    return splitmix_below(&random_state, below);
}

static bool one_in(uint64_t n)
{
    return random_below(n) == 0;
}

/* ---- updating the model ---- */

static struct device *device_of(int user)
{
    for (unsigned i = 0; i < devices_count; i++)
        if (model_user(devices[i].user) == user) return &devices[i];
    cr_assert(false);
    return NULL;
}

/* Fetch the chat's next events over HTTP, as a user who never leaves the chat, and apply them to
 * the model. Returns false if there are no more events. */
static bool chat_read(struct model_chat *chat)
{
    char request[4000];
    struct buf answer = {0};
    int user = chat->id[0] == 'd' ? model_user(chat->id + 2) : 0;
    snprintf(request, sizeof(request),
             "GET /v1/events?c=%s&from=%lld&limit=500 HTTP/1.1\r\nHost: localhost\r\n"
             "Connection: close\r\nAuthorization: Bearer %s\r\n\r\n",
             chat->id, (long long)chat->head + 1, device_of(user)->token);
    int status = http_exchange(cluster_front(&cluster, 1), slice_str(request), &answer);
    if (status == 404) {
        buf_free(&answer);
        return false; /* A direct chat does not exist until its first message. */
    }
    const char *body = memmem(answer.data, answer.len, "\r\n\r\n", 4);
    cr_assert(status == 200 && body != NULL, "%.*s", (int)answer.len, (char *)answer.data);
    size_t len = answer.len - (size_t)(body - (char *)answer.data);
    json_t *page = json_loadb(body, len, 0, NULL), *event;
    size_t i;
    cr_assert_not_null(page, "%s", body);
    chat->first = json_integer_value(json_object_get(page, "first"));
    json_array_foreach(json_object_get(page, "ev"), i, event) model_event(chat, event);
    bool more = json_is_true(json_object_get(page, "more"));
    json_decref(page);
    buf_free(&answer);
    return more;
}

/* Wait for all responses, and bring the model up to date. */
static void settle(void)
{
    for (unsigned i = 0; i < devices_count; i++)
        if (device_online(&devices[i])) device_settle(&devices[i]);
    for (int i = 0; i < DEVICE_CHATS; i++)
        while ((touched & 1U << i) && chat_read(&chats[i]))
            continue;
    touched = moving = 0;
}

/* ---- user actions ---- */

static struct device *some_device(void)
{
    for (;;) {
        struct device *device = &devices[random_below(devices_count)];
        if (device_online(device)) return device;
    }
}

/* Pick a random chat, usually one of the user's. Falls back to chat 0. */
static int some_chat(const struct device *device)
{
    for (int tries = 0; tries < 20; tries++) {
        int chat = (int)random_below(DEVICE_CHATS);
        if (chats[chat].users[model_user(device->user)].member) return chat;
        bool theirs = chats[chat].id[0] == 'd' && strstr(chats[chat].id, device->user) != NULL;
        if (theirs || (chat < GROUPS && one_in(10))) return chat;
    }
    return 0;
}

static const char *some_user(void)
{
    return device_of((int)random_below(MODEL_USERS))->user;
}

/* Pick a recent message outside any thread. Returns 0 if none is found. */
static json_int_t some_message(const struct model_chat *chat)
{
    for (int tries = 0; tries < 10 && chat->head > 0; tries++) {
        json_int_t seq =
            chat->head - (json_int_t)random_below((uint64_t)(chat->head < 60 ? chat->head : 60));
        const struct model_event *event = &chat->events[seq - 1];
        if (event->message && event->thread == 0) return seq;
    }
    return 0;
}

static void done(struct device *device, const struct device_request *asked, const json_t *ok)
{
    (void)device, (void)asked;
    actions_done++;
    actions_refused += ok == NULL;
}

static void marked(struct device *device, const struct device_request *asked, const json_t *ok)
{
    if (ok != NULL)
        model_mark(&chats[asked->chat], model_user(device->user), asked->seq, asked->value);
    done(device, asked, ok);
}

static void followed(struct device *device, const struct device_request *asked, const json_t *ok)
{
    if (ok != NULL)
        model_follow(&chats[asked->chat], model_user(device->user), asked->seq, asked->value != 0);
    done(device, asked, ok);
}

static void some_mentions(char out[200])
{
    static const char *const FORMS[] = {",\"ment\":[\"%s\",\"%s\"]", ",\"ment\":[\"@all\",\"%s\"]",
                                        ",\"ment\":[\"@here\"]", ",\"ment\":[\"%s\"]"};
    snprintf(out, 200, FORMS[random_below(ARRAY_COUNT(FORMS))], some_user(), some_user());
}

static void do_send(struct device *device, int chat, json_int_t thread)
{
    static long long keys;
    char mentions[200] = "", body[100] = "", th[40] = "";
    if (one_in(4)) some_mentions(mentions);
    if (one_in(8)) snprintf(body, sizeof(body), "\"mentions\":[\"%s\"]", some_user());
    if (thread != 0) snprintf(th, sizeof(th), ",\"th\":%lld", (long long)thread);
    device_ask(device, (struct device_request){.done = done},
               "\"send\":{\"c\":\"%s\",\"key\":\"%lld\",\"k\":\"%s\","
               "\"keep_unread\":false,\"b\":{%s}%s%s}}",
               chats[chat].id, ++keys, thread == 0 && one_in(12) ? "call" : "msg", body, mentions,
               th);
}

/* Edits (even with new mentions), deletions, reactions and pins do not affect the counts. */
static void do_change(struct device *device, int chat)
{
    static const char *const FORMS[] = {"edit\",\"b\":{\"mentions\":[\"%s\"]}", "del\"",
                                        "react\",\"b\":{\"e\":\"+\",\"on\":true}", "pin\""};
    static long long keys;
    char form[100];
    json_int_t seq = some_message(&chats[chat]);
    if (seq == 0) return;
    snprintf(form, sizeof(form), FORMS[random_below(ARRAY_COUNT(FORMS))], some_user());
    device_ask(device, (struct device_request){.done = done},
               "\"send\":{\"c\":\"%s\",\"key\":\"c%lld\",\"re\":%lld,\"k\":\"%s}}", chats[chat].id,
               ++keys, (long long)seq, form);
}

static void do_mark(struct device *device, int chat)
{
    json_int_t head = chats[chat].head;
    json_int_t seq = head - (one_in(3) ? (json_int_t)random_below((uint64_t)head + 1) : 0);
    bool read = !one_in(4);
    if (seq == 0) return;
    device_ask(
        device,
        (struct device_request){.done = marked, .chat = chat, .seq = seq, .value = read ? seq : 0},
        "\"mark\":{\"c\":\"%s\",\"%s\":%lld}}", chats[chat].id, read ? "read" : "recv",
        (long long)seq);
}

static void do_follow(struct device *device, int chat)
{
    settle();
    json_int_t seq = some_message(&chats[chat]);
    bool follow = one_in(2);
    if (seq == 0) return;
    device_ask(device,
               (struct device_request){.done = followed, .chat = chat, .seq = seq, .value = follow},
               "\"chat.thread\":{\"c\":\"%s\",\"th\":%lld,\"follow\":%s}}", chats[chat].id,
               (long long)seq, follow ? "true" : "false");
    settle();
}

static void was_set(struct device *device, const struct device_request *asked, const json_t *ok)
{
    struct model_user *who = &chats[asked->chat].users[model_user(device->user)];
    bool *const fields[] = {&who->mute, &who->pin, &who->hide, &who->unseen};
    done(device, asked, ok);
    if (ok == NULL) return;
    *fields[asked->seq] = asked->value != 0;
    if (asked->seq == 2) who->hidden_at = chats[asked->chat].head;
    if (asked->seq == 3) who->unseen_at = who->read;
}

static void do_set_preference(struct device *device, int chat)
{
    static const char *const FIELDS[] = {"mute", "pin", "hide", "unseen"};
    settle();
    json_int_t field = (json_int_t)random_below(ARRAY_COUNT(FIELDS));
    bool on = !one_in(3);
    device_ask(device,
               (struct device_request){.done = was_set, .chat = chat, .seq = field, .value = on},
               "\"chat.mine\":{\"c\":\"%s\",\"%s\":%s}}", chats[chat].id, FIELDS[field],
               on ? "true" : "false");
    settle();
}

/* The first user owns the groups, and adds or removes members. The others leave or join. */
static void do_membership(struct device *device, int chat)
{
    const char *const id = chats[chat].id;
    struct device_request asked = {.done = done};
    if (chat >= GROUPS) return;
    if (model_user(device->user) == 0)
        device_ask(device, asked, "\"chat.%s\":{\"c\":\"%s\",\"users\":[\"%s\"]}}",
                   one_in(2) ? "kick" : "add", id,
                   device_of(1 + (int)random_below(MODEL_USERS - 1))->user);
    else
        device_ask(device, asked, "\"chat.%s\":{\"c\":\"%s\"}}", one_in(2) ? "leave" : "join", id);
}

/* Disconnect a device, or reconnect it with or without its cached list. */
static void toggle_connection(void)
{
    struct device *device = &devices[random_below(devices_count)];
    settle();
    if (device_online(device)) {
        device_leave(device);
        return;
    }
    device->front = 1 + (unsigned)random_below(cluster.fronts);
    if (one_in(3)) device_forget(device);
    device_connect(device);
    device_settle(device);
    if (device->iv != NULL || one_in(2)) device_list(device, 1 + (int)random_below(6));
}

static void do_something(void)
{
    struct device *device = some_device();
    int chat = some_chat(device);
    uint64_t what = random_below(100);
    bool calm = (moving & 1U << chat) == 0;
    if (device->asked_count == DEVICE_ASKED_MAX) return;
    touched |= 1U << chat;
    if (what < 45) {
        do_send(device, chat, 0);
    } else if (what < 60) {
        do_mark(device, chat);
    } else if (what < 70) {
        do_change(device, chat);
    } else if (what < 88 && calm) {
        json_int_t thread = some_message(&chats[chat]);
        moving |= 1U << chat;
        if (thread != 0) do_send(device, chat, thread);
    } else if (what < 92 && calm) {
        moving |= 1U << chat;
        do_membership(device, chat);
    } else if (what < 94) {
        do_follow(device, chat);
    } else if (what < 97) {
        do_set_preference(device, chat);
    } else if (what >= 97) {
        toggle_connection();
    }
}

/* ---- checking the lists ---- */

static void row_text(const struct model_row *row, char out[200])
{
    snprintf(out, 200, "listed %d head %lld unread %lld ment %lld recv %lld read %lld %d%d%d%d",
             row->listed, (long long)row->head, (long long)row->unread, (long long)row->ment,
             (long long)row->recv, (long long)row->read, row->mute, row->pin, row->hide,
             row->unseen);
}

/* Print the last log lines about the chat: the requests, and what the device received. */
static void log_print(const struct device *device, const char *chat)
{
    const char *lines[LINES_MAX], *at = (char *)traffic_log.data, *end = at + traffic_log.len;
    size_t count = 0, name_len;
    char name[40];
    name_len = (size_t)snprintf(name, sizeof(name), "%s/%s@", device->user, device->name);
    while (at < end) {
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        size_t len = (size_t)(newline - at);
        bool own = memcmp(at, name, name_len) == 0;
        bool about = memmem(at, len, chat, strlen(chat)) != NULL;
        if ((about && (own || memmem(at, len, " lists ", 7) == NULL)) ||
            (own && memmem(at, len, " connects", 9) != NULL))
            lines[count++ % LINES_MAX] = at;
        at = newline + 1;
    }
    for (size_t i = count < LINES_MAX ? 0 : count - LINES_MAX; i < count; i++) {
        const char *line = lines[i % LINES_MAX];
        fprintf(stderr, "%.*s\n", (int)strcspn(line, "\n"), line);
    }
}

/* Print the model's events. Sets of users are bitmasks: a is 1, b is 2, c is 4, and so on. */
static void events_print(const struct model_chat *chat)
{
    for (json_int_t seq = 1; seq <= chat->head; seq++) {
        const struct model_event *event = &chat->events[seq - 1];
        fprintf(stderr, "%lld by %c%s th %lld told %x, its thread: %x of %x\n", (long long)seq,
                'a' + event->user, event->counted ? " counts" : "", (long long)event->thread,
                event->notified, event->following, event->asked);
    }
}

/* The first chat that is wrong in the device's list, or DEVICE_CHATS if none is. */
static int wrong_chat(const struct device *device)
{
    int chat = 0;
    for (; chat < DEVICE_CHATS; chat++) {
        struct model_row want = model_row(&chats[chat], model_user(device->user));
        char a[200], b[200];
        row_text(&want, a);
        row_text(&device->rows[chat], b);
        if (want.listed != device->rows[chat].listed) break;
        if (want.listed && strcmp(a, b) != 0) break;
    }
    return chat;
}

static void expect_right(const struct device *device, const char *how)
{
    int chat = wrong_chat(device);
    char got[200], want[200];
    if (chat == DEVICE_CHATS) return;
    struct model_row row = model_row(&chats[chat], model_user(device->user));
    row_text(&row, want);
    row_text(&device->rows[chat], got);
    log_print(device, chats[chat].id);
    events_print(&chats[chat]);
    cr_assert(false, "COUNTS_SEED=%llu: %s/%s in %s, %s:\n got %s\nwant %s",
              (unsigned long long)seed, device->user, device->name, chats[chat].id, how, got, want);
}

static int64_t now_ms(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void got(struct device *device, const struct device_request *asked, const json_t *ok)
{
    struct model_row row = model_row(&chats[asked->chat], model_user(device->user));
    cr_assert_eq(ok != NULL, row.listed);
    if (ok == NULL) return;
    const char *const names[] = {"head", "recv", "read"};
    const json_int_t want[] = {row.head, row.recv, row.read};
    for (size_t i = 0; i < ARRAY_COUNT(names); i++)
        cr_assert_eq(json_integer_value(json_object_get(ok, names[i])), want[i],
                     "COUNTS_SEED=%llu: chat.get of %s by %s: %s", (unsigned long long)seed,
                     chats[asked->chat].id, device->user, names[i]);
}

/* Process pushes until each device's chat list matches the model. Then check that new queries
 * return the same state immediately. */
static void check_lists(void)
{
    settle();
    int64_t until = now_ms() + QUIET_MS;
    for (unsigned i = 0; i < devices_count; i++) {
        struct device *device = &devices[i];
        if (!device_online(device)) continue;
        while (device_receive(device, 0))
            continue;
        device_settle(device); /* Finish reconnecting, in case the device's front-end was killed. */
        while (wrong_chat(device) != DEVICE_CHATS && now_ms() < until)
            (void)device_receive(device, 100);
        expect_right(device, "by what was pushed");
    }
    struct device *device = some_device();
    int chat = some_chat(device);
    device_ask(device, (struct device_request){.done = got, .chat = chat},
               "\"chat.get\":{\"c\":\"%s\"}}", chats[chat].id);
    device_settle(device);
    device_list(device, 1 + (int)random_below(6));
    expect_right(device, "by what changed");
    device_forget(device);
    device_list(device, 1 + (int)random_below(6));
    expect_right(device, "by the whole list");
}

/* ---- running one seed ---- */

static void made(struct device *device, const struct device_request *asked, const json_t *ok)
{
    (void)device;
    cr_assert_not_null(ok);
    cr_assert_str_eq(json_string_value(json_object_get(ok, "c")), chats[asked->chat].id);
}

/* Compute the group's id in advance, because pushes may arrive before the creator's response. */
static void group_name(int i)
{
    char key[12], id[GROUP_BYTES];
    snprintf(key, sizeof(key), "%d", i);
    struct slice chat = chat_group(slice_str(devices[0].user), slice_str(key), id);
    snprintf(chats[i].id, sizeof(chats[0].id), "%.*s", (int)chat.len, (const char *)chat.data);
}

static void create_devices(void)
{
    devices_count = 0;
    for (int user = 0; user < MODEL_USERS; user++) {
        unsigned count = 1 + (unsigned)random_below(3);
        char name[24];
        snprintf(name, sizeof(name), "%c%llu", 'a' + user, (unsigned long long)seed);
        char *token = cluster_token(&cluster, name);
        for (unsigned i = 0; i < count; i++) {
            struct device *device = &devices[devices_count++];
            *device = (struct device){.cluster = &cluster,
                                      .chats = chats,
                                      .log = &traffic_log,
                                      .token = mem_string(slice_str(token)),
                                      .front = 1 + (unsigned)random_below(cluster.fronts)};
            snprintf(device->user, sizeof(device->user), "%s", name);
            snprintf(device->name, sizeof(device->name), "d%u", i);
        }
        free(token);
    }
}

static void create_chats(void)
{
    static const int PAIRS[DEVICE_CHATS - GROUPS][2] = {{0, 1}, {1, 2}, {2, 2},
                                                        {3, 4}, {5, 6}, {0, 7}};
    static const char *const SETTINGS[GROUPS] = {"{}", "{\"join\":\"open\"}",
                                                 "{\"history\":\"all\"}",
                                                 "{\"history\":\"all\",\"join\":\"open\"}"};
    for (int i = 0; i < DEVICE_CHATS - GROUPS; i++)
        snprintf(chats[GROUPS + i].id, sizeof(chats[0].id), "d/%s/%s", device_of(PAIRS[i][0])->user,
                 device_of(PAIRS[i][1])->user);
    for (int i = 0; i < GROUPS; i++)
        group_name(i);
    for (unsigned i = 0; i < devices_count; i++)
        device_connect(&devices[i]);
    for (int i = 0; i < GROUPS; i++)
        device_ask(&devices[0], (struct device_request){.done = made, .chat = i},
                   "\"chat.new\":{\"key\":\"%d\",\"title\":\"%d\",\"users\":[\"%s\",\"%s\"],"
                   "\"settings\":%s}}",
                   i, i, some_user(), some_user(), SETTINGS[i]);
    touched = ~0U;
    settle();
}

static void clean_up(void)
{
    for (unsigned i = 0; i < devices_count; i++) {
        device_leave(&devices[i]);
        device_forget(&devices[i]);
        free(devices[i].token);
    }
    for (int i = 0; i < DEVICE_CHATS; i++)
        model_free(&chats[i]);
    buf_free(&traffic_log);
}

static uint64_t number_of(const char *name, uint64_t otherwise)
{
    const char *text = getenv(name);
    return text == NULL ? otherwise : strtoull(text, NULL, 10);
}

/* ---- faults ---- */

static void front_dies(void)
{
    cluster_kill(&cluster, "chatd", 2, SIGKILL);
    settle(); /* The devices move to the other front-end. */
    do_something();
    cluster_restart_chatd(&cluster, 2);
}

/* Set a retention limit on the longest chat, wait until its oldest events are deleted, and remove
 * the limit again. */
static void trim_longest_chat(void)
{
    char *text;
    settle();
    struct model_chat *chat = &chats[0];
    for (int i = 1; i < DEVICE_CHATS; i++)
        if (chats[i].head > chat->head) chat = &chats[i];
    cr_assert_eq(cluster_parley(&cluster, &text, "retention %s --bytes 1500 --yes", chat->id), 0,
                 "%s", text);
    free(text);
    for (int64_t until = now_ms() + QUIET_MS; chat->first <= 1 && now_ms() < until;) {
        cluster_advance(50);
        (void)chat_read(chat);
    }
    cr_assert_gt(chat->first, 1);
    cr_assert_eq(cluster_parley(&cluster, &text, "retention %s --forever", chat->id), 0, "%s",
                 text);
    free(text);
    (void)chat_read(chat);
    check_lists();
}

/* Run `count` seeds. If `midway` is not NULL, call it once per seed while requests are pending. */
static void run_seeds(uint64_t count, void (*midway)(void))
{
    uint64_t first = number_of("COUNTS_SEED", 1);
    count = number_of("COUNTS_SEEDS", count);
    for (seed = first; seed < first + count; seed++) {
        random_state = splitmix_stream(seed, 0, 0);
        create_devices();
        create_chats();
        for (int i = 1; i <= BURSTS; i++) {
            for (uint64_t actions = 1 + random_below(BURST_ACTIONS_MAX); actions > 0; actions--)
                do_something();
            if (midway != NULL && i == BURSTS / 2) midway();
            settle();
            if (i % 10 == 0) check_lists();
        }
        clean_up();
        fprintf(stderr, "seed %llu: %u done, %u refused\n", (unsigned long long)seed, actions_done,
                actions_refused);
    }
}

static void set_up(void)
{
    cluster_set_up(&cluster, 1, 2);
}
static void tear_down(void)
{
    cluster_tear_down(&cluster);
}
TestSuite(counts, .init = set_up, .fini = tear_down, .timeout = 36000);

Test(counts, match_the_model)
{
    run_seeds(2, NULL);
}

Test(counts, match_the_model_after_a_front_end_dies)
{
    run_seeds(1, front_dies);
}

Test(counts, match_the_model_after_retention)
{
    run_seeds(1, trim_longest_chat);
}
