/* admin/cli/size_text.h -- formats a number of bytes as a human-readable size, in decimal units.
 *
 * Thread: any. Tests: output_test. */
#ifndef ADMIN_CLI_SIZE_TEXT_H_
#define ADMIN_CLI_SIZE_TEXT_H_

#include <stdint.h>
#include <stdio.h>

enum { SIZE_TEXT_BYTES = 24 };

/* Format a size such as "312 B", "4.1 kB" or "3.1 GB". Returns `out`. */
static inline const char *size_text(uint64_t bytes, char out[SIZE_TEXT_BYTES])
{
    static const char *const UNITS[] = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
    double value = (double)bytes;
    unsigned unit = 0;
    for (; value >= 999.95; unit++) /* 999.95 would already be printed as 1000.0. */
        value /= 1000;
    snprintf(out, SIZE_TEXT_BYTES, "%.*f %s", unit == 0 ? 0 : 1, value, UNITS[unit]);
    return out;
}

/* Like size_text, but with a temporary buffer, for use as a printf argument. The text is valid
 * until the end of the enclosing block. */
#define SIZE_TEXT(bytes) size_text(bytes, (char[SIZE_TEXT_BYTES]){0})

#endif /* ADMIN_CLI_SIZE_TEXT_H_ */
