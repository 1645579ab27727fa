/* chatd/rpc/ops.c -- see ops.h. The rows themselves are in rows_*.c. */
#include "chatd/rpc/ops.h"

#include <pthread.h>
#include <stdio.h>

#include "chatd/rpc/rows.h"
#include "log/base/bytes.h"

enum { ROWS_MAX = 128 };

/* In the order of the reference. */
static const struct op_subject *const SUBJECTS[] = {&TALK_ROWS, &GROUPS_ROWS, &MINE_ROWS,
                                                    &ORG_ROWS,  &USER_ROWS,   &PUSH_ROWS};

/* C cannot join the arrays of several files: that is done once, and never changes afterwards. */
static struct {
    pthread_once_t once;
    struct op_row rows[ROWS_MAX];
    size_t count;
} joined = {.once = PTHREAD_ONCE_INIT};

static void join_subjects(void)
{
    for (size_t i = 0; i < ARRAY_COUNT(SUBJECTS); i++) {
        CHECK(joined.count + SUBJECTS[i]->count <= ROWS_MAX);
        for (size_t k = 0; k < SUBJECTS[i]->count; k++)
            joined.rows[joined.count++] = SUBJECTS[i]->rows[k];
    }
}

const struct op_row *op_rows(size_t *count)
{
    CHECK(pthread_once(&joined.once, join_subjects) == 0);
    *count = joined.count;
    return joined.rows;
}

const struct op_row *op_row_find(const char *name)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    for (size_t i = 0; i < count; i++)
        if (strcmp(rows[i].name, name) == 0) return &rows[i];
    return NULL;
}

/* "string, at most 256 bytes" */
static void put_type(struct buf *out, const struct field *field)
{
    bool bytes = strcmp(field->type, "string") == 0 || strcmp(field->type, "object") == 0;
    buf_printf(out, "%s", field->type);
    if (field->max > 0)
        buf_printf(out, ", at most %llu%s", (unsigned long long)field->max, bytes ? " bytes" : "");
}

static void put_fields(struct buf *out, const char *title, const struct field *field)
{
    if (field->name == NULL) return;
    buf_printf(out, "| %s | type | |\n|---|---|---|\n", title);
    for (; field->name != NULL; field++) {
        buf_printf(out, "| `%s%s` | ", field->name, field->presence == ARG_OPTIONAL ? "?" : "");
        put_type(out, field);
        buf_printf(out, " | %s |\n", field->means);
    }
    buf_printf(out, "\n");
}

void ops_reference(struct buf *out)
{
    size_t count;
    const struct op_row *rows = op_rows(&count);
    for (const struct op_row *row = rows; row < rows + count; row++) {
        buf_printf(out, "### `%s`\n\n%s\n\n", row->name, row->does);
        buf_printf(out, "    C {\"i\":1,\"%s\":%s}\n", row->name, row->example);
        buf_printf(out, "    S {\"i\":1,\"ok\":%s}\n\n", row->answer);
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
