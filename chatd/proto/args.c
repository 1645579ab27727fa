/* chatd/proto/args.c -- see args.h. */
#include "chatd/proto/args.h"

#include <stdarg.h>
#include <stdio.h>

#include "chatd/proto/ids.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

/* What is absent or refused reads as: not NULL, so that it may be copied like any other. */
static const struct slice EMPTY = {"", 0};

struct args args_of(const struct op *op, const struct field fields[])
{
    CHECK(value_is(op->args, VALUE_OBJECT));
    return (struct args){.object = op->args, .fields = fields};
}

/* The field's declaration, or the end of the list. */
static const struct field *declared(const struct args *a, const char *name)
{
    const struct field *field = a->fields;
    while (field->name != NULL && (field->name[0] != name[0] || strcmp(field->name, name) != 0))
        field++;
    return field;
}

static bool known(const struct args *a, const char *name)
{
    return declared(a, name)->name != NULL;
}

void args_refuse(struct args *a, const char *field, const char *allowed)
{
    if (a->failed) return; /* The first is told. */
    a->failed = true;
    fault_set(&a->fault, FAULT_FIELD, "%.64s %s", field, allowed);
}

static void must_list(struct args *a, const struct value *must)
{
    if (must == NULL) return;
    if (!value_is(must, VALUE_ARRAY)) {
        args_refuse(a, "must", "must be an array of names");
        return;
    }
    for (const struct value *name = NULL; (name = value_next(must, name)) != NULL;) {
        const char *text = value_is(name, VALUE_STRING) ? value_string(name).data : "must";
        if (strcmp(text, "if_epoch") == 0) continue; /* Every operation accepts it. */
        if (!value_is(name, VALUE_STRING) || !known(a, text))
            args_refuse(a, text, "is listed in must, but this server does not support it");
    }
}

void args_must(struct args *a, const struct op *op)
{
    must_list(a, op->must);
    must_list(a, value_member(a->object, "must"));
}

bool arg_given(const struct args *a, const char *field)
{
    CHECK(known(a, field)); /* Else "must" would refuse what is read. */
    return value_given(value_member(a->object, field));
}

/* Refuse name with a formatted text. */
PRINTF_LIKE(3, 4) static void refuse(struct args *a, const char *name, const char *format, ...)
{
    char allowed[FAULT_MSG_BYTES];
    va_list list;
    va_start(list, format);
    vsnprintf(allowed, sizeof(allowed), format, list);
    va_end(list);
    args_refuse(a, name, allowed);
}

/* Look up a field that must be declared. Returns its value, or NULL if it is absent (a fault if it
 * is required) or an earlier field has failed. */
static const struct value *find(struct args *a, const char *name, const struct field **field)
{
    *field = declared(a, name);
    CHECK((*field)->name != NULL);
    const struct value *value = value_member(a->object, name);
    if (a->failed) return NULL;
    if (value_given(value)) return value;
    if ((*field)->presence == ARG_REQUIRED) args_refuse(a, name, "is missing");
    return NULL;
}

const struct value *arg_value(struct args *a, const char *name)
{
    const struct field *field;
    return find(a, name, &field);
}

/* ---- strings, ids and objects ---- */

#define ID_ALPHABET \
    "1 to 64 characters from A-Z a-z 0-9 . _ @ + = | : ~ -, starting with a letter or digit"

static struct slice object_of(struct args *a, const char *name, const struct value *value,
                              size_t bytes_max)
{
    if (value_is(value, VALUE_OBJECT) && value->text.len <= bytes_max) return value->text;
    if (value_is(value, VALUE_OBJECT)) {
        a->failed = true;
        fault_set(&a->fault, FAULT_BIG, "%.64s is %zu bytes long, but at most %zu are allowed",
                  name, value->text.len, bytes_max);
    } else if (value != NULL) {
        args_refuse(a, name, "must be a JSON object");
    }
    return EMPTY;
}

struct slice arg_object_within(struct args *a, const char *name, size_t bytes_max)
{
    return object_of(a, name, arg_value(a, name), bytes_max);
}

struct slice arg_text(struct args *a, const char *name)
{
    const struct field *field;
    const struct value *value = find(a, name, &field);
    if (value == NULL) return EMPTY;
    struct slice text = value_string(value);
    size_t bytes_min = field->presence == ARG_REQUIRED ? 1 : 0;
    switch (field->kind) {
        case FIELD_OBJECT:
            return object_of(a, name, value, field->max);
        case FIELD_USER:
        case FIELD_DEVICE:
            if (id_valid(text)) return text;
            refuse(a, name, "must be a %s id: " ID_ALPHABET, field->type);
            return EMPTY;
        case FIELD_CHAT:
            if (chat_parse(text, NULL, NULL) != CHAT_INVALID) return text;
            args_refuse(a, name, "must be a chat id: c/<id>, or d/<a>/<b> with a <= b");
            return EMPTY;
        default:
            CHECK(field->kind == FIELD_TEXT);
            if (value_is(value, VALUE_STRING) && text.len >= bytes_min && text.len <= field->max &&
                memchr(text.data, '\0', text.len) == NULL)
                return text;
            refuse(a, name, "must be a string of %zu to %zu bytes without \\u0000", bytes_min,
                   (size_t)field->max);
            return EMPTY;
    }
}

/* ---- numbers, flags and choices ---- */

int64_t arg_number(struct args *a, const char *name)
{
    const struct field *field;
    const struct value *value = find(a, name, &field);
    CHECK(field->kind == FIELD_NUMBER);
    if (value == NULL) return a->failed ? 0 : field->absent;
    int64_t number = value_integer(value);
    int64_t max = field->max > 0 ? (int64_t)field->max : INT_MAX_53 - 1;
    if (value_is(value, VALUE_INTEGER) && number >= field->min && number <= max) return number;
    refuse(a, name, "must be an integer from %lld to %lld", (long long)field->min, (long long)max);
    return 0;
}

