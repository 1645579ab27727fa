/* admin/cli/prompt.c -- see prompt.h. */
#include "admin/cli/prompt.h"

#include <stdarg.h>
#include <stdlib.h>
#include <strings.h>
#include <unistd.h>

#include "log/base/level.h"

static bool confirmed; /* --yes */

static int set_confirmed(void *options, const char *value, const char **why)
{
    (void)options, (void)value, (void)why;
    confirmed = true;
    return 0;
}

const struct command_option PROMPT_OPTIONS[] = {
    {"yes", NULL, "Do not ask for a confirmation; required without a terminal, and with --json",
     .set = set_confirmed},
    {0},
};

bool prompt_possible(void)
{
    return !confirmed && !output_is_json() && isatty(STDIN_FILENO) && isatty(STDERR_FILENO) &&
           tcgetpgrp(STDIN_FILENO) == getpgrp();
}

static void read_answer(void *arg)
{
    char answer[16];
    bool *yes = arg;
    *yes = fgets(answer, sizeof(answer), stdin) != NULL &&
           strncasecmp(answer + strspn(answer, " "), "y", 1) == 0;
}

bool prompt_continue(struct cli_link *link)
{
    bool yes = false;
    fprintf(stderr, "Continue? [y/N] ");
    if (link == NULL)
        read_answer(&yes);
    else
        task_offload(link->task, NULL, ENV_CLASS_LONG, read_answer, &yes);
    return yes;
}

static const char *undo_text;

void prompt_set_undo(const char *text)
{
    undo_text = text;
}

int prompt_deletion(struct cli_link *link, const char *format, ...)
{
    char *text;
    va_list args;
    va_start(args, format);
    CHECK(vasprintf(&text, format, args) >= 0);
    va_end(args);
    int rv = 0;
    if (undo_text != nullptr && client_level(link->client) < LEVEL_UNDELETE) {
        rv = cli_fail(EXIT_FAILED,
                      "%s Nothing was changed, because that cannot be undone below cluster level "
                      "%d. Run `parley cluster upgrade` first, or add --now",
                      text, LEVEL_UNDELETE);
    } else if (confirmed) {
        if (!output_is_json()) fprintf(stderr, "%s\n", text);
    } else if (!prompt_possible()) {
        rv = cli_fail(EXIT_USAGE, "%s Nothing was changed: pass --yes to confirm", text);
    } else {
        fprintf(stderr, "%s %s ", text, undo_text ?: "This cannot be undone.");
        if (!prompt_continue(link)) rv = cli_fail(EXIT_USAGE, "canceled: nothing was changed");
    }
    free(text);
    return rv;
}
