/* chatd/rpc/ignored.c -- see ignored.h. */
#include "chatd/rpc/ignored.h"

enum { IGNORED_MAX = 16, IGNORED_BYTES_MAX = 64 };

static bool is_known(const struct field *field, const char *name)
{
    for (; field->name != NULL; field++)
        if (field->name[0] == name[0] && strcmp(field->name, name) == 0) return true;
    return strcmp(name, "if_epoch") == 0 || strcmp(name, "must") == 0;
}

void ignored_find(const struct args *args, struct buf *names)
{
    const struct value *member = NULL;
    unsigned count = 0;
    while (count < IGNORED_MAX && (member = value_next(args->object, member)) != NULL) {
        if (is_known(args->fields, member->key)) continue;
        struct slice name = {member->key, strnlen(member->key, IGNORED_BYTES_MAX)};
        name.len = utf8_valid_bytes(name);
        if (count++ == 0) out_array(names);
        out_string(names, name);
    }
    if (count > 0) out_array_end(names);
}
