/* admin/cli/terminal.c -- see terminal.h. */
#include "admin/cli/terminal.h"

#include <stdio.h>
#include <stdlib.h>

#include "log/base/escape.h"

static void print(void (*escape)(struct slice text, struct buf *out), struct slice text)
{
    struct buf escaped = {0};
    escape(text, &escaped);
    if (escaped.len > 0) fwrite(escaped.data, 1, escaped.len, stdout);
    buf_free(&escaped);
}

void terminal_text(struct slice text)
{
    print(escape_text, text);
}

void terminal_json_text(struct slice json)
{
    print(escape_json, json);
}

void terminal_json(const json_t *value)
{
    char *json = json_dumps(value, JSON_COMPACT);
    if (json != NULL) terminal_json_text(slice_str(json));
    free(json);
}
