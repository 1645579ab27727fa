/* chatd/rpc/openapi.c -- see openapi.h. */
#include "chatd/rpc/openapi.h"

#include <jansson.h>

#include "log/base/bytes.h"

static const char HEAD[] =
    "{\"openapi\":\"3.1.0\",\n"
    "\"info\":{\"title\":\"Parley\",\"version\":\"1\",\"description\":\"The operations of "
    "parley.v1. PROTOCOL.md describes logins, file transfers and pushes.\","
    "\"license\":{\"name\":\"MIT\",\"identifier\":\"MIT\"}},\n"
    "\"servers\":[{\"url\":\"/\"}],\n"
    "\"security\":[{\"token\":[]}],\n"
    "\"paths\":{";
static const char COMPONENTS[] =
    "},\n\"components\":{\n"
    "\"securitySchemes\":{\"token\":{\"type\":\"http\",\"scheme\":\"bearer\"}},\n"
    "\"parameters\":{\"id\":{\"name\":\"Parley-Request-Id\",\"in\":\"header\",\"description\":\"A "
    "random string that all attempts of a request share, so that it takes effect once.\","
    "\"schema\":{\"type\":\"string\",\"minLength\":16,\"maxLength\":128}}},\n"
    "\"schemas\":{";

/* Fields that the dispatcher accepts in every request. */
static const struct field COMMON_FIELDS[] = {
    OPTIONAL("if_epoch", INT, "fail if the cluster has another epoch"),
    OPTIONAL("must", CUSTOM("string[]"), "fail if the server does not know these fields"),
    {0}};
static const struct field IGNORED_FIELDS[] = {
    MAYBE("ignored", "string[]", "fields of the request that the server does not know"), {0}};

/* Without a format, generators for Java and Go give an integer 32 bits. */
static const struct {
    const char *name, *json, *format;
} SCALARS[] = {{"string", "string", NULL},   {"chat", "string", NULL},
               {"user", "string", NULL},     {"device", "string", NULL},
               {"int", "integer", "int64"},  {"seq", "integer", "int64"},
               {"time", "integer", "int64"}, {"bool", "boolean", NULL}};

static json_t *reference_to(struct slice name, const char *suffix)
{
    return json_pack("{s:s+%+}", "$ref", "#/components/schemas/", name.data, name.len, suffix);
}

static json_t *schema_of_name(struct slice name)
{
    for (size_t i = 0; i < ARRAY_COUNT(SCALARS); i++)
        if (slice_is(name, SCALARS[i].name))
            return json_pack("{s:s, s:s*}", "type", SCALARS[i].json, "format", SCALARS[i].format);
    if (slice_is(name, "array")) return json_pack("{s:s, s:{}}", "type", "array", "items");
    if (slice_is(name, "object"))
        return json_pack("{s:s, s:b}", "type", "object", "additionalProperties", true);
    return reference_to(name, "");
}

/* Build the schema for `type`, which uses the notation of REFERENCE.md: "x", "x[]", "{key: x}" or
 * "x or y". */
static json_t *schema_of_type(const char *type)
{
    const char *name = type[0] == '{' ? type + strcspn(type, " ") + 1 : type;
    struct slice first = {name, strcspn(name, "[} ")}, second;
    json_t *schema = schema_of_name(first);
    if (name[first.len] == '[') schema = json_pack("{s:s, s:o}", "type", "array", "items", schema);
    if (slice_after(slice_str(name + first.len), " or ", &second))
        return json_pack("{s:[o, o]}", "anyOf", schema, schema_of_name(second));
    if (name == type) return schema;
    return json_pack("{s:s, s:o}", "type", "object", "additionalProperties", schema);
}

/* Add a field's limits to its schema. JSON Schema's maxLength counts characters, so a limit in
 * bytes is also given as x-maxBytes. */
static void add_limits(json_t *schema, const struct field *field)
{
    bool bytes = field->kind == FIELD_TEXT || field->kind == FIELD_OBJECT;
    const char *keyword = NULL;
    if (field->kind == FIELD_NUMBER) {
        json_object_set_new(schema, "minimum", json_integer(field->min));
        keyword = "maximum";
    } else if (field->kind == FIELD_TEXT) {
        keyword = "maxLength";
    } else if (json_object_get(schema, "items") != NULL) {
        keyword = "maxItems";
    } else if (field->type[0] == '{') {
        keyword = "maxProperties";
    }
    if (field->max == 0) return;
    if (keyword != NULL) json_object_set_new(schema, keyword, json_integer((json_int_t)field->max));
    if (bytes) json_object_set_new(schema, "x-maxBytes", json_integer((json_int_t)field->max));
}

