/* admin/cli/output.h -- prints a command's output, as human-readable text or, with --json, as JSON.
 *
 * A command passes both forms of its result, and this module prints the one that was requested.
 * That choice is global to the process. JSON and table cells are escaped for the terminal as
 * log/base/escape.h describes. Print any other user-supplied text with output_escaped.
 * The functions take ownership of every json_t argument, and borrow all others until they
 * return. */
#ifndef ADMIN_CLI_OUTPUT_H_
#define ADMIN_CLI_OUTPUT_H_

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>

#include "log/base/codec.h"
#include "raft/program/commands.h"

enum { EXIT_NO_NODE = 3, EXIT_UNHEALTHY = 10 };

/* Expands to the two printf arguments for a format such as "%" PRIu64 " chat%s", which then prints
 * "1 chat" or "2 chats". */
#define PLURAL(count) (uint64_t)(count), (count) == 1 ? "" : "s"

void output_use_json(bool json); /* Set whether --json was given. */
bool output_is_json(void);

/* Print a one-line error to stderr, and return `exit_code`. With --json, the line has the form
 * {"error": "...", "exit": 1}. */
PRINTF_LIKE(2, 3) int cli_fail(int exit_code, const char *format, ...);
const char *cli_last_failure(void); /* Returns the last message that cli_fail printed. */

/* With --json, print `json` on one line. Otherwise print the formatted text. Returns EXIT_FINE. */
PRINTF_LIKE(2, 3) int output_result(json_t *json, const char *format, ...);
/* Print one JSON value on one line. Without --json, these functions print nothing. */
void output_json(json_t *json);
void output_json_text(struct slice json);
/* Print text, without adding a newline. With --json, these functions print nothing. */
PRINTF_LIKE(1, 2) void output_text(const char *format, ...);
void output_escaped(struct slice text);
PRINTF_LIKE(1, 2) void output_note(const char *format, ...); /* Prints to stderr. */
/* Print a progress line to stderr. At most one line is printed every few seconds, so this can be
 * called often. */
PRINTF_LIKE(1, 2) void output_progress(const char *format, ...);

/* A table whose columns are as wide as their longest cell. With --json, it is printed as an array
 * of rows instead. Initialize it with {0}. */
enum { TABLE_COLUMNS_MAX = 9 };
struct output_table {
    size_t widths[TABLE_COLUMNS_MAX]; /* All fields are private. */
    struct buf cells;
    json_t *rows;
};
/* Add a row. Tabs in `format` separate the cells, but tabs in the arguments do not. `json` is the
 * row's JSON form, or NULL for a header row. */
PRINTF_LIKE(3, 4)
void output_row(struct output_table *table, json_t *json, const char *format, ...);
void output_table_print(struct output_table *table); /* Print the table, and reset it to empty. */
/* Like output_table_print, but returns the JSON array instead of printing it, so that it can be
 * part of a larger result. */
MUST_CHECK json_t *output_table_finish(struct output_table *table);

/* Create JSON values for json_pack's "o" format. Use json_of_text for text that may not be valid
 * UTF-8, such as a path, because the "s" format fails on such text. */
json_t *json_of_text(struct slice text); /* Invalid UTF-8 is replaced. */
/* Rounds `value`. If `decimals` is 0, the result is a JSON integer. */
json_t *json_of_real(double value, int decimals);
static inline json_t *json_of_uint(uint64_t value)
{
    return json_integer((json_int_t)value);
}

#endif /* ADMIN_CLI_OUTPUT_H_ */
