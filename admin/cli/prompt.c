/* admin/cli/prompt.c -- see prompt.h. */
#include "admin/cli/prompt.h"

#include <stdarg.h>
#include <strings.h>
#include <unistd.h>

bool prompt_possible(void)
{
    return !output_is_json() && isatty(STDIN_FILENO) && isatty(STDERR_FILENO) &&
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

int prompt_deletion(struct cli_link *link, const char *format, ...)
{
    va_list args;
    if (output_is_json()) return 0;
    va_start(args, format);
    vfprintf(stderr, format, args);
    va_end(args);
    if (!prompt_possible()) {
        fprintf(stderr, " Continuing, because there is no terminal to ask.\n");
        return 0;
    }
    fprintf(stderr, " This cannot be undone. ");
    return prompt_continue(link) ? 0 : cli_fail(EXIT_USAGE, "canceled: nothing was changed");
}
