/* chatd/bots/long_text.h -- attaches a bot's text as a file if it is too long for a message.
 *
 * The file's id depends only on the chat and the text, so a retry attaches the same file.
 * Thread: the worker's. Tests: webhook_test. */
#ifndef CHATD_BOTS_LONG_TEXT_H_
#define CHATD_BOTS_LONG_TEXT_H_

#include "chatd/task/task.h"

struct worker;

/* The longest text to convert. A request has at most 1 MiB, but escapes make its text longer. */
enum { LONG_TEXT_BYTES_MAX = 4 * 1024 * 1024 };

struct long_text {
    struct slice bot, chat;
    struct slice text;  /* Markdown. It is replaced by the text to send. */
    struct slice media; /* The result: the JSON for the `media` field of `send`, or empty. */
};

/* If the text has more than SLACK_TEXT_BYTES_MAX bytes, upload it as the bot, and shorten it to its
 * first lines. If the bot may not upload it, as when its quota is used up, truncate it visibly
 * instead. The results are in the task's memory. An error is temporary, and changes no field. */
MUST_CHECK int long_text_attach(struct task *task, struct worker *worker,
                                struct long_text *message);

#endif /* CHATD_BOTS_LONG_TEXT_H_ */
