/* admin/cli/output.c -- prints messages and results; see output.h. Unlike output_table.c, this file
 * does not depend on chatd/. */
#include "admin/cli/output.h"

#include <stdarg.h>
#include <stdlib.h>
#include <time.h>

#include "log/base/escape.h"

enum { PROGRESS_INTERVAL_S = 3 };

static bool json_mode;
/* When progress was last printed. Initially, the time of the first call to output_progress. */
static time_t progress_s;

void output_use_json(bool json)
{
    json_mode = json;
}

bool output_is_json(void)
{
    return json_mode;
}

static char last_failure[4096];

const char *cli_last_failure(void)
{
    return last_failure;
}

int cli_fail(int exit_code, const char *format, ...)
{
    char text[sizeof(last_failure)];
    va_list args;
    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    memcpy(last_failure, text, strlen(text) + 1);
    commands_fail("parley", json_mode, exit_code, text);
    return exit_code;
}

static void print_escaped(void (*escape)(struct slice text, struct buf *out), struct slice text)
{
    struct buf escaped = {0};
    escape(text, &escaped);
    if (escaped.len > 0) fwrite(escaped.data, 1, escaped.len, stdout);
    buf_free(&escaped);
}

void output_escaped(struct slice text)
{
    if (!json_mode) print_escaped(escape_text, text);
}

void output_json_text(struct slice json)
{
    if (!json_mode) return;
    print_escaped(escape_json, json);
    putchar('\n');
}

void output_json(json_t *json)
{
    if (json_mode) {
        /* With 15 digits, a rounded number such as 0.1 is printed exactly. */
        char *text = json_dumps(json, JSON_COMPACT | JSON_REAL_PRECISION(15));
        CHECK(text != NULL);
        output_json_text(slice_str(text));
        free(text);
    }
    json_decref(json);
}

#define PRINT_UNLESS_JSON(file, format)               \
    do {                                              \
        va_list args;                                 \
        va_start(args, format);                       \
        if (!json_mode) vfprintf(file, format, args); \
        va_end(args);                                 \
    } while (0)

int output_result(json_t *json, const char *format, ...)
{
    output_json(json);
    PRINT_UNLESS_JSON(stdout, format);
    return EXIT_FINE;
}

void output_text(const char *format, ...)
{
    PRINT_UNLESS_JSON(stdout, format);
}

void output_note(const char *format, ...)
{
    PRINT_UNLESS_JSON(stderr, format);
}

void output_progress(const char *format, ...)
{
    time_t now_s = time(NULL);
    /* Each step starts the clock again, so a quick one prints nothing. */
    static const char *step;
    if (step != format) progress_s = now_s;
    step = format;
    if (now_s - progress_s < PROGRESS_INTERVAL_S) return;
    progress_s = now_s;
    PRINT_UNLESS_JSON(stderr, format);
    output_note("\n");
}

json_t *json_of_real(double value, int decimals)
{
    char text[400]; /* The largest double has 309 digits. */
    snprintf(text, sizeof(text), "%.*f", decimals, value);
    json_t *number = json_loads(text, JSON_DECODE_ANY, NULL);
    return number != NULL ? number : json_null(); /* JSON has no NaN or infinity. */
}
