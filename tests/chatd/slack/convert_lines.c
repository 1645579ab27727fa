/* tests/chatd/slack/convert_lines.c -- a program that property.test.mjs runs. It reads one webhook
 * body per line, and prints each converted text as a JSON string. */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/bots/slack.h"
#include "chatd/proto/out.h"

int main(void)
{
    char *line = NULL;
    size_t capacity = 0;
    for (ssize_t bytes; (bytes = getline(&line, &capacity, stdin)) > 0;) {
        struct slack_message message = {.all = false};
        struct buf json = {0};
        CHECK(slack_read((struct slice){line, (size_t)bytes}, slice_str(""), &message) !=
              ERR_CORRUPT);
        out_string(&json, buf_bytes(&message.text));
        printf("%.*s\n", (int)json.len, (const char *)json.data);
        buf_free(&json);
        slack_free(&message);
    }
    free(line);
    return 0;
}
