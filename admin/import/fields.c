/* admin/import/fields.c -- see fields.h. */
#include "admin/import/fields.h"

#include <stdlib.h>

#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum { NAME_BYTES_MAX = 200 };

/* This cannot be a parameter, because json_object_get has none for it. */
static thread_local struct buf *lookups;

/* The linker sends all of the program's calls of json_object_get here: see CMakeLists.txt. An
 * iterator identifies a member. Its value does not, because jansson has only one `true`. */
json_t *noting_object_get(json_t *object, const char *key) __asm__("__wrap_json_object_get");
json_t *noting_object_get(json_t *object, const char *key)
{
    void *member = json_object_iter_at(object, key);
    if (member != nullptr && lookups != nullptr) buf_put(lookups, &member, sizeof(member));
    return json_object_iter_value(member);
}

void fields_begin(struct fields *fields)
{
    fields->read.len = 0;
    lookups = &fields->read;
}

void fields_end(void)
{
    lookups = nullptr;
}

static int address_order(const void *a, const void *b)
{
    uintptr_t one = *(const uintptr_t *)a, other = *(const uintptr_t *)b;
    return (one > other) - (one < other);
}

static bool is_empty(const json_t *value)
{
    return !json_is_number(value) && !json_is_boolean(value) &&
           json_string_length(value) + json_array_size(value) + json_object_size(value) == 0;
}

static void count_unused(struct fields *fields, const struct stage *stage)
{
    struct slice name = buf_bytes(&fields->name);
    if (name.len > NAME_BYTES_MAX)
        name.len = utf8_valid_bytes(slice_range(name, 0, NAME_BYTES_MAX));
    if (json_object_size(fields->unused) >= FIELDS_MAX &&
        json_object_getn(fields->unused, name.data, name.len) == nullptr)
        name = slice_str("(further fields)");
    json_t *count = json_array_get(json_object_getn(fields->unused, name.data, name.len), 0);
    if (count != nullptr)
        json_integer_set(count, json_integer_value(count) + 1);
    else
        json_object_setn_new(
            fields->unused, name.data, name.len,
            json_pack("[i, I, I]", 1, (json_int_t)stage->file, (json_int_t)stage->line));
}

/* An unused object counts as one field. The parser limits the depth of this recursion. */
static void walk(struct fields *fields, const struct stage *stage, json_t *value)
{
    size_t name_bytes = fields->name.len;
    for (size_t i = 0; i < json_array_size(value); i++)
        walk(fields, stage, json_array_get(value, i));
    for (void *member = json_object_iter(value); member != nullptr;
         member = json_object_iter_next(value, member)) {
        json_t *inner = json_object_iter_value(member);
        bool read = bsearch(&member, fields->read.data, fields->read.len / sizeof(member),
                            sizeof(member), address_order) != nullptr;
        if (read ? !json_is_object(inner) && !json_is_array(inner) : is_empty(inner)) continue;
        buf_u8(&fields->name, '.');
        buf_str(&fields->name, json_object_iter_key(member));
        if (read)
            walk(fields, stage, inner);
        else
            count_unused(fields, stage);
        fields->name.len = name_bytes;
    }
}

void fields_count(struct fields *fields, const struct stage *stage, const char *kind,
                  json_t *record)
{
    if (fields->read.len == 0) return;
    if (fields->unused == nullptr) fields->unused = json_object();
    qsort(fields->read.data, fields->read.len / sizeof(void *), sizeof(void *), address_order);
    fields->name.len = 0;
    buf_str(&fields->name, kind);
    walk(fields, stage, record);
}

void fields_close(struct fields *fields)
{
    json_decref(fields->unused);
    buf_free(&fields->read);
    buf_free(&fields->name);
}