bool arg_flag(struct args *a, const char *name)
{
    const struct value *value = arg_value(a, name);
    if (value != NULL && !value_is_bool(value)) args_refuse(a, name, "must be true or false");
    return value_is(value, VALUE_TRUE);
}

static void refuse_choice(struct args *a, const struct field *field, const char *lead)
{
    struct buf list = {0};
    for (size_t i = 0; i < field->choices_count; i++)
        buf_printf(&list, "%s %s", i > 0 ? "," : "", field->choices[i]);
    refuse(a, field->name, "%s%.*s", lead, (int)list.len, (const char *)list.data);
    buf_free(&list);
}

/* The position of value among the field's choices; their count if it is none of them. */
static size_t choice_of(const struct field *field, const struct value *value)
{
    size_t i = 0;
    if (!value_is(value, VALUE_STRING)) return field->choices_count;
    while (i < field->choices_count && !slice_is(value_string(value), field->choices[i]))
        i++;
    return i;
}

size_t arg_choice(struct args *a, const char *name)
{
    const struct field *field;
    const struct value *value = find(a, name, &field);
    CHECK(field->kind == FIELD_CHOICE);
    size_t choice = value == NULL ? 0 : choice_of(field, value);
    if (choice < field->choices_count) return choice;
    refuse_choice(a, field, "must be one of:");
    return 0;
}

uint32_t arg_choices(struct args *a, const char *name)
{
    const struct field *field;
    const struct value *value = find(a, name, &field);
    CHECK(field->kind == FIELD_CHOICES);
    CHECK(field->choices_count <= 32);
    if (value == NULL) return a->failed ? 0 : (uint32_t)field->absent;
    uint32_t bits = 0;
    bool valid = value_is(value, VALUE_ARRAY);
    for (const struct value *item = NULL; valid && (item = value_next(value, item)) != NULL;) {
        size_t choice = choice_of(field, item);
        valid = choice < field->choices_count;
        if (valid) bits |= (uint32_t)1 << choice;
    }
    if (valid) return bits;
    refuse_choice(a, field, "must be an array of values from:");
    return 0;
}

/* ---- lists ---- */

size_t arg_user_list(struct args *a, const char *name, struct slice out[])
{
    const struct field *field;
    const struct value *value = find(a, name, &field);
    size_t given = value_count(value), i = 0, count = 0;
    uint64_t hashes[ARG_USERS_MAX];
    CHECK(field->kind == FIELD_USERS);
    CHECK(field->max <= ARG_USERS_MAX);
    if (value == NULL) return 0;
    if (!value_is(value, VALUE_ARRAY) || given > field->max ||
        (given == 0 && field->presence == ARG_REQUIRED)) {
        refuse(a, name, "must be an array of 1 to %zu user ids", (size_t)field->max);
        return 0;
    }
    for (const struct value *item = NULL; (item = value_next(value, item)) != NULL; i++) {
        struct slice user = value_string(item);
        if (!id_valid(user)) {
            char element[96];
            snprintf(element, sizeof(element), "%.64s[%zu]", name, i);
            args_refuse(a, element, "must be a user id: " ID_ALPHABET);
            return 0;
        }
        /* Ids often have equal lengths, so comparing their bytes in all 500,000 pairs would cost
         * far more than the request is charged. */
        size_t same = 0;
        hashes[count] = hash64(user);
        while (same < count && (hashes[same] != hashes[count] || !slice_equal(out[same], user)))
            same++;
        if (same == count) out[count++] = user;
    }
    return count;
}

size_t arg_positions(struct args *a, const char *name, struct chat_pos out[])
{
    const struct field *field;
    const struct value *value = find(a, name, &field);
    size_t count = 0;
    if (value == NULL) return 0;
    if (!value_is(value, VALUE_OBJECT) || value_count(value) > field->max) {
        refuse(a, name, "must be an object that maps at most %zu chats to a seq",
               (size_t)field->max);
        return 0;
    }
    for (const struct value *item = NULL; (item = value_next(value, item)) != NULL;) {
        int64_t seq = value_is(item, VALUE_INTEGER) ? value_integer(item) : -1;
        if (chat_parse(slice_str(item->key), NULL, NULL) == CHAT_INVALID || seq < 0 ||
            seq >= INT_MAX_53) {
            args_refuse(a, name, "must map chat ids to integers from 0 to 2^53 - 1");
            return 0;
        }
        out[count++] = (struct chat_pos){slice_str(item->key), (uint64_t)seq};
    }
    return count;
}

/* ---- all fields ---- */

static void validate(struct args *a, const struct field *field)
{
    struct slice users[ARG_USERS_MAX];
    switch (field->kind) {
        case FIELD_CUSTOM:
            (void)arg_value(a, field->name);
            break;
        case FIELD_NUMBER:
            (void)arg_number(a, field->name);
            break;
        case FIELD_FLAG:
            (void)arg_flag(a, field->name);
            break;
        case FIELD_USERS:
            (void)arg_user_list(a, field->name, users);
            break;
        case FIELD_CHOICE:
            (void)arg_choice(a, field->name);
            break;
        case FIELD_CHOICES:
            (void)arg_choices(a, field->name);
            break;
        default:
            (void)arg_text(a, field->name);
    }
}

void args_validate(struct args *a)
{
    for (const struct field *field = a->fields; field->name != NULL; field++)
        if (!field->on_demand) validate(a, field);
}
