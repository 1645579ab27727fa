/* chatd/rpc/ignored.c -- see ignored.h. */
#include "chatd/rpc/ignored.h"

enum { IGNORED_MAX = 16, IGNORED_BYTES_MAX = 64 };

static bool is_known(const struct field *field, const char *name)
{
    for (; field->name != NULL; field++)
        if (field->name[0] == name[0] && strcmp(field->name, name) == 0) return true;
    return strcmp(name, "if_epoch") == 0 || strcmp(name, "must") == 0;
}

static struct slice short_name(const char *key)
{
    struct slice name = {key, strnlen(key, IGNORED_BYTES_MAX)};
    name.len = utf8_valid_bytes(name);
    return name;
}

bool ignored_refuse_write(const struct op_row *row, struct args *args)
{
    if (row->guards & GUARD_READ_ONLY || row->flags & OP_HELLO || args_failed(args)) return false;
    for (const struct value *member = NULL; (member = value_next(args->object, member)) != NULL;) {
        if (!value_given(member) || is_known(args->fields, member->key)) continue;
        struct slice name = short_name(member->key);
        args->failed = true;
        fault_set(&args->fault, FAULT_FIELD, "%.*s is not a field of %s, so nothing was done",
                  (int)name.len, (const char *)name.data, row->name);
        return true;
    }
    return false;
}

void ignored_find(const struct args *args, struct buf *names)
{
    const struct value *member = NULL;
    unsigned count = 0;
    while (count < IGNORED_MAX && (member = value_next(args->object, member)) != NULL) {
        if (is_known(args->fields, member->key)) continue;
        if (count++ == 0) out_array(names);
        out_string(names, short_name(member->key));
    }
    if (count > 0) out_array_end(names);
}
