/* jepsen/load/device.c -- see device.h.
 *
 * A device may have several lines: the one it speaks on, and older ones that end by themselves. A
 * line that takes longer than the protocol allows is given up, as an impatient user would. */
#include "jepsen/load/device.h"

#include <stdio.h>
#include <stdlib.h>

#include "chatd/client/auth.h"
#include "chatd/client/ws_client.h"
#include "log/base/pack.h"

enum {
    LOOK_MS = 500,
    HELLO_MS = 5000,   /* hello asks the cluster about pos, at most 3 s. */
    ANSWER_MS = 14000, /* An outcome comes at most 10 s after the send, when the machine is idle. */
    NEVER_MS = 60000,  /* The longest request asks the cluster some times, 10 s each. */
    PAUSE_MS = 2000,   /* Silence that may be a front-end which stood still, or its link. */
    BACK_MIN_MS = 30,
    BACK_MAX_MS = 1500, /* Sooner than back_ms asks for: more comes back at once than would. */
    TOKEN_MS = 24 * 3600 * 1000,
    HELLO_I = 1,
    NAME_BYTES = 64,
};

struct line {
    struct device *device;
    struct line *next;
    struct ws_client *ws;
    unsigned front;
    bool ready, ended;
    uint64_t opened_ms, next_i;
    uint64_t heard_ms, lively_ms; /* Last heard of; since when without a pause. */
    unsigned asks_count;
    struct ask *asks[DEVICE_ASKS_MAX]; /* In the order of asking. */
};

struct device {
    struct load *load;
    char user[NAME_BYTES], name[NAME_BYTES];
    name_t user_name;
    const struct device_handlers *handlers;
    void *arg;
    struct line *lines; /* The newest first: the one it speaks on. */
    bool closing;
    unsigned tries; /* Without hello being answered since. */
    struct buf token;
    struct env_timer look, back;
    struct splitmix chance;
};

static void line_open(struct device *device, unsigned front);

/* ---- its end ---- */

static void device_free(struct device *device)
{
    device->load->devices_open--;
    env_timer_stop(device->load->env, &device->look);
    env_timer_stop(device->load->env, &device->back);
    buf_free(&device->token);
    free(device);
}

static void line_forget_asks(struct line *line)
{
    unsigned count = line->asks_count;
    line->asks_count = 0;
    for (unsigned i = 0; i < count; i++)
        line->asks[i]->done(line->asks[i], NULL, NULL);
}

void device_close(struct device *device)
{
    device->closing = true;
    for (struct line *line = device->lines; line != NULL; line = line->next) {
        line_forget_asks(line);
        if (!line->ended) ws_client_close(line->ws);
        line->ended = true;
    }
    if (device->lines == NULL) device_free(device);
}

/* ---- a line ---- */

static void line_give_up(struct line *line)
{
    if (line->ended) return;
    line->ended = true;
    ws_client_close(line->ws);
}

static void say_hello(struct line *line)
{
    struct device *device = line->device;
    struct buf out = {0};
    char text[128];
    int bytes = snprintf(text, sizeof(text), "{\"i\":%d,\"hello\":{\"v\":[1,1],\"dev\":\"%s\",",
                         HELLO_I, device->name);
    buf_put(&out, text, (size_t)bytes);
    buf_put(&out, "\"pos\":{", 7);
    if (device->handlers->pos != NULL) device->handlers->pos(device->arg, &out);
    const char *iv = device->handlers->iv == NULL ? "" : device->handlers->iv(device->arg);
    buf_put(&out, "},\"iv\":\"", 8);
    buf_put(&out, iv, strlen(iv));
    buf_put(&out, "\",\"tok\":\"", 9);
    buf_put(&out, device->token.data, device->token.len);
    buf_put(&out, "\"}}", 3);
    ws_client_send(line->ws, buf_bytes(&out));
    buf_free(&out);
}

static void line_opened(void *arg)
{
    struct line *line = arg;
    if (!line->device->closing) say_hello(line);
}

