/* admin/cli/find_chat.c -- see find_chat.h.
 *
 * The channel directory lists only public groups, so a search by title has to read the title of
 * every group. A search that reaches a limit fails even if it found a match, because an unread
 * group could have the same title. */
#include "admin/cli/find_chat.h"

#include "admin/cli/sync.h"
#include "chatd/db/group_dm.h"
#include "chatd/db/roster.h"
#include "chatd/proto/ids.h"
#include "log/base/bytes.h"

enum {
    /* These limits end a search of a huge cluster within about a minute. */
    STREAMS_MAX = 2000000,
    GROUPS_MAX = 200000,
    TOO_MANY = 1, /* Returned when the search reaches a limit. It is positive, unlike an ERR_*. */
    CANDIDATES_MAX = 5,
};

struct candidates {
    unsigned count;
    /* The ids and titles of the first CANDIDATES_MAX matches, for the error message. */
    struct buf text;
};

struct title_search {
    struct task *task;
    struct slice title;
    struct words words;
    uint64_t streams_count, groups_count;
    char pending[DB_PARALLEL_MAX][CHAT_BYTES_MAX + 1]; /* Groups whose titles are read next. */
    size_t pending_count;
    struct candidates exact, similar;
    char found[CHAT_BYTES_MAX + 1]; /* The id of the last group whose title matched exactly. */
};

static void add_candidate(struct candidates *list, const char *id, struct slice title)
{
    if (list->count < CANDIDATES_MAX)
        buf_printf(&list->text, "%s%s (%.*s)", list->count == 0 ? "" : ", ", id, (int)title.len,
                   (const char *)title.data);
    if (list->count++ == CANDIDATES_MAX) buf_str(&list->text, ", ...");
}

static int read_pending(struct title_search *search)
{
    struct store_query queries[DB_PARALLEL_MAX];
    int errs[DB_PARALLEL_MAX];
    size_t count = search->pending_count;
    if (count == 0) return 0;
    search->pending_count = 0;
    for (size_t i = 0; i < count; i++)
        queries[i] = query_attributes(slice_str(search->pending[i]), slice_str(CHAT_TITLE), 1);
    db_query_all(search->task, queries, errs, count);
    for (size_t i = 0; i < count; i++) {
        if (errs[i] == ERR_NO_STREAM) continue;
        if (errs[i] != 0) return errs[i];
        struct slice title = find_item(buf_bytes(&queries[i].rows), slice_str(CHAT_TITLE)).value;
        if (slice_equal(title, search->title)) {
            add_candidate(&search->exact, search->pending[i], title);
            memcpy(search->found, search->pending[i], sizeof(search->found));
        } else if (search->words.count > 0 && words_match(title, &search->words)) {
            add_candidate(&search->similar, search->pending[i], title);
        }
    }
    return 0;
}

static int visit_stream(void *arg, struct slice stream, const struct stream_head *head)
{
    struct title_search *search = arg;
    (void)head;
    if (++search->streams_count > STREAMS_MAX) return TOO_MANY;
    output_progress("searching titles: %" PRIu64 " channel%s read", PLURAL(search->groups_count));
    if (chat_parse(stream, NULL, NULL) != CHAT_GROUP) return 0;
    if (++search->groups_count > GROUPS_MAX) return TOO_MANY;
    snprintf(search->pending[search->pending_count++], sizeof(search->pending[0]), "%.*s",
             (int)stream.len, (const char *)stream.data);
    return search->pending_count == DB_PARALLEL_MAX ? read_pending(search) : 0;
}

static int search_titles(struct cli_link *link, struct title_search *search)
{
    int err = 0;
    for (unsigned part = 0; part < client_partitions(link->client) && err == 0; part++) {
        struct client_changed walk = {.part = (part_t)part, .after = slice_str("")};
        err = db_changed(link->task, &walk, visit_stream, search);
    }
    return err != 0 ? err : read_pending(search);
}