static void add_choices(json_t *schema, const struct field *field)
{
    json_t *choices = json_array(), *items = json_object_get(schema, "items");
    for (size_t i = 0; i < field->choices_count; i++)
        json_array_append_new(choices, json_string(field->choices[i]));
    json_object_set_new(items != NULL ? items : schema, "enum", choices);
}

/* Add fields to an object's schema. An `on_demand` field is never marked as required, because
 * whether it is needed depends on the request's other fields. */
static void add_fields(json_t *object, const struct field *field)
{
    for (; field->name != NULL; field++) {
        json_t *schema = schema_of_type(field->type);
        add_limits(schema, field);
        if (field->choices_count > 0) add_choices(schema, field);
        json_object_set_new(schema, "description", json_string(field->means));
        json_object_set_new(json_object_get(object, "properties"), field->name, schema);
        if (field->presence == ARG_REQUIRED && !field->on_demand)
            json_array_append_new(json_object_get(object, "required"), json_string(field->name));
    }
}

/* Build the schema of an object with these fields. `description` and `example` may be NULL. */
static json_t *schema_of_object(const struct field *fields, const char *description,
                                const char *example)
{
    json_t *schema = json_pack("{s:s, s:s*, s:{}, s:[]}", "type", "object", "description",
                               description, "properties", "required");
    add_fields(schema, fields);
    if (example != NULL)
        json_object_set_new(schema, "examples", json_pack("[o]", json_loads(example, 0, NULL)));
    return schema;
}

static json_t *content_of(const char *name, const char *suffix)
{
    return json_pack("{s:{s:o}}", "application/json", "schema",
                     reference_to(slice_str(name), suffix));
}

static json_t *path_of(const struct op_row *row)
{
    json_t *body =
        json_pack("{s:b, s:o}", "required", true, "content", content_of(row->name, ".request"));
    json_t *success = json_pack("{s:s, s:o}", "description", "Success", "content",
                                content_of(row->name, ".response"));
    json_t *failure =
        json_pack("{s:s, s:o}", "description", "Failure", "content", content_of("error", ""));
    json_t *parameters = op_keeps_outcome(row) || strcmp(row->name, "stream.append") == 0
                             ? json_pack("[{s:s}]", "$ref", "#/components/parameters/id")
                             : NULL;
    return json_pack("{s:{s:s, s:s, s:o*, s:o, s:{s:o, s:o}}}", "post", "operationId", row->name,
                     "description", row->does, "parameters", parameters, "requestBody", body,
                     "responses", "200", success, "default", failure);
}

static int append_text(const char *text, size_t bytes, void *out)
{
    buf_put(out, text, bytes);
    return 0;
}

/* Append a JSON member on a new line, and free `value`. The key is `first` followed by `second`. */
static void put_member(struct buf *out, const char *first, const char *second, json_t *value)
{
    buf_printf(out, "%s\n\"%s%s\":", out->data[out->len - 1] == '{' ? "" : ",", first, second);
    CHECK(json_dump_callback(value, append_text, out, JSON_COMPACT) == 0);
    json_decref(value);
}

void openapi_write(struct buf *out, const struct op_row rows[], size_t count)
{
    buf_str(out, HEAD);
    for (const struct op_row *row = rows; row < rows + count; row++)
        if (!(row->flags & OP_WEBSOCKET)) put_member(out, "/v1/", row->name, path_of(row));
    buf_str(out, COMPONENTS);
    for (const struct op_row *row = rows; row < rows + count; row++) {
        const char *description = row->flags & OP_WEBSOCKET ? row->does : NULL;
        json_t *request = schema_of_object(row->fields, description, row->example);
        add_fields(request, COMMON_FIELDS);
        put_member(out, row->name, ".request", request);
        json_t *response = schema_of_object(row->answers, NULL, row->answer);
        if (op_names_ignored(row)) add_fields(response, IGNORED_FIELDS);
        put_member(out, row->name, ".response", response);
    }
    const struct op_object *objects = op_objects(&count);
    for (const struct op_object *object = objects; object < objects + count; object++)
        put_member(out, object->name, "", schema_of_object(object->fields, object->does, NULL));
    buf_str(out, "}}}\n");
}
