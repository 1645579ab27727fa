/* tests/chatd/live/counts_device.c -- see counts_device.h. */
#include "tests/chatd/live/counts_device.h"

#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum { TEXT_BYTES = 4000, CONNECT_TRIES = 3000, AGAIN_MS = 10, PAGE = 50 };

static void note(struct device *device, const char *what, const char *text)
{
    char line[TEXT_BYTES + 100];
    snprintf(line, sizeof(line), "%s/%s@%u %s %s\n", device->user, device->name, device->front,
             what, text);
    buf_put(device->log, line, strlen(line));
}

/* ---- the chat list ---- */

static json_int_t number(const json_t *row, const char *key)
{
    return json_integer_value(json_object_get(row, key));
}

static bool is_true(const json_t *row, const char *key)
{
    return json_is_true(json_object_get(row, key));
}

static struct model_row *row_of(struct device *device, const char *chat)
{
    for (int i = 0; i < DEVICE_CHATS; i++)
        if (strcmp(device->chats[i].id, chat) == 0) return &device->rows[i];
    cr_assert(false, "%s hears of %s", device->user, chat);
    return NULL;
}

static void note_json(struct device *device, const char *what, const json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT);
    note(device, what, text);
    free(text);
}

/* Store an inbox row in the chat list, unless the stored row is newer (has a larger `head`). */
static void merge_row(struct device *device, const json_t *from)
{
    struct model_row *row = row_of(device, json_string_value(json_object_get(from, "c")));
    note_json(device, "lists", from);
    if (row->listed && number(from, "head") < row->head) return;
    *row = (struct model_row){
        .listed = true,
        .head = number(from, "head"),
        .unread = number(from, "unread"),
        .ment = number(from, "ment"),
        .recv = number(from, "recv"),
        .read = number(from, "read"),
        .mute = is_true(from, "mute"),
        .pin = is_true(from, "pin"),
        .hide = is_true(from, "hide"),
        .unseen = is_true(from, "unseen"),
    };
}

static void merge_list(struct device *device, const json_t *list)
{
    const json_t *one;
    size_t i;
    json_array_foreach(json_object_get(list, "gone"), i, one) row_of(device, json_string_value(one))
        ->listed = false;
    json_array_foreach(json_object_get(list, "chats"), i, one) merge_row(device, one);
    const char *iv = json_string_value(json_object_get(list, "iv"));
    cr_assert_not_null(iv);
    free(device->iv);
    device->iv = mem_string(slice_str(iv));
}

/* ---- requests ---- */

static void request_send(struct device *device, const struct device_request *asked)
{
    chat_send(&device->ws, "{\"i\":%lld,%s", (long long)asked->i, asked->text);
}

void device_ask(struct device *device, struct device_request asked, const char *format, ...)
{
    char text[TEXT_BYTES];
    va_list list;
    va_start(list, format);
    vsnprintf(text, sizeof(text), format, list);
    va_end(list);
    cr_assert_lt(device->asked_count, DEVICE_ASKED_MAX);
    asked.i = ++device->i;
    asked.text = mem_string(slice_str(text));
    device->asked[device->asked_count++] = asked;
    note(device, "asks", text);
    request_send(device, &asked);
}

/* Handle a response. A request with a temporary error is resent after a delay. */
static void answered(struct device *device, const json_t *tree)
{
    const json_t *err = json_object_get(tree, "err");
    unsigned place = 0;
    while (place < device->asked_count && device->asked[place].i != number(tree, "i"))
        place++;
    cr_assert_lt(place, device->asked_count);
    struct device_request asked = device->asked[place];
    if (is_true(err, "retry")) {
        cluster_advance(AGAIN_MS);
        request_send(device, &asked);
        return;
    }
    device->asked[place] = device->asked[--device->asked_count];
    if (err != NULL) note_json(device, "is refused", err), note(device, "...", asked.text);
    if (asked.done != NULL) asked.done(device, &asked, json_object_get(tree, "ok"));
    free(asked.text);
}

static void handle_object(struct device *device, const json_t *tree)
{
    if (json_object_get(tree, "i") != NULL) answered(device, tree);
    if (json_object_get(tree, "inbox") != NULL) merge_list(device, json_object_get(tree, "inbox"));
}

bool device_receive(struct device *device, int wait_ms)
{
    if (!ws_waits(&device->ws, wait_ms)) return false;
    json_t *objects = chat_receive(&device->ws);
    if (objects == NULL) { /* The front-end was killed, so reconnect. */
        device_leave(device);
        device_connect(device);
        device->reconnected = true;
        return true;
    }
    for (size_t i = 0; i < json_array_size(objects); i++)
        handle_object(device, json_array_get(objects, i));
    json_decref(objects);
    return true;
}

void device_settle(struct device *device)
{
    while (device->asked_count > 0)
        cr_assert(device_receive(device, WS_WAIT_MS), "%s waits for the answer to %s", device->user,
                  device->asked[0].text);
    if (!device->reconnected) return;
    device->reconnected = false;
    device_list(device, PAGE);
}

/* ---- connecting and disconnecting ---- */

void device_connect(struct device *device)
{
    char iv[TEXT_BYTES] = "";
    unsigned tries = 0;
    while (!ws_try(&device->ws, cluster_front(device->cluster, device->front))) {
        cr_assert_lt(tries++, CONNECT_TRIES);
        device->front = 1 + device->front % device->cluster->fronts;
        cluster_advance(AGAIN_MS);
    }
    if (device->iv != NULL) snprintf(iv, sizeof(iv), ",\"iv\":\"%s\"", device->iv);
    note(device, "connects", iv);
    struct device_request hello = {.i = ++device->i};
    chat_hello(&device->ws, hello.i, device->token, device->name, iv);
    hello.text = mem_string(slice_str("hello"));
    device->asked[device->asked_count++] = hello;
    for (unsigned i = 0; i + 1 < device->asked_count; i++)
        request_send(device, &device->asked[i]);
}

void device_leave(struct device *device)
{
    note(device, "leaves", "");
    ws_close(&device->ws);
    for (unsigned i = 0; i < device->asked_count; i++) {
        if (strcmp(device->asked[i].text, "hello") != 0) continue;
        free(device->asked[i].text);
        device->asked[i] = device->asked[--device->asked_count];
    }
}

void device_forget(struct device *device)
{
    memset(device->rows, 0, sizeof(device->rows));
    free(device->iv);
    device->iv = NULL;
}

static void listed(struct device *device, const struct device_request *asked, const json_t *ok)
{
    (void)asked;
    cr_assert_not_null(ok);
    merge_list(device, ok);
    device->more = is_true(ok, "more");
    device->before = number(ok, "before");
}

void device_list(struct device *device, int limit)
{
    bool changes = device->iv != NULL;
    device->before = 0;
    do {
        char from[TEXT_BYTES] = "";
        if (device->before != 0)
            snprintf(from, sizeof(from), ",\"before\":%lld", (long long)device->before);
        else if (changes)
            snprintf(from, sizeof(from), ",\"iv\":\"%s\"", device->iv);
        device_ask(device, (struct device_request){.done = listed}, "\"inbox\":{\"limit\":%d%s}}",
                   limit, from);
        device_settle(device);
    } while (device->more);
}
