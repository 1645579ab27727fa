/* chatd/proto/args.c -- see args.h. */
#include "chatd/proto/args.h"

#include <stdio.h>

#include "chatd/proto/ids.h"
#include "log/base/bytes.h"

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
        if (!value_is(name, VALUE_STRING) || !known(a, text))
            args_refuse(a, text, "is not understood here, though it must be");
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

/* The value of field, or NULL: absent (a fault when required), or something failed before. */
static const struct value *find(struct args *a, const char *field, enum presence presence)
{
    CHECK(known(a, field));
    const struct value *value = value_member(a->object, field);
    if (a->failed) return NULL;
    if (value_given(value)) return value;
    if (presence == ARG_REQUIRED) args_refuse(a, field, "is missing");
    return NULL;
}

static struct slice id_of(struct args *a, const char *field, enum presence presence,
                          const char *allowed)
{
    const struct value *value = find(a, field, presence);
    if (value == NULL) return EMPTY;
    if (id_valid(value_string(value))) return value_string(value);
    args_refuse(a, field, allowed);
    return EMPTY;
}

#define ID_ALPHABET "1 to 64 of A-Z a-z 0-9 . _ @ + = | : ~ - that begin with a letter or digit"

struct slice arg_user(struct args *a, const char *field, enum presence presence)
{
    return id_of(a, field, presence, "must be a user id: " ID_ALPHABET);
}

struct slice arg_device(struct args *a, const char *field, enum presence presence)
{
    return id_of(a, field, presence, "must be a device id: " ID_ALPHABET);
}

struct slice arg_chat(struct args *a, const char *field, enum presence presence)
{
    const struct value *value = find(a, field, presence);
    if (value == NULL) return EMPTY;
    if (chat_parse(value_string(value), NULL, NULL) != CHAT_INVALID) return value_string(value);
    args_refuse(a, field, "must be the id of a chat: c/<id>, or d/<a>/<b> with a <= b");
    return EMPTY;
}

struct slice arg_string(struct args *a, const char *field, enum presence presence, size_t bytes_max)
{
    char allowed[80];
    const struct value *value = find(a, field, presence);
    if (value == NULL) return EMPTY;
    struct slice text = value_string(value);
    size_t bytes_min = presence == ARG_REQUIRED ? 1 : 0;
    if (value_is(value, VALUE_STRING) && text.len >= bytes_min && text.len <= bytes_max &&
        memchr(text.data, '\0', text.len) == NULL)
        return text;
    snprintf(allowed, sizeof(allowed), "must be a string of %zu to %zu bytes without \\u0000",
             bytes_min, bytes_max);
    args_refuse(a, field, allowed);
    return EMPTY;
}

static int64_t int_in(struct args *a, const char *field, const struct value *value, int64_t min,
                      int64_t max)
{
    char allowed[96];
    CHECK(min >= -INT_MAX_53 && min <= max && max <= INT_MAX_53);
    if (value_is(value, VALUE_INTEGER)) {
        int64_t number = value_integer(value);
        if (number >= min && number <= max) return number;
    }
    snprintf(allowed, sizeof(allowed), "must be an integer from %lld to %lld", (long long)min,
             (long long)max);
    args_refuse(a, field, allowed);
    return 0;
}

int64_t arg_int(struct args *a, const char *field, int64_t min, int64_t max)
{
    const struct value *value = find(a, field, ARG_REQUIRED);
    return value == NULL ? 0 : int_in(a, field, value, min, max);
}

int64_t arg_int_or(struct args *a, const char *field, int64_t min, int64_t max, int64_t absent)
{
    const struct value *value = find(a, field, ARG_OPTIONAL);
    if (value == NULL) return a->failed ? 0 : absent;
    return int_in(a, field, value, min, max);
}

bool arg_bool(struct args *a, const char *field, enum presence presence)
{
    const struct value *value = find(a, field, presence);
    if (value != NULL && !value_is_bool(value)) args_refuse(a, field, "must be true or false");
    return value_is(value, VALUE_TRUE);
}

static void refuse_word(struct args *a, const char *field, const char *lead,
                        const char *const words[], size_t count)
{
    char allowed[FAULT_MSG_BYTES];
    size_t len = (size_t)snprintf(allowed, sizeof(allowed), "%s", lead);
    for (size_t i = 0; i < count && len < sizeof(allowed); i++)
        len += (size_t)snprintf(allowed + len, sizeof(allowed) - len, "%s %s", i > 0 ? "," : "",
                                words[i]);
    args_refuse(a, field, allowed);
}

/* The place of value among words; count when it is none of them. */
static size_t word_of(const struct value *value, const char *const words[], size_t count)
{
    size_t i = 0;
    if (!value_is(value, VALUE_STRING)) return count;
    while (i < count && !slice_equal(value_string(value), slice_str(words[i])))
        i++;
    return i;
}

size_t arg_word(struct args *a, const char *field, enum presence presence,
                const char *const words[], size_t count)
{
    const struct value *value = find(a, field, presence);
    if (value == NULL) return 0;
    size_t word = word_of(value, words, count);
    if (word < count) return word;
    refuse_word(a, field, "must be one of:", words, count);
    return 0;
}

