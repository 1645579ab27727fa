/* chatd/rpc/reference.c -- generates REFERENCE.md from the operation tables (ops.h). */
#include "chatd/rpc/ops.h"
#include "log/base/bytes.h"

/* Write a field's type and limits, such as "string, at most 256 bytes". */
static void put_type(struct buf *out, const struct field *field)
{
    bool bytes = strcmp(field->type, "string") == 0 || strcmp(field->type, "object") == 0;
    buf_printf(out, "%s", field->type);
    if (field->min != 0) buf_printf(out, ", at least %lld", (long long)field->min);
    if (field->max > 0)
        buf_printf(out, ", at most %llu%s", (unsigned long long)field->max, bytes ? " bytes" : "");
}

static void put_fields(struct buf *out, const char *title, const struct field *field)
{
    if (field->name == NULL) return;
    buf_printf(out, "| %s | type | description |\n|---|---|---|\n", title);
    for (; field->name != NULL; field++) {
        buf_printf(out, "| `%s%s` | ", field->name, field->presence == ARG_OPTIONAL ? "?" : "");
        put_type(out, field);
        buf_printf(out, " | %s |\n", field->means);
    }
    buf_printf(out, "\n");
}

/* Write an example frame, wrapping long lines before a key. `sender` is 'C' for the client or 'S'
 * for the server. */
static void put_example(struct buf *out, char sender, const char *key, const char *json)
{
    enum { BREAK_AFTER_COLUMN = 90 };
    size_t line_start = out->len;
    buf_printf(out, "    %c {\"i\":1,\"%s\":", sender, key);
    for (const char *at = json; *at != '\0'; at++) {
        buf_printf(out, "%c", *at);
        if (strncmp(at, ",\"", 2) != 0 || out->len - line_start < BREAK_AFTER_COLUMN) continue;
        line_start = out->len;
        buf_printf(out, "\n           ");
    }
    buf_printf(out, "}\n");
}

void reference_write(struct buf *out, const struct op_row rows[], size_t count)
{
    for (const struct op_row *row = rows; row < rows + count; row++) {
        buf_printf(out, "### `%s`\n\n%s\n\n", row->name, row->does);
        put_example(out, 'C', row->name, row->example);
        put_example(out, 'S', "ok", row->answer);
        buf_printf(out, "\n");
        put_fields(out, "request", row->fields);
        put_fields(out, "answer", row->answers);
    }
    buf_printf(out, "## Objects\n\n");
    const struct op_object *objects = op_objects(&count);
    for (const struct op_object *object = objects; object < objects + count; object++) {
        buf_printf(out, "### %s\n\n%s\n\n", object->name, object->does);
        put_fields(out, "field", object->fields);
    }
}
