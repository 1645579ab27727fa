/* chatd/proto/actions.c -- see actions.h. */
#include "chatd/proto/actions.h"

#include <stdio.h>

enum { PATH_BYTES = 64 };

static void validate_text(struct args *args, const struct value *object, const char *path,
                          const char *key, enum presence presence, size_t bytes_max)
{
    const struct value *value = value_member(object, key);
    struct slice text = value_string(value);
    size_t bytes_min = presence == ARG_REQUIRED ? 1 : 0;
    if (presence == ARG_OPTIONAL && !value_given(value)) return;
    if (value_is(value, VALUE_STRING) && text.len >= bytes_min && text.len <= bytes_max &&
        memchr(text.data, '\0', text.len) == NULL)
        return;
    char field[2 * PATH_BYTES], allowed[FAULT_MSG_BYTES];
    snprintf(field, sizeof(field), "%s.%s", path, key);
    snprintf(allowed, sizeof(allowed), "must be a string of %zu to %zu bytes", bytes_min,
             bytes_max);
    args_refuse(args, field, allowed);
}

/* A button, a menu, or an option of a menu. */
static void validate_choice(struct args *args, const struct value *choice, const char *path)
{
    validate_text(args, choice, path, "label", ARG_REQUIRED, ACTION_VALUE_BYTES_MAX);
    validate_text(args, choice, path, "value", ARG_OPTIONAL, ACTION_VALUE_BYTES_MAX);
}

static void validate_action(struct args *args, const struct value *action, unsigned index)
{
    const struct value *options = value_member(action, "options"), *option = NULL;
    char path[PATH_BYTES];
    snprintf(path, sizeof(path), "b.actions[%u]", index);
    validate_text(args, action, path, "id", ARG_REQUIRED, ACTION_ID_BYTES_MAX);
    validate_choice(args, action, path);
    validate_text(args, action, path, "confirm", ARG_OPTIONAL, ACTION_VALUE_BYTES_MAX);
    validate_text(args, action, path, "selected", ARG_OPTIONAL, ACTION_VALUE_BYTES_MAX);
    if (!value_given(options)) return;
    if (!value_is(options, VALUE_ARRAY)) {
        snprintf(path, sizeof(path), "b.actions[%u].options", index);
        args_refuse(args, path, "must be an array");
    }
    for (unsigned i = 0; !args_failed(args) && (option = value_next(options, option)) != NULL;
         i++) {
        snprintf(path, sizeof(path), "b.actions[%u].options[%u]", index, i);
        validate_choice(args, option, path);
    }
}

void actions_validate(struct args *args)
{
    const struct value *actions = value_member(value_member(args->object, "b"), "actions");
    const struct value *action = NULL;
    if (!value_given(actions)) return;
    if (!value_is(actions, VALUE_ARRAY) || value_count(actions) > ACTIONS_MAX)
        args_refuse(args, "b.actions", "must be an array of at most 100 buttons and menus");
    for (unsigned i = 0; !args_failed(args) && (action = value_next(actions, action)) != NULL; i++)
        validate_action(args, action, i);
}
