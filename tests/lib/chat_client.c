/* tests/lib/chat_client.c -- see chat_client.h. */
#include "tests/lib/chat_client.h"

#include <stdarg.h>
#include <stdlib.h>

void chat_send(struct ws *ws, const char *format, ...)
{
    char *text;
    va_list args;
    va_start(args, format);
    CHECK(vasprintf(&text, format, args) >= 0);
    va_end(args);
    ws_send(ws, text);
    free(text);
}

void chat_hello(struct ws *ws, json_int_t i, const char *token, const char *device,
                const char *fields)
{
    chat_send(ws, "{\"i\":%lld,\"hello\":{\"v\":[1,1],\"tok\":\"%s\",\"dev\":\"%s\"%s}}", i, token,
              device, fields);
}

json_t *chat_objects(struct slice text)
{
    json_t *objects = json_array();
    for (const char *at = text.data, *end = at + text.len; at < end;) {
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        size_t bytes = (size_t)((newline != NULL ? newline : end) - at);
        json_t *object = json_loadb(at, bytes, 0, NULL);
        if (object == NULL) fprintf(stderr, "the server sent invalid JSON: %.*s\n", (int)bytes, at);
        CHECK(json_array_append_new(objects, object) == 0);
        at += bytes + 1;
    }
    return objects;
}

json_t *chat_receive(struct ws *ws)
{
    struct ws_frame frame;
    if (!ws_read(ws, &frame) || frame.opcode == WS_CLOSE) return NULL;
    if (frame.opcode == WS_PING) ws_send_frame(ws, WS_PONG, true, frame.payload);
    return frame.opcode == WS_TEXT ? chat_objects(frame.payload) : json_array();
}