static void line_answered(struct line *line, uint64_t i, json_t *tree)
{
    struct device *device = line->device;
    json_t *ok = json_object_get(tree, "ok"), *err = json_object_get(tree, "err");
    if (i == HELLO_I) {
        line->ready = ok != NULL;
        if (!line->ready) line_give_up(line);
        if (!line->ready || line != device->lines) return;
        device->tries = 0;
        const char *policy = json_string_value(json_object_get(ok, "encryption"));
        device->load->encryption = policy != NULL && strcmp(policy, "off") != 0;
        if (device->handlers->ready != NULL) device->handlers->ready(device->arg);
        return;
    }
    for (unsigned at = 0; at < line->asks_count; at++) {
        struct ask *ask = line->asks[at];
        if (ask->i != i) continue;
        line->asks_count--;
        memmove(&line->asks[at], &line->asks[at + 1],
                (line->asks_count - at) * sizeof(line->asks[0]));
        ask->done(ask, ok, err);
        return;
    }
}

static void line_text(struct line *line, const char *text, size_t bytes)
{
    struct device *device = line->device;
    json_t *tree = json_loadb(text, bytes, 0, NULL);
    json_t *i = json_object_get(tree, "i");
    if (tree == NULL)
        line_give_up(line);
    else if (i != NULL)
        line_answered(line, (uint64_t)json_integer_value(i), tree);
    else if (line == device->lines && line->ready && device->handlers->push != NULL)
        device->handlers->push(device->arg, tree);
    json_decref(tree);
}

static void line_received(void *arg, struct slice text)
{
    struct line *line = arg;
    uint64_t now_ms = env_now_ms(line->device->load->env);
    if (now_ms - line->heard_ms > PAUSE_MS) line->lively_ms = now_ms;
    line->heard_ms = now_ms;
    const char *at = text.data, *end = at + text.len;
    while (at < end && !line->device->closing && !line->ended) {
        const char *stop = memchr(at, '\n', (size_t)(end - at));
        if (stop == NULL) stop = end;
        if (stop > at) line_text(line, at, (size_t)(stop - at));
        at = stop + 1;
    }
}

/* A random moment, later the more often it failed. */
static uint64_t back_ms(struct device *device)
{
    uint64_t most = (uint64_t)BACK_MIN_MS << (device->tries < 6 ? device->tries : 6);
    device->tries++;
    if (most > BACK_MAX_MS) most = BACK_MAX_MS;
    return BACK_MIN_MS + splitmix_below(&device->chance, most);
}

static void line_closed(void *arg, int err, int code)
{
    struct line *line = arg, **at;
    struct device *device = line->device;
    bool newest = line == device->lines;
    for (struct line *older = line->next; newest && older != NULL; older = older->next)
        line_give_up(older);
    (void)err;
    (void)code;
    for (at = &device->lines; *at != line; at = &(*at)->next)
        ;
    *at = line->next;
    line_forget_asks(line);
    free(line);
    if (device->closing) {
        if (device->lines == NULL) device_free(device);
        return;
    }
    if (!newest) return;
    device->load->counts.reconnects++;
    if (device->handlers->lost != NULL) device->handlers->lost(device->arg);
    if (!device->closing) env_timer_start(device->load->env, &device->back, back_ms(device));
}

static const struct ws_client_handlers HANDLERS = {line_opened, line_received, line_closed};

static void line_open(struct device *device, unsigned front)
{
    struct load *load = device->load;
    struct line *line = mem_zero(sizeof(*line));
    line->device = device;
    line->front = front;
    line->opened_ms = env_now_ms(load->env);
    line->next_i = HELLO_I + 1;
    line->next = device->lines;
    device->lines = line;
    line->ws = ws_client_open(load->env, &load->fronts[front], &HANDLERS, line);
}

/* ---- the device ---- */

static void device_back(struct env_timer *timer)
{
    struct device *device = CONTAINER_OF(timer, struct device, back);
    line_open(device, (unsigned)splitmix_below(&device->chance, device->load->fronts_count));
}

/* It said other things ever since the oldest request came. */
static bool line_lively(const struct line *line, uint64_t now_ms)
{
    return line->asks[0]->asked_ms >= line->lively_ms && now_ms - line->heard_ms <= PAUSE_MS;
}

