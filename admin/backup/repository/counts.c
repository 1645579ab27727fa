/* admin/backup/repository/counts.c -- see counts.h. */
#include "admin/backup/repository/counts.h"

#include <inttypes.h>
#include <stdlib.h>

#include "log/base/bytes.h"
#include "raft/program/options.h"

#define SEPARATORS " \t\r\n,="

static bool parse_one(const struct count_names *names, const char *name, const char *number,
                      uint64_t out[])
{
    const char *why;
    for (size_t i = 0; number != NULL && names->names[i] != NULL; i++)
        if (slice_is_nocase(slice_str(name), names->names[i]))
            return option_number(number, 1, names->max, &out[i], &why) == 0;
    return false;
}

bool counts_parse(const struct count_names *names, const char *prefix, const char *text,
                  uint64_t out[])
{
    if (parse_one(names, names->names[0], text, out)) return true;
    char *words = mem_string(slice_str(text)), *rest;
    bool valid = true;
    for (const char *name = strtok_r(words, SEPARATORS, &rest); valid && name != NULL;
         name = strtok_r(NULL, SEPARATORS, &rest))
        valid = parse_one(names, name + (starts_with(name, prefix) ? strlen(prefix) : 0),
                          strtok_r(NULL, SEPARATORS, &rest), out);
    free(words);
    return valid;
}

const char *counts_text(struct task *task, const struct count_names *names, const uint64_t counts[])
{
    const char *text = "";
    for (size_t i = 0; names->names[i] != NULL; i++)
        if (counts[i] > 0)
            text = task_format(task, "%s,%s=%" PRIu64, text, names->names[i], counts[i]).data;
    return text + (text[0] == ',');
}
