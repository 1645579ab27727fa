/* admin/cluster/prompt.c -- see prompt.h. */
#include "admin/cluster/prompt.h"

#include <strings.h>
#include <unistd.h>

#include "admin/cli/output.h"

bool prompt_possible(void)
{
    return !output_is_json() && isatty(STDIN_FILENO) && isatty(STDERR_FILENO) &&
           tcgetpgrp(STDIN_FILENO) == getpgrp();
}

bool prompt_continue(void)
{
    char answer[16];
    fprintf(stderr, "Continue? [y/N] ");
    return fgets(answer, sizeof(answer), stdin) != NULL &&
           strncasecmp(answer + strspn(answer, " "), "y", 1) == 0;
}
