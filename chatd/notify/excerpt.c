/* chatd/notify/excerpt.c -- see excerpt.h. Calls news, unread and the log client.
 *
 *     read mark -> messages after it -> what refers to the first -> its last edit -> title -> name
 */
#include "chatd/notify/excerpt.h"

#include "chatd/db/user_codec.h"
#include "chatd/notify/unread.h"

enum { PAGE_RECORDS = 50, PAGE_BYTES = 256 * 1024 };

static void excerpt_end(struct excerpt *excerpt, int err)
{
    struct news *news = excerpt->news;
    excerpt->news = NULL;
    buf_free(&excerpt->query.query.rows);
    buf_free(&excerpt->title);
    replies_query_free(&excerpt->unread);
    excerpt->done(excerpt, err, err == 0 ? news : NULL);
    if (news != NULL) news_release(news);
}

/* NULL: it has ended. */
static struct excerpt *answered(struct client_query *query, int err)
{
    struct excerpt *excerpt = CONTAINER_OF(query, struct excerpt, query);
    if (err == 0) return excerpt;
    excerpt_end(excerpt, err);
    return NULL;
}

static void ask(struct excerpt *excerpt, struct store_query query,
                void (*done)(struct client_query *query, int err))
{
    buf_free(&excerpt->query.query.rows);
    if (query.stream.len == 0) query.stream = excerpt->chat;
    query.limit_bytes = PAGE_BYTES;
    excerpt->query = (struct client_query){.query = query, .done = done};
    client_query(excerpt->client, &excerpt->query);
}

/* Empty: it is not there. */
static struct slice value_of(const struct client_query *query, const char *key)
{
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    struct item_view item;
    item_decode(&r, &item);
    return !r.failed && slice_equal(item.key, slice_str(key)) ? item.value : slice_str("");
}

static void name_read(struct client_query *query, int err)
{
    struct excerpt *excerpt = answered(query, err == ERR_NO_STREAM ? 0 : err);
    if (excerpt == NULL) return;
    news_write(excerpt->news, excerpt->shown, value_of(query, USER_NAME),
               buf_bytes(&excerpt->title));
    excerpt_end(excerpt, 0);
}

static void title_read(struct client_query *query, int err)
{
    struct excerpt *excerpt = answered(query, err);
    char stream[USER_STREAM_BYTES];
    if (excerpt == NULL) return;
    buf_keep(&excerpt->title, value_of(query, CHAT_TITLE));
    ask(excerpt,
        (struct store_query){.kind = STORE_ATTRIBUTES,
                             .stream = user_stream(stream, news_by(excerpt->news)),
                             .prefix = slice_str(USER_NAME),
                             .limit_count = 1},
        name_read);
}

static void title_ask(struct excerpt *excerpt)
{
    ask(excerpt,
        (struct store_query){
            .kind = STORE_ATTRIBUTES, .prefix = slice_str(CHAT_TITLE), .limit_count = 1},
        title_read);
}

static void edit_read(struct client_query *query, int err)
{
    struct excerpt *excerpt = answered(query, err);
    struct record_view edit;
    if (excerpt == NULL) return;
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    record_decode(&r, &edit);
    if (!r.failed) news_edit(excerpt->news, &edit);
    title_ask(excerpt);
}

static void pick(struct excerpt *excerpt, enum store_query_kind kind, seq_t seq,
                 void (*done)(struct client_query *query, int err))
{
    uint8_t picks[sizeof(uint64_t)];
    put_u64(picks, seq);
    ask(excerpt,
        (struct store_query){
            .kind = kind, .picks = {picks, sizeof(picks)}, .limit_count = ERASE_DEPENDENTS_MAX + 1},
        done);
}

static void refs_read(struct client_query *query, int err)
{
    struct excerpt *excerpt = answered(query, err);
    seq_t edit = 0;
    if (excerpt == NULL) return;
    for (struct reader r = reader_of(buf_bytes(&query->query.rows)); reader_left(&r) > 0;) {
        struct ref_view ref;
        ref_decode(&r, &ref);
        if (r.failed) break;
        if (ref.count == 0 && ref.kind == EVENT_EDIT) edit = ref.seq;
    }
    if (edit == 0)
        title_ask(excerpt);
    else
        pick(excerpt, STORE_PICKED, edit, edit_read);
}

/* The first one was a message: it is another one only if that was deleted, or read. */
static void records_read(struct client_query *query, int err)
{
    struct excerpt *excerpt = answered(query, err);
    if (excerpt == NULL) return;
    struct reader r = reader_of(buf_bytes(&query->query.rows));
    while (reader_left(&r) > 0 && excerpt->news == NULL) {
        struct record_view record;
        record_decode(&r, &record);
        if (r.failed) break;
        bool read = (record.flags & RECORD_LISTED) != 0 &&
                    record.seq <= thread_reads_of(&excerpt->unread.reads, record.ref);
        if (!read) excerpt->news = news_make(excerpt->chat, &record);
    }
    if (excerpt->news == NULL)
        excerpt_end(excerpt, 0);
    else
        pick(excerpt, STORE_ABOUT, excerpt->news->seq, refs_read);
}

static void marks_read(struct replies_query *unread, int err)
{
    struct excerpt *excerpt = CONTAINER_OF(unread, struct excerpt, unread);
    const struct stream_head head = unread->head;
    seq_t read = unread->reads.channel, mention = unread_thread_mention(unread);
    seq_t from = excerpt->from > read ? excerpt->from : read + 1;
    if (mention != 0 && mention < from) from = mention;
    if (from < head.first) from = head.first;
    if (err != 0 || from > head.last) {
        excerpt_end(excerpt, err == ERR_REJECTED || err == ERR_NO_STREAM ? 0 : err);
        return;
    }
    excerpt->unread_count = head.ordinal - unread->read_ordinal;
    ask(excerpt,
        (struct store_query){.kind = STORE_RECORDS, .from = from, .limit_count = PAGE_RECORDS},
        records_read);
}

void excerpt_ask(struct excerpt *excerpt)
{
    excerpt->unread = (struct replies_query){.client = excerpt->client,
                                             .chat = excerpt->chat,
                                             .user = excerpt->user,
                                             .brief = true,
                                             .done = marks_read};
    replies_ask(&excerpt->unread);
}
