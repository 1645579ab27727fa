/* admin/users/audit.c -- parley audit: what administrators and operators did, the latest last.
 *
 * Acts are read in pages from --since on, and told as they come. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "admin/cli/table.h"
#include "admin/cli/terminal.h"
#include "admin/users/audit_text.h"
#include "admin/users/people.h"
#include "chatd/db/audit.h"
#include "chatd/proto/json.h"
#include "log/base/bytes.h"

enum {
    PAGE_ACTS = 1000,
    PAGE_BYTES = 900 * 1024,
    DAY_MS = 24 * 3600 * 1000,
    DAYS_DEFAULT = 30,
    NAMES_MAX = 10000, /* Remembered. */
};

struct reading {
    const struct cli *cli;
    struct cli_link link;
    json_t *names;      /* Of users, by id; null: they have none. */
    struct table table; /* Of one page. */
};

/* ---- names ---- */

static json_t *name_ask(struct reading *reading, const char *user)
{
    struct person_view person = {.name = NULL};
    snprintf(person.id, sizeof(person.id), "%s", user);
    (void)!people_read(&reading->link, &person, 1); /* Without a name the id is told. */
    json_t *name = person.name == NULL ? NULL : json_string(person.name);
    people_free(&person, 1);
    return name == NULL ? json_null() : name;
}

/* What a user is called; NULL: they have no name, or it is no user. */
static const char *name_of(struct reading *reading, const char *user)
{
    if (!id_valid(slice_str(user))) return NULL;
    if (json_object_size(reading->names) == NAMES_MAX) json_object_clear(reading->names);
    if (json_object_get(reading->names, user) == NULL)
        json_object_set_new(reading->names, user, name_ask(reading, user));
    return json_string_value(json_object_get(reading->names, user));
}

/* ---- telling ---- */

/* "Anna (u3kdkqz6vnx2c5ab)"; who is no user, or has no name: as recorded. The caller frees it. */
static char *who_text(struct reading *reading, const char *who)
{
    struct person_view person = {.name = (char *)name_of(reading, who)};
    if (person.name == NULL) return mem_string(slice_str(who));
    snprintf(person.id, sizeof(person.id), "%s", who);
    return person_text(&person);
}

/* An operator without a certificate is called that, and no more. */
static void put_who(struct reading *reading, const json_t *act)
{
    char text[CERT_TEXT_BYTES + 16];
    const char *name = json_member_text(act, "operator");
    bool named = strcmp(name, "operator") != 0;
    char *user = who_text(reading, json_member_text(act, "by"));
    snprintf(text, sizeof(text), "operator%s%s", named ? " " : "", named ? name : "");
    table_put(&reading->table, user[0] == '\0' ? text : user);
    free(user);
}

/* "deactivated Ben (u...), from 192.0.2.7: refused" */
static void put_deed(struct reading *reading, const json_t *act)
{
    struct buf text = {0};
    const char *from = json_member_text(act, "from"), *end = json_member_text(act, "end");
    char *on = who_text(reading, json_member_text(act, "on"));
    act_words(json_member_text(act, "what"), on, json_member_text(act, "how"), &text);
    free(on);
    if (from[0] != '\0') buf_put(&text, ", from ", 7);
    buf_str(&text, from);
    if (end[0] == '\0') end = "no end is known";
    if (strcmp(end, "done") != 0) {
        buf_put(&text, ": ", 2);
        buf_str(&text, end);
    }
    buf_u8(&text, 0);
    table_put(&reading->table, (const char *)text.data);
    buf_free(&text);
}

static void put_act(struct reading *reading, int64_t time_ms, const json_t *act)
{
    char date[CERT_DATE_BYTES];
    cert_date(time_ms, date);
    table_put(&reading->table, date);
    put_who(reading, act);
    put_deed(reading, act);
}

/* As recorded, and what users are called. */
static void print_json(struct reading *reading, const struct record_view *record, json_t *act)
{
    static const char *const USERS[][2] = {{"by", "by_name"}, {"on", "on_name"}};
    json_object_set_new(act, "id", json_integer((json_int_t)record->seq));
    json_object_set_new(act, "ts", json_integer(record->time_ms));
    for (size_t i = 0; i < ARRAY_COUNT(USERS); i++) {
        const char *name = name_of(reading, json_member_text(act, USERS[i][0]));
        if (name != NULL) json_object_set_new(act, USERS[i][1], json_string(name));
    }
    terminal_json(act);
    putchar('\n');
}

static bool is_about(struct reading *reading, const char *who)
{
    const char *name = name_of(reading, who);
    return strcasecmp(who, reading->cli->who) == 0 ||
           (name != NULL && strcasecmp(name, reading->cli->who) == 0);
}

/* --who: by them, or to them. --what: "user" is all of "user.role", "user.silence" ... */
static bool is_wanted(struct reading *reading, const json_t *act)
{
    const struct cli *cli = reading->cli;
    const char *what = json_member_text(act, "what");
    size_t len = strlen(cli->what);
    if (strncmp(what, cli->what, len) != 0) return false;
    if (len > 0 && what[len] != '\0' && what[len] != '.') return false;
    return cli->who[0] == '\0' || is_about(reading, json_member_text(act, "by")) ||
           is_about(reading, json_member_text(act, "on")) ||
           is_about(reading, json_member_text(act, "operator"));
}

static void tell(struct reading *reading, const struct record_view *record)
{
    json_t *act = json_loadb(record->payload.data, record->payload.len, 0, NULL);
    if (act != NULL && is_wanted(reading, act)) {
        if (reading->cli->json)
            print_json(reading, record, act);
        else
            put_act(reading, record->time_ms, act);
    }
    json_decref(act);
}

/* ---- reading ---- */

/* The first page by time, the others by seq. */
static int read_all(struct reading *reading, int64_t since_ms)
{
    struct client_query answer;
    struct store_query query = {.kind = STORE_RECORDS_AT,
                                .stream = slice_str(AUDIT_STREAM),
                                .from = (uint64_t)since_ms,
                                .limit_count = PAGE_ACTS,
                                .limit_bytes = PAGE_BYTES};
    bool more = true;
    int err = 0;
    while (err == 0 && more) {
        err = cli_ask(&reading->link, &query, &answer);
        struct reader r = reader_of(buf_bytes(&answer.query.rows));
        struct record_view record = {0};
        while (err == 0 && reader_left(&r) > 0) {
            record_decode(&r, &record);
            if (r.failed) break;
            if (record.payload.len > 0) tell(reading, &record); /* Its end came: told there. */
        }
        table_print(&reading->table);
        more = answer.query.more;
        query.kind = STORE_RECORDS;
        query.from = record.seq + 1;
        buf_free(&answer.query.rows);
    }
    return err == ERR_NO_STREAM ? 0 : err; /* Nobody did anything so far. */
}

int command_audit(struct cli *cli)
{
    struct reading reading = {.cli = cli, .table = {.columns = 3}};
    int rv = cli_open(cli, &reading.link, true);
    if (rv != 0) return rv;
    int64_t since_ms = cli->since_ms;
    if (since_ms == 0) since_ms = env_wall_ms(reading.link.env) - (int64_t)DAYS_DEFAULT * DAY_MS;
    reading.names = json_object();
    int err = read_all(&reading, since_ms);
    json_decref(reading.names);
    cli_close(&reading.link);
    return err == 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "%s", err_text(err));
}