/* Whether the oldest request waits for longer than anybody would. */
static bool line_silent(struct line *line, uint64_t now_ms)
{
    if (line->asks_count == 0) return false;
    uint64_t waited_ms = now_ms - line->asks[0]->asked_ms;
    if (!line_lively(line, now_ms)) return waited_ms > ANSWER_MS;
    if (waited_ms <= NEVER_MS) return false;
    load_trouble(line->device->load,
                 "%s never answered request %llu of %s, although it answers others",
                 history_text(line->device->load->history, line->asks[0]->front),
                 (unsigned long long)line->asks[0]->i, line->device->user);
    return true;
}

static void device_look(struct env_timer *timer)
{
    struct device *device = CONTAINER_OF(timer, struct device, look);
    uint64_t now_ms = env_now_ms(device->load->env);
    env_timer_start(device->load->env, &device->look, LOOK_MS);
    for (struct line *line = device->lines; line != NULL; line = line->next) {
        bool silent = !line->ready && now_ms - line->opened_ms > HELLO_MS;
        silent |= line_silent(line, now_ms);
        if (silent) line_give_up(line);
    }
}

struct device *device_open(struct load *load, const char *user, const char *name,
                           const struct device_handlers *handlers, void *arg)
{
    struct device *device = mem_zero(sizeof(*device));
    struct auth_grant grant = {.user = slice_str(user),
                               .exp_ms = env_wall_ms(load->env) + TOKEN_MS};
    device->load = load;
    device->handlers = handlers;
    device->arg = arg;
    snprintf(device->user, sizeof(device->user), "%s", user);
    snprintf(device->name, sizeof(device->name), "%s", name);
    device->user_name = history_word(load->history, user);
    device->chance = load_chance(load, user, hash64(slice_str(name)));
    CHECK(auth_sign(&grant, slice_str(load->secret), &device->token) == 0);
    env_timer_init(&device->look, device_look);
    env_timer_init(&device->back, device_back);
    env_timer_start(load->env, &device->look, LOOK_MS);
    load->devices_open++;
    line_open(device, (unsigned)splitmix_below(&device->chance, load->fronts_count));
    return device;
}

void device_use_token(struct device *device, const char *token)
{
    buf_keep(&device->token, slice_str(token));
}

bool device_ready(const struct device *device)
{
    return device->lines != NULL && device->lines->ready && !device->lines->ended &&
           !device->closing;
}

name_t device_user(const struct device *device)
{
    return device->user_name;
}

name_t device_front(const struct device *device)
{
    return device->lines == NULL ? 0 : device->load->front_names[device->lines->front];
}

bool device_ask(struct device *device, struct ask *ask, const char *op, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    bool asked = device_ask_list(device, ask, op, format, args);
    va_end(args);
    return asked;
}

bool device_ask_list(struct device *device, struct ask *ask, const char *op, const char *format,
                     va_list args)
{
    struct line *line = device->lines;
    char head[192];
    va_list again;
    if (!device_ready(device) || line->asks_count == DEVICE_ASKS_MAX) return false;
    ask->i = line->next_i++;
    ask->asked_ms = env_now_ms(device->load->env);
    ask->front = device_front(device);
    line->asks[line->asks_count++] = ask;
    struct buf out = {0};
    int bytes = snprintf(head, sizeof(head), "{\"i\":%llu,%s\"%s\":{", (unsigned long long)ask->i,
                         ask->members != NULL ? ask->members : "", op);
    buf_put(&out, head, (size_t)bytes);
    va_copy(again, args);
    bytes = vsnprintf(NULL, 0, format, args);
    buf_reserve(&out, (size_t)bytes + 1); /* With the end mark. */
    vsnprintf((char *)out.data + out.len, (size_t)bytes + 1, format, again);
    out.len += (size_t)bytes;
    va_end(again);
    buf_put(&out, "}}", 2);
    ws_client_send(line->ws, buf_bytes(&out));
    buf_free(&out);
    return true;
}

void device_hold(struct device *device, bool hold)
{
    if (device_ready(device)) ws_client_hold(device->lines->ws, hold);
}

void device_move(struct device *device)
{
    unsigned count = device->load->fronts_count;
    if (!device_ready(device) || device->lines->next != NULL || count < 2) return;
    unsigned step = 1 + (unsigned)splitmix_below(&device->chance, count - 1);
    line_open(device, (device->lines->front + step) % count);
}

void device_lose(struct device *device)
{
    if (device_ready(device)) line_give_up(device->lines);
}