static int report_failure(struct title_search *search, enum find_kind kind, int err)
{
    const char *typed = search->title.data;
    if (err == TOO_MANY)
        return cli_fail(EXIT_FAILED,
                        "the cluster is too large to search by title; use the id that `parley chat "
                        "list` shows");
    if (err != 0) return cli_fail(EXIT_FAILED, "cannot search the titles: %s", err_text(err));
    /* Any text is a valid stream name, so an unknown one is not a usage error. */
    int exit_code = kind == FIND_STREAM ? EXIT_FAILED : EXIT_USAGE;
    struct buf *list = search->exact.count > 0 ? &search->exact.text : &search->similar.text;
    if (search->exact.count > 0)
        return cli_fail(exit_code,
                        "%u channels have the title \"%.80s\"; use one of their ids: %.*s",
                        search->exact.count, typed, (int)list->len, (const char *)list->data);
    const char *subject =
        kind == FIND_STREAM ? "no stream has the name, and no channel" : "no channel";
    if (search->similar.count > 0)
        return cli_fail(exit_code, "%s has the exact title \"%.80s\"; similar titles: %.*s",
                        subject, typed, (int)list->len, (const char *)list->data);
    return cli_fail(exit_code, "%s has the title \"%.80s\"; see `parley chat list`", subject,
                    typed);
}

static int find_by_title(struct cli_link *link, const char *typed, enum find_kind kind,
                         const char **id)
{
    struct title_search search = {.task = link->task, .title = slice_str(typed)};
    words_normalized(search.title, &search.words);
    int err = search_titles(link, &search);
    int rv = err == 0 && search.exact.count == 1 ? 0 : report_failure(&search, kind, err);
    if (rv == 0) {
        *id = task_copy(link->task, slice_str(search.found)).data;
        output_note("parley: using channel %s\n", *id);
    }
    words_free(&search.words);
    buf_free(&search.exact.text);
    buf_free(&search.similar.text);
    return rv;
}

static bool looks_like_id(const char *typed)
{
    return starts_with(typed, GROUP_STREAM) || starts_with(typed, DIRECT_STREAM);
}

int find_chat_check(const char *typed, enum find_kind kind)
{
    enum chat_kind parsed = chat_parse(slice_str(typed), NULL, NULL);
    if (typed[0] == '\0') return cli_fail(EXIT_USAGE, "the chat's id or title is empty");
    if (!looks_like_id(typed) || kind == FIND_STREAM || parsed == CHAT_GROUP) return 0;
    if (kind == FIND_GROUP)
        return cli_fail(EXIT_USAGE, "%.80s is not a channel id: expected c/<id>, or a title",
                        typed);
    if (parsed == CHAT_DIRECT) return 0;
    return cli_fail(EXIT_USAGE,
                    "%.80s is not a chat id: expected c/<id>, or d/<a>/<b> with the two user ids "
                    "in sorted order",
                    typed);
}

int find_chat(struct cli_link *link, const char *typed, enum find_kind kind, const char **id)
{
    struct stream_head head = {0};
    int rv = find_chat_check(typed, kind);
    if (rv != 0) return rv;
    if (kind == FIND_STREAM && !looks_like_id(typed)) {
        int err = db_head(link->task, slice_str(typed), &head);
        if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", typed, err_text(err));
    }
    if (!looks_like_id(typed) && head.version == 0) return find_by_title(link, typed, kind, id);
    *id = typed;
    return 0;
}

int find_chat_plain(struct cli_link *link, const char *id, const char *advice)
{
    struct roster roster;
    int err = roster_read(link->task, slice_str(id), &roster);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", id, err_text(err));
    if (roster.since == 0) return 0;
    return cli_fail(EXIT_FAILED, "%s is end-to-end encrypted: %s", id, advice);
}

int find_chat_channel(struct cli_link *link, const char *id, const char *advice)
{
    bool is_dm;
    int err = group_dm_resolve(link->task, slice_str(id), &is_dm);
    if (err != 0) return cli_fail(EXIT_FAILED, "%s: %s", id, err_text(err));
    return is_dm ? cli_fail(EXIT_FAILED, "%s is a group direct message: %s", id, advice) : 0;
}