uint32_t arg_words(struct args *a, const char *field, const char *const words[], size_t count,
                   uint32_t absent_bits)
{
    uint32_t bits = 0;
    CHECK(count <= 32);
    const struct value *value = find(a, field, ARG_OPTIONAL);
    if (value == NULL) return a->failed ? 0 : absent_bits;
    bool valid = value_is(value, VALUE_ARRAY);
    for (const struct value *item = NULL; (item = value_next(value, item)) != NULL;) {
        size_t word = word_of(item, words, count);
        if (word == count)
            valid = false;
        else
            bits |= (uint32_t)1 << word;
    }
    if (valid) return bits;
    refuse_word(a, field, "must be an array of some of:", words, count);
    return 0;
}

size_t arg_users(struct args *a, const char *field, enum presence presence, struct slice out[],
                 size_t max)
{
    size_t i = 0, count = 0;
    char text[96];
    const struct value *value = find(a, field, presence);
    if (value == NULL) return 0;
    size_t given = value_count(value);
    if (!value_is(value, VALUE_ARRAY) || given > max || (given == 0 && presence == ARG_REQUIRED)) {
        snprintf(text, sizeof(text), "must be an array of 1 to %zu user ids", max);
        args_refuse(a, field, text);
        return 0;
    }
    for (const struct value *item = NULL; (item = value_next(value, item)) != NULL; i++) {
        if (!id_valid(value_string(item))) {
            snprintf(text, sizeof(text), "%.64s[%zu]", field, i);
            args_refuse(a, text, "must be a user id: " ID_ALPHABET);
            return 0;
        }
        /* At most 500 short names: 125,000 comparisons of mostly a length. */
        if (!slice_in(value_string(item), out, count)) out[count++] = value_string(item);
    }
    return count;
}

size_t arg_positions(struct args *a, const char *field, struct chat_pos out[], size_t max)
{
    char text[96];
    size_t count = 0;
    const struct value *value = find(a, field, ARG_OPTIONAL);
    if (value == NULL) return 0;
    if (!value_is(value, VALUE_OBJECT) || value_count(value) > max) {
        snprintf(text, sizeof(text), "must be an object of at most %zu chats and their seq", max);
        args_refuse(a, field, text);
        return 0;
    }
    for (const struct value *item = NULL; (item = value_next(value, item)) != NULL;) {
        int64_t seq = value_is(item, VALUE_INTEGER) ? value_integer(item) : -1;
        if (chat_parse(slice_str(item->key), NULL, NULL) == CHAT_INVALID || seq < 0 ||
            seq >= INT_MAX_53) {
            args_refuse(a, field, "must map the ids of chats to integers from 0 to 2^53 - 1");
            return 0;
        }
        out[count++] = (struct chat_pos){slice_str(item->key), (uint64_t)seq};
    }
    return count;
}

struct slice arg_raw(struct args *a, const char *field, enum presence presence, size_t bytes_max)
{
    const struct value *value = find(a, field, presence);
    if (value == NULL) return EMPTY;
    if (!value_is(value, VALUE_OBJECT)) {
        args_refuse(a, field, "must be a JSON object");
        return EMPTY;
    }
    struct slice raw = value->text;
    if (raw.len <= bytes_max) return raw;
    a->failed = true;
    fault_set(&a->fault, FAULT_BIG, "%.64s has %zu bytes, %zu are allowed", field, raw.len,
              bytes_max);
    return EMPTY;
}

/* ---- as declared ---- */

struct slice arg_text(struct args *a, const char *name)
{
    const struct field *field = declared(a, name);
    if (field->kind == FIELD_USER) return arg_user(a, name, field->presence);
    if (field->kind == FIELD_DEVICE) return arg_device(a, name, field->presence);
    if (field->kind == FIELD_CHAT) return arg_chat(a, name, field->presence);
    CHECK(field->max > 0);
    if (field->kind == FIELD_OBJECT) return arg_raw(a, name, field->presence, field->max);
    CHECK(field->kind == FIELD_TEXT);
    return arg_string(a, name, field->presence, field->max);
}

int64_t arg_number(struct args *a, const char *name)
{
    const struct field *field = declared(a, name);
    int64_t max = field->max > 0 ? (int64_t)field->max : INT_MAX_53 - 1;
    CHECK(field->kind == FIELD_NUMBER);
    return field->presence == ARG_REQUIRED ? arg_int(a, name, field->min, max)
                                           : arg_int_or(a, name, field->min, max, field->absent);
}

bool arg_flag(struct args *a, const char *name)
{
    const struct field *field = declared(a, name);
    CHECK(field->kind == FIELD_FLAG);
    return arg_bool(a, name, field->presence);
}

size_t arg_choice(struct args *a, const char *name)
{
    const struct field *field = declared(a, name);
    CHECK(field->kind == FIELD_CHOICE);
    return arg_word(a, name, field->presence, field->choices, field->choices_count);
}

uint32_t arg_choices(struct args *a, const char *name)
{
    const struct field *field = declared(a, name);
    CHECK(field->kind == FIELD_CHOICES);
    return arg_words(a, name, field->choices, field->choices_count, (uint32_t)field->absent);
}

size_t arg_user_list(struct args *a, const char *name, struct slice out[])
{
    const struct field *field = declared(a, name);
    CHECK(field->kind == FIELD_USERS);
    CHECK(field->max <= ARG_USERS_MAX);
    return arg_users(a, name, field->presence, out, field->max);
}

const struct value *arg_value(struct args *a, const char *name)
{
    return find(a, name, declared(a, name)->presence);
}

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
