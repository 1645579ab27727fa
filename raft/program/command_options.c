/* raft/program/command_options.c -- see command_options.h. */
#include "raft/program/command_options.h"

#include <inttypes.h>
#include <stdio.h>

#include "raft/program/typo.h"

void command_options_init(const struct command_option *table, void *config)
{
    for (const struct command_option *row = table; row != NULL && row->name != NULL; row++) {
        void *field = (char *)config + row->offset;
        if (row->kind == OPTION_IS_GROUP) command_options_init(row->group, field);
        if (row->kind == OPTION_IS_NUMBER) *(uint64_t *)field = row->fallback;
        if (row->kind == OPTION_IS_TEXT || row->kind == OPTION_IS_NONEMPTY)
            *(const char **)field = "";
    }
}

const struct command_option *command_options_find(const struct command_option *table, void *config,
                                                  const char *flag, void **field)
{
    const struct slice name = {flag + 2, strcspn(flag + 2, "=")};
    for (const struct command_option *row = table; row != NULL && row->name != NULL; row++) {
        *field = (char *)config + row->offset;
        const struct command_option *found = command_options_find(row->group, *field, flag, field);
        if (found != NULL) return found;
        if (row->kind != OPTION_IS_GROUP && slice_equal(name, slice_str(row->name))) return row;
    }
    return NULL;
}

/* Find the option name that is closest to `typed`. *best and *distance hold the best match so far,
 * and change only for a closer match. */
static void find_closest(const struct command_option *table, struct slice typed, const char **best,
                         unsigned *distance)
{
    for (const struct command_option *row = table; row != NULL && row->name != NULL; row++) {
        find_closest(row->group, typed, best, distance);
        if (row->kind == OPTION_IS_GROUP) continue;
        unsigned own = typo_distance(typed, slice_str(row->name));
        if (own >= *distance) continue;
        *distance = own;
        *best = row->name;
    }
}

const char *command_options_suggest(const struct command_option *table, const char *flag)
{
    const char *best = NULL;
    unsigned distance = TYPO_UNRELATED;
    find_closest(table, (struct slice){flag + 2, strcspn(flag + 2, "=")}, &best, &distance);
    return best;
}

static int parse(const struct command_option *option, void *field, const char *value,
                 const char **why)
{
    if (option->kind == OPTION_IS_FLAG) *(bool *)field = true;
    if (option->kind == OPTION_IS_NUMBER && strcmp(option->value, "BYTES") == 0)
        return option_bytes(value, option->min, option->max, field, why);
    if (option->kind == OPTION_IS_NUMBER)
        return option_number(value, option->min, option->max, field, why);
    if (option->kind == OPTION_IS_TEXT || option->kind == OPTION_IS_NONEMPTY) {
        *why = value[0] == '\0' ? "the value is empty" : "the value is too long";
        if (option->kind == OPTION_IS_NONEMPTY && value[0] == '\0') return -1;
        if (strlen(value) >= OPTION_TEXT_BYTES) return -1;
        *(const char **)field = value;
    }
    return option->set == NULL ? 0 : option->set(field, value, why);
}

int command_option_set(const struct command_option *option, const char *flag, void *field,
                       const char *value, char why[OPTIONS_WHY_BYTES])
{
    const char *allowed = NULL;
    int flag_bytes = (int)strcspn(flag, "=");
    if (parse(option, field, value, &allowed) == 0) return 0;
    if (option->kind == OPTION_IS_NUMBER) {
        bool has_suffix = value[strspn(value, "0123456789")] != '\0';
        bool takes_suffix = strcmp(option->value, "BYTES") == 0;
        snprintf(why, OPTIONS_WHY_BYTES, "%.*s %.80s: expected %" PRIu64 " to %" PRIu64 " %s%s",
                 flag_bytes, flag, value, option->min, option->max, option->unit,
                 has_suffix && !takes_suffix ? ", written with digits only" : "");
    } else {
        snprintf(why, OPTIONS_WHY_BYTES, "%.*s %.80s: %s", flag_bytes, flag, value ? value : "",
                 allowed);
    }
    return -1;
}

void command_options_print(const struct command_option *table)
{
    for (const struct command_option *row = table; row != NULL && row->name != NULL; row++) {
        char left[64];
        command_options_print(row->group);
        if (row->kind == OPTION_IS_GROUP) continue;
        snprintf(left, sizeof(left), "--%s %s", row->name, row->value == NULL ? "" : row->value);
        printf("  %-26s  %s", left, row->help);
        if (row->fallback != 0 && row->fallback != OPTION_UNSET)
            printf(" (default: %" PRIu64 ")", row->fallback);
        putchar('\n');
    }
}
