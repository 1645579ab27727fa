/* raft/program/command_options.c -- see command_options.h. */
#include "raft/program/command_options.h"

#include <inttypes.h>
#include <stdio.h>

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

static int parse(const struct command_option *option, void *field, const char *value,
                 const char **why)
{
    if (option->kind == OPTION_IS_FLAG) *(bool *)field = true;
    if (option->kind == OPTION_IS_NUMBER)
        return option_number(value, option->min, option->max, field, why);
    if (option->kind == OPTION_IS_TEXT || option->kind == OPTION_IS_NONEMPTY) {
        *why = value[0] == '\0' ? "it is empty" : "this is too long";
        if (option->kind == OPTION_IS_NONEMPTY && value[0] == '\0') return -1;
        if (strlen(value) >= OPTION_TEXT_BYTES) return -1;
        *(const char **)field = value;
    }
    return option->set == NULL ? 0 : option->set(field, value, why);
}

int command_option_set(const struct command_option *option, void *field, const char *value,
                       char why[OPTIONS_WHY_BYTES])
{
    const char *allowed = NULL;
    if (parse(option, field, value, &allowed) == 0) return 0;
    if (option->kind == OPTION_IS_NUMBER)
        snprintf(why, OPTIONS_WHY_BYTES, "--%s %.80s: %" PRIu64 " to %" PRIu64 " %s", option->name,
                 value, option->min, option->max, option->unit);
    else
        snprintf(why, OPTIONS_WHY_BYTES, "--%s %.80s: %s", option->name, value ? value : "",
                 allowed);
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
