/* tests/chatd/rpc/guard_table.c -- generates the security page's table of access checks from the
 * definitions of the operations and routes.
 *
 *     guard_table check PAGE    fail unless the table in PAGE is current
 *     guard_table write PAGE    replace it; `ninja protocol` runs this */
#include <stdio.h>
#include <stdlib.h>

#include "chatd/operations.h"
#include "log/base/bytes.h"

#define HEAD                                                                                   \
    "| request | who | without a second factor | with a token | while muted | password again " \
    "| audited |\n|---|---|---|---|---|---|---|\n"

enum { LINES_MAX = 256, CELLS_BYTES = 512 };

/* Requests that have the same guards share a line. */
struct line {
    char cells[CELLS_BYTES];
    struct buf names;
};

/* For these operations, the required role depends on the request, so the `allow` field of `struct
 * op_row` does not fully describe who may call them. */
static const char *const OWN_RULES[][2] = {
    {"send", "chat member who may write"},
    {"file.put", "chat member who may write"},
    {"chat.join", "any user"},
    {"bot.adopt", "channel admin or administrator"},
    {"bot.bind", "the bot's owner"},
    {"chat.archive", "channel admin or administrator"},
    {"chat.unarchive", "channel admin or administrator"},
    {"chat.delete", "channel owner or administrator"},
    {"chat.undelete", "channel owner or administrator"},
    {"chat.owner", "channel owner; if there is none, channel admin or administrator"},
};

static const char *who(const struct op_row *row)
{
    static const char *const BY_ROLE[ROLES + 1] = {[ROLE_NONE] = "any user",
                                                   [ROLE_READER] = "chat member",
                                                   [ROLE_MEMBER] = "chat member who may write",
                                                   [ROLE_ADMIN] = "channel admin",
                                                   [ROLE_OWNER] = "channel owner",
                                                   [ROLE_NOBODY] = "direct message member"};
    for (size_t i = 0; i < ARRAY_COUNT(OWN_RULES); i++)
        if (strcmp(row->name, OWN_RULES[i][0]) == 0) return OWN_RULES[i][1];
    if (row->flags & OP_NAMESPACE) return "a namespace's token";
    if (row->guards & GUARD_PUBLIC) return "no login";
    if (!(row->flags & OP_ORG_ADMIN)) return BY_ROLE[row->allow.group];
    return row->allow.group >= ROLE_ADMIN ? "administrator who is a channel admin"
                                          : "administrator";
}

static const char *yes_no(bool yes)
{
    return yes ? "yes" : "no";
}

static void add_row(struct line lines[LINES_MAX], const struct op_row *row)
{
    char cells[CELLS_BYTES];
    const char *audited = row->audit_when != NULL ? row->audit_when : yes_no(guard_audits(row));
    if ((row->guards & GUARD_PUBLIC) || (row->flags & OP_NAMESPACE))
        snprintf(cells, sizeof(cells), "%s | | | | | %s", who(row), audited);
    else
        snprintf(cells, sizeof(cells), "%s | %s | %s | %s | %s | %s", who(row),
                 yes_no(row->guards & GUARD_ALLOW_NO_FACTOR),
                 yes_no(!op_is_route(row) && !(row->guards & GUARD_NO_TOKEN)),
                 row->guards & GUARD_OWN_MUTE ? "in part" : yes_no(!guard_refuses_muted(row)),
                 row->reauth != NULL ? row->reauth->text : "no", audited);
    struct line *line = lines;
    while (line->names.len > 0 && strcmp(line->cells, cells) != 0)
        line++;
    CHECK(line + 1 < lines + LINES_MAX);
    snprintf(line->cells, sizeof(line->cells), "%s", cells);
    buf_printf(&line->names, "%s`%s`", line->names.len > 0 ? ", " : "", row->name);
}

static int by_cells(const void *a, const void *b)
{
    return strcmp(((const struct line *)a)->cells, ((const struct line *)b)->cells);
}

static void put_table(struct buf *out)
{
    static struct line lines[LINES_MAX];
    size_t count;
    const struct op_row *rows = op_rows(&count);
    for (size_t i = 0; i < count; i++)
        add_row(lines, &rows[i]);
    for (size_t i = 0; route_row(i) != NULL; i++)
        add_row(lines, route_row(i));
    qsort(lines, LINES_MAX, sizeof(*lines), by_cells);
    buf_str(out, HEAD);
    for (struct line *line = lines; line < lines + LINES_MAX; line++) {
        if (line->names.len == 0) continue;
        buf_str(out, "| ");
        buf_append(out, buf_bytes(&line->names));
        buf_printf(out, " | %s |\n", line->cells);
        buf_free(&line->names);
    }
}

int main(int argc, char **argv)
{
    char *page = NULL;
    struct buf wanted = {0};
    CHECK(argc == 3);
    FILE *file = fopen(argv[2], "re");
    CHECK(file != NULL);
    CHECK(getdelim(&page, &(size_t){0}, '\0', file) > 0);
    CHECK(fclose(file) == 0);
    const char *start = strstr(page, HEAD), *end = start == NULL ? NULL : strstr(start, "\n\n");
    CHECK(end != NULL);
    buf_put(&wanted, page, (size_t)(start - page));
    put_table(&wanted);
    buf_str(&wanted, end + 1);

    bool stale = !slice_is(buf_bytes(&wanted), page);
    if (stale && strcmp(argv[1], "write") == 0) {
        file = fopen(argv[2], "we");
        CHECK(file != NULL);
        CHECK(fwrite(wanted.data, wanted.len, 1, file) == 1);
        CHECK(fclose(file) == 0);
        stale = false;
    }
    if (stale) fprintf(stderr, "%s is out of date: run `ninja -C build-test protocol`\n", argv[2]);
    buf_free(&wanted);
    free(page);
    return stale;
}
