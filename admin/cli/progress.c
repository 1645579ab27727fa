/* admin/cli/progress.c -- see progress.h. */
#include "admin/cli/progress.h"

#include <stdarg.h>
#include <stdio.h>
#include <time.h>

enum { TELL_S = 3 };

void progress_tell(struct progress *progress, const char *format, ...)
{
    va_list args;
    int64_t now_s = time(NULL);
    if (progress->told_s == 0) progress->told_s = now_s;
    if (progress->quiet || now_s - progress->told_s < TELL_S) return;
    progress->told_s = now_s;
    va_start(args, format);
    vfprintf(stderr, format, args);
    va_end(args);
    fputc('\n', stderr);
}
