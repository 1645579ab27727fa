/* admin/cli/output.h -- everything that a command prints: text for people, or JSON with --json.
 *
 * A command passes both forms of its result, and this module prints the one that was requested.
 * Like stdout itself, that choice is global. JSON and table cells are escaped for the terminal as
 * log/base/escape.h describes; other text that users wrote goes through output_escaped.
 * Takes: every json_t that is passed. Borrows: all other arguments until return. */
#ifndef ADMIN_CLI_OUTPUT_H_
#define ADMIN_CLI_OUTPUT_H_

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>

#include "log/base/codec.h"
#include "raft/program/commands.h"

enum { EXIT_NO_NODE = 3, EXIT_UNHEALTHY = 10 };

/* Both values of "%" PRIu64 " chat%s": 1 chat, 2 chats. */
#define PLURAL(count) (uint64_t)(count), (count) == 1 ? "" : "s"

void output_use_json(bool json); /* Whether --json was given. */
bool output_is_json(void);

/* Print one line to stderr, with --json as {"error": "...", "exit": 1}. Returns exit_code. */
PRINTF_LIKE(2, 3) int cli_fail(int exit_code, const char *format, ...);
const char *cli_last_failure(void); /* The latest such line. */

/* Print json as one line with --json, and otherwise the text. Returns EXIT_FINE. */
PRINTF_LIKE(2, 3) int output_result(json_t *json, const char *format, ...);
/* These print only with --json: one value on one line. */
void output_json(json_t *json);
void output_json_text(struct slice json);
/* These print only without --json, and add no line end. */
PRINTF_LIKE(1, 2) void output_text(const char *format, ...);
void output_escaped(struct slice text);
PRINTF_LIKE(1, 2) void output_note(const char *format, ...); /* To stderr. */
/* A line on stderr that shows that long work continues. Most are dropped, so call it often. */
PRINTF_LIKE(1, 2) void output_progress(const char *format, ...);

/* Rows in columns that are as wide as their longest cell, or with --json an array. Start with {0}.
 */
enum { TABLE_COLUMNS_MAX = 9 };
struct output_table {
    size_t widths[TABLE_COLUMNS_MAX]; /* Private, as are the others. */
    struct buf cells;
    json_t *rows;
};
/* Add a row. Tabs in format, but not in its arguments, separate the cells. json is NULL for a
 * heading. */
PRINTF_LIKE(3, 4)
void output_row(struct output_table *table, json_t *json, const char *format, ...);
void output_table_print(struct output_table *table); /* Leaves the table empty. */
/* The same, but the JSON array is returned instead of printed, to be part of a larger result. */
MUST_CHECK json_t *output_table_finish(struct output_table *table);

/* JSON values for json_pack's "o". Its "s" fails on text that is not UTF-8, such as a path. */
json_t *json_of_text(struct slice text);          /* Invalid UTF-8 is replaced. */
json_t *json_of_real(double value, int decimals); /* Rounded; an integer with 0 decimals. */
static inline json_t *json_of_uint(uint64_t value)
{
    return json_integer((json_int_t)value);
}

#endif /* ADMIN_CLI_OUTPUT_H_ */
