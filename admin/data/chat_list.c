/* admin/data/chat_list.c -- parley chat list: which chats there are, so that an operator finds the
 * id of one.
 *
 * No index has the titles of all chats: they are read one by one, until a page is full. Those of
 * one person stand in their own list. */
#include <inttypes.h>
#include <stdlib.h>

#include "admin/cli/dates.h"
#include "admin/cli/progress.h"
#include "admin/cli/sync.h"
#include "admin/cli/table.h"
#include "admin/cli/terminal.h"
#include "admin/data/names.h"
#include "admin/users/people.h"
#include "chatd/db/user_codec.h"
#include "chatd/proto/out.h"

enum { LIMIT_DEFAULT = 1000, PAGE_FULL = 1 /* It ends a walk, and is no error. */ };

struct chat_list {
    const struct cli *cli;
    struct cli_link *link;
    struct words wanted;
    struct names names;
    struct progress progress;
    struct table table;
    struct buf title, json;
    uint64_t read_count, count;
    char last[CHAT_BYTES_MAX + 1]; /* That is listed. */
};

static bool title_wanted(const struct chat_list *list)
{
    struct words words;
    unsigned first;
    bool all = true;
    words_of(buf_bytes(&list->title), &words);
    for (unsigned i = 0; i < list->wanted.count && all; i++)
        all = words_begin(&words, list->wanted.at[i], &first);
    words_free(&words);
    return all;
}

static void row_put(struct chat_list *list, const struct stream_head *head)
{
    static const char *const HEADS[] = {"chat", "events", "last one", "title"};
    char events[24], time[DATE_TEXT_BYTES], *title = mem_string(buf_bytes(&list->title));
    snprintf(events, sizeof(events), "%" PRIu64, head->last + 1 - head->first);
    date_text(head->time_ms, time);
    const char *const cells[] = {list->last, events, time, title};
    list->table.columns = ARRAY_COUNT(cells);
    for (size_t i = 0; i < ARRAY_COUNT(cells) && list->count == 0; i++)
        table_put(&list->table, HEADS[i]);
    for (size_t i = 0; i < ARRAY_COUNT(cells); i++)
        table_put(&list->table, cells[i]);
    free(title);
}

static void json_put(struct chat_list *list, const struct stream_head *head)
{
    out_object(&list->json);
    out_key_string(&list->json, "c", slice_str(list->last));
    out_key_string(&list->json, "title", buf_bytes(&list->title));
    out_key_uint(&list->json, "events", head->last + 1 - head->first);
    out_key_uint(&list->json, "ts", (uint64_t)head->time_ms);
    out_object_end(&list->json);
}

static int chat_take(void *arg, struct slice chat)
{
    struct chat_list *list = arg;
    struct stream_head head;
    progress_tell(&list->progress, "listing: %" PRIu64 " chats read", list->read_count++);
    int err = names_of_chat(&list->names, chat, &list->title);
    if (err != 0 || !title_wanted(list)) return err;
    if (list->count == (list->cli->limit == 0 ? LIMIT_DEFAULT : list->cli->limit)) return PAGE_FULL;
    err = sync_head(list->link, chat, &head);
    if (err != 0 || head.version == 0) return err;
    snprintf(list->last, sizeof(list->last), "%.*s", (int)chat.len, (const char *)chat.data);
    (list->cli->json ? json_put : row_put)(list, &head);
    list->count++;
    return 0;
}

static int listing_take(void *arg, const struct item_view *item)
{
    const struct chat_list *list = arg;
    struct slice chat;
    bool wanted = key_strip(item->key, USER_CHAT, &chat) &&
                  chat_parse(chat, NULL, NULL) != CHAT_INVALID &&
                  slice_compare(chat, slice_str(list->cli->after)) > 0;
    return wanted ? chat_take(arg, chat) : 0;
}

/* user: empty for the chats of all. */
static int list_print(const struct cli *cli, struct cli_link *link, struct slice user)
{
    struct chat_list list = {
        .cli = cli, .link = link, .names.link = link, .progress.quiet = cli->json};
    char own[USER_STREAM_BYTES];
    words_of(slice_str(cli->words[0] == NULL ? "" : cli->words[0]), &list.wanted);
    out_array(&list.json);
    int err = user.len > 0
                  ? sync_attributes(link, user_stream(own, user), USER_CHAT, listing_take, &list)
                  : sync_chats_after(link, slice_str(cli->after), chat_take, &list);
    out_array_end(&list.json);
    if (cli->json && err >= 0) {
        terminal_json_text(buf_bytes(&list.json));
        putchar('\n');
    }
    if (!cli->json && list.count > 0) table_print(&list.table);
    if (!cli->json && list.count == 0 && err == 0) printf("no chats\n");
    fflush(stdout);
    if (err == PAGE_FULL && !cli->json)
        fprintf(stderr, "parley: there are others: --after '%s' goes on\n", list.last);
    names_end(&list.names, NULL);
    words_free(&list.wanted);
    buf_free(&list.title);
    buf_free(&list.json);
    return err >= 0 ? EXIT_FINE : cli_fail(EXIT_FAILED, "%s", err_text(err));
}

int command_chat_list(struct cli *cli)
{
    struct cli_link link;
    struct person_view person = {.id = ""};
    if (cli->after[0] != '\0' && chat_parse(slice_str(cli->after), NULL, NULL) == CHAT_INVALID)
        return cli_fail(EXIT_USAGE, "--after %.80s: the last chat of the list before", cli->after);
    int rv = cli_open(cli, &link, true);
    if (rv != 0) return rv;
    if (cli->who[0] != '\0') rv = people_find(&link, cli->who, false, &person);
    if (rv == 0) rv = list_print(cli, &link, slice_str(person.id));
    people_free(&person, 1);
    cli_close(&link);
    return rv;
}
