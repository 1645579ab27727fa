/* admin/data/chat_list.c -- parley chat list: find the id of a chat.
 *
 * There is no index of all chat titles, so the command reads the chats one by one until it has a
 * full page of results. */
#include "admin/cli/dates.h"
#include "admin/cli/find_chat.h"
#include "admin/cli/sync.h"
#include "admin/data/names.h"
#include "admin/users/people.h"
#include "chatd/db/bulk/batch.h"
#include "chatd/db/roster.h"

enum { PAGE_FULL = 1 }; /* list_chat returns this to stop the listing. It is not an error. */

struct chat_list_options {
    const char *who, *after;
    uint64_t limit;
};

static const struct command_option OPTIONS[] = {
    {"user", "USER", "List only the chats that USER is or was a member of",
     OPTION_NONEMPTY(chat_list_options, who)},
    {"limit", "N", "List at most N chats",
     OPTION_NUMBER(chat_list_options, limit, 1, 100000, "chats", 1000)},
    {"after", "CHAT",
     "Show the next page of the list; CHAT is the id of the last chat on the previous page",
     OPTION_TEXT(chat_list_options, after)},
    {0},
};

struct chat_list {
    const struct chat_list_options *options;
    struct task *task;
    struct words wanted;
    struct names names;
    struct output_table table;
    uint64_t read_count, count;
    char last[CHAT_BYTES_MAX + 1]; /* The last chat that was listed. */
};

static int list_chat(void *arg, struct slice chat)
{
    struct chat_list *list = arg;
    struct buf *title = task_buf(list->task);
    struct stream_head head;
    char time[DATE_TEXT_BYTES];
    output_progress("listing: %" PRIu64 " chat%s read", PLURAL(list->read_count));
    list->read_count++;
    int err = names_of_chat(&list->names, chat, title);
    if (err != 0 || !words_match(buf_bytes(title), &list->wanted)) return err;
    if (list->count == list->options->limit) return PAGE_FULL;
    err = db_head(list->task, chat, &head);
    if (err != 0 || head.version == 0) return err;
    struct roster roster;
    struct item_view deleted = {0};
    err = roster_read(list->task, chat, &roster);
    if (err == 0) err = db_get(list->task, chat, slice_str(CHAT_DELETED), &deleted);
    if (err != 0) return err;

    uint64_t events = head.last + 1 - head.first;
    snprintf(list->last, sizeof(list->last), "%.*s", (int)chat.len, (const char *)chat.data);
    if (list->count++ == 0) output_row(&list->table, NULL, "chat\tevents\tlast event\ttitle");
    json_t *json =
        json_pack("{s:s, s:o, s:o, s:I}", "c", list->last, "title", json_of_text(buf_bytes(title)),
                  "events", json_of_uint(events), "ts", (json_int_t)head.time_ms);
    if (roster.since != 0) json_object_set_new(json, "encrypted", json_of_uint(roster.since));
    if (deleted.version != 0) json_object_set_new(json, "deleted", json_true());
    output_row(&list->table, json, "%s\t%" PRIu64 "\t%s\t%.*s%s", list->last, events,
               date_text(head.time_ms, time), (int)title->len, (const char *)title->data,
               roster.since != 0 ? " (end-to-end encrypted)" : "");
    return 0;
}

static int list_chats_of(struct chat_list *list, struct slice user)
{
    struct task *task = list->task;
    struct db_scan *scan = scan_attributes(task, db_name(task, USER_STREAM, user), USER_CHAT);
    const struct task_block *mark = task_mark(task);
    int err = 0;
    for (struct item_view item; err == 0 && db_next_item(scan, &item);) {
        struct slice chat;
        if (key_strip(item.key, USER_CHAT, &chat) && chat_parse(chat, NULL, NULL) != CHAT_INVALID &&
            slice_compare(chat, slice_str(list->options->after)) > 0)
            err = list_chat(list, chat);
        task_free_since(task, mark);
    }
    return err != 0 ? err : scan->err;
}

static int run(struct cli *cli)
{
    const struct chat_list_options *options = cli->options;
    struct slice after = slice_str(options->after);
    struct person_view person = {.id = ""};
    if (after.len > 0 && chat_parse(after, NULL, NULL) == CHAT_INVALID)
        return cli_fail(EXIT_USAGE,
                        "--after %.80s: expected the id of the last chat in the previous list",
                        options->after);
    int rv = cli_connect(cli);
    if (rv == 0 && options->who[0] != '\0')
        rv = people_find(cli->link, options->who, false, &person);
    people_free(&person, 1); /* Only person.id is used below, and it stays valid. */
    if (rv != 0) return rv;

    struct chat_list list = {.options = options, .task = cli->link->task, .names.link = cli->link};
    words_normalized(slice_str(cli->words[0] == NULL ? "" : cli->words[0]), &list.wanted);
    int err = person.id[0] != '\0' ? list_chats_of(&list, slice_str(person.id))
                                   : sync_chats_after(cli->link, after, list_chat, &list);
    names_end(&list.names, NULL);
    words_free(&list.wanted);
    json_t *rows = output_table_finish(&list.table);
    if (err >= 0) output_json(json_incref(rows));
    json_decref(rows);
    if (list.count == 0 && err == 0) output_text("no chats\n");
    fflush(stdout);
    if (err == PAGE_FULL)
        output_note("parley: there are more chats; continue with --after '%s'\n", list.last);
    return err >= 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

const struct command COMMAND_CHAT_LIST = {
    .name = "chat list",
    .arguments = "[WORDS]",
    .summary = "List chats, or search their titles",
    .details =
        "A chat matches if each word that you give is the beginning of a word in its title. "
        "Deleted channels have the title \"(deleted)\".",
    .example = "parley chat list 'release plan' --user ana",
    .shared = CLI_CLUSTER,
    COMMAND_OPTIONS(chat_list_options, OPTIONS),
    .run = run,
};
