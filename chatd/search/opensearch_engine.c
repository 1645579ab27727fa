/* chatd/search/opensearch_engine.c -- see opensearch_engine.h.
 *
 * A partition's messages and its indexing progress are routed to the same shard. The progress in a
 * snapshot is therefore never ahead of the messages. */
#include "chatd/search/opensearch_engine.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/opensearch/bulk.h"
#include "chatd/proto/out.h"
#include "chatd/search/terms.h"
#include "log/base/sha.h"

enum {
    BATCH_BYTES = 512 * 1024,
    BACKOFF_MS_MAX = 8000,
    LOOKUP_MS = 10000,
    /* Chats per delete request. Each takes three of the 1,024 clauses that a query may have. */
    TRIM_CHATS_MAX = 200,
    /* Documents per delete request, so that the request ends within its time limit. */
    TRIM_DOCUMENTS = 10000,
    LONG_WORDS_BYTES = 64 * 1024, /* A longer list of words is deduplicated. */
    CHAT_HASH_BYTES = 12,
    CHAT_KEY_TEXT_BYTES = 2 * CHAT_HASH_BYTES + 1,
};
_Static_assert((int)OPENSEARCH_ERROR_BYTES == (int)ENGINE_ERROR_BYTES, "they share a buffer");

#define WORDS \
    "{\"type\":\"text\",\"analyzer\":\"whitespace\",\"index_options\":\"docs\",\"norms\":false}"

/* The settings and mappings of an index.
 * - The index has the same sort order as search results, so a search for common words stops early.
 * - refresh_interval is explicit, because by default an idle shard stops refreshing.
 * - max_terms_count is large enough for a filter that lists all of a user's chats.
 * - While a replica is offline, the primary keeps deleted text for up to retention_lease.period. */
static const char DEFINITION[] =
    "{\"settings\":{\"index\":{\"refresh_interval\":\"500ms\",\"max_terms_count\":131072,"
    "\"sort.field\":[\"ts\",\"chat\",\"seq\"],\"sort.order\":[\"desc\",\"asc\",\"desc\"],"
    "\"merge.policy.expunge_deletes_allowed\":0,\"soft_deletes.retention_lease.period\":\"1h\"}},"
    "\"mappings\":{\"dynamic\":false,\"_source\":{\"excludes\":[\"words\"]},\"properties\":{"
    "\"key\":{\"type\":\"keyword\"},\"chat\":{\"type\":\"keyword\"},\"seq\":{\"type\":\"long\"},"
    "\"ts\":{\"type\":\"long\"},\"user\":{\"type\":\"keyword\"},\"thread\":{\"type\":\"long\"},"
    "\"has\":{\"type\":\"byte\"},\"name\":{\"type\":\"keyword\"},"
    "\"words\":" WORDS ",\"title_words\":" WORDS "}}}";

static struct opensearch_engine *engine_of(struct engine *engine)
{
    return CONTAINER_OF(engine, struct opensearch_engine, engine);
}

/* Derive a chat's document id by hashing its name with the random cluster id. OpenSearch does not
 * know the cluster id, so it cannot tell which encrypted chat a document belongs to. */
static void chat_key(const struct opensearch_engine *index, struct slice chat,
                     char out[CHAT_KEY_TEXT_BYTES])
{
    uint8_t secret[sizeof(index->cluster)], hash[SHA_BYTES];
    struct sha sha;
    put_u64(secret, index->cluster);
    sha_init(&sha);
    sha_begin(&sha);
    sha_add(&sha, (struct slice){secret, sizeof(secret)});
    sha_add(&sha, chat);
    sha_end(&sha, hash);
    sha_close(&sha);
    hex_encode(hash, CHAT_HASH_BYTES, out);
    out[CHAT_KEY_TEXT_BYTES - 1] = '\0';
}

static const char *alias_of(const struct opensearch_engine *index, struct task *task, part_t part)
{
    return task_format(task, "%s-p%u-%016" PRIx64, index->name, (unsigned)part,
                       index->writers[part].alias)
        .data;
}

/* ---- reading progress ---- */

/* Get a document's _source from an _mget response. *source is NULL if the document does not
 * exist. */
static int source_of(const struct opensearch *client, const json_t *response, size_t position,
                     const json_t **source)
{
    const json_t *document = json_array_get(json_object_get(response, "docs"), position);
    *source = json_object_get(document, "_source");
    if (*source != NULL || json_is_false(json_object_get(document, "found"))) return 0;
    return opensearch_error(200, json_object_get(document, "error"), client->error);
}

/* Build an _mget request for the partition's progress document, followed by those in more_ids.
 * Unlike a search, _mget sees writes that have not been refreshed yet. */
static struct opensearch_request get_request(struct task *task, const char *name, part_t part,
                                             const char *more_ids)
{
    return (struct opensearch_request){
        .method = "POST",
        .path = task_format(
            task, "%s/_mget?routing=%u&preference=_primary&_source_excludes=title,title_words",
            name, (unsigned)part),
        task_format(task, "{\"ids\":[\"partition-%u\"%s]}", (unsigned)part, more_ids),
        LOOKUP_MS,
        .read_only = true};
}

/* Read a partition's progress document. It is created with the index, so if it is missing, data was
 * lost and the result is ERR_CORRUPT. */
static int get_progress(const struct opensearch *client, struct task *task,
                        struct opensearch_request request, struct index_progress *out,
                        json_t **response)
{
    const json_t *source = NULL;
    int err = opensearch_call(client, task, request, response);
    if (err == 0) err = source_of(client, *response, 0, &source);
    *out = (struct index_progress){opensearch_number(source, "entry"),
                                   json_is_true(json_object_get(source, "complete"))};
    if (err != 0 || source != NULL) return err == ERR_NOT_FOUND ? ERR_CORRUPT : err;
    snprintf(client->error, OPENSEARCH_ERROR_BYTES,
             "OpenSearch has lost the index (it was emptied)");
    return ERR_CORRUPT;
}

int opensearch_index_probe(const struct opensearch *client, struct task *task, const char *name,
                           uint32_t limit_ms)
{
    struct opensearch_request request = get_request(task, name, 0, "");
    struct index_progress progress;
    json_t *response;
    request.limit_ms = limit_ms;
    return get_progress(client, task, request, &progress, &response);
}

/* Returns ERR_RESET if the partition has several write aliases. Two front-ends that acquire it at
 * the same moment may each fail to remove the other's alias. */
static int check_sole_writer(const struct opensearch_engine *index, struct task *task, part_t part)
{
    struct opensearch_request request = {
        .method = "GET",
        .path = task_format(task, "%s/_alias/%s-p%u-*", index->name, index->name, (unsigned)part),
        .limit_ms = LOOKUP_MS,
        .read_only = true};
    json_t *response;
    int err = opensearch_call(&index->client, task, request, &response);
    if (err != 0) return err;
    const json_t *aliases = json_object_get(json_object_get(response, index->name), "aliases");
    return json_object_size(aliases) > 1 ? ERR_RESET : 0;
}

static int acquire(struct engine *engine, struct task *task, part_t part,
                   struct index_progress *out)
{
    struct opensearch_engine *index = engine_of(engine);
    struct opensearch_writer *writer = &index->writers[part];
    json_t *response;
    *writer = (struct opensearch_writer){.alias = env_random(task->env)};
    struct slice body = task_format(
        task,
        "{\"actions\":[{\"remove\":{\"index\":\"%s\",\"alias\":\"%s-p%u-*\"}},"
        "{\"add\":{\"index\":\"%s\",\"alias\":\"%s\"}}]}",
        index->name, index->name, (unsigned)part, index->name, alias_of(index, task, part));
    int err = opensearch_call(
        &index->client, task,
        (struct opensearch_request){.method = "POST", .path = slice_str("_aliases"), .body = body},
        NULL);
    if (err == 0) err = check_sole_writer(index, task, part);
    if (err != 0) return err == ERR_NOT_FOUND ? ERR_CORRUPT : err;
    err = get_progress(&index->client, task, get_request(task, index->name, part, ""), out,
                       &response);
    writer->stored = *out;
    return err;
}

static int lookup(struct engine *engine, struct task *task, part_t part, const struct slice names[],
                  unsigned count, struct index_chat out[])
{
    struct opensearch_engine *index = engine_of(engine);
    struct index_progress progress, stored = index->writers[part].stored;
    const struct task_block *mark = task_mark(task);
    struct buf *ids = task_buf(task);
    json_t *response = NULL;
    for (unsigned i = 0; i < count; i++) {
        char key[CHAT_KEY_TEXT_BYTES];
        chat_key(index, names[i], key);
        buf_printf(ids, ",\"%s\"", key);
    }
    buf_u8(ids, 0);
    int err = get_progress(&index->client, task,
                           get_request(task, index->name, part, (const char *)ids->data), &progress,
                           &response);
    if (err == 0 && (progress.entry != stored.entry || progress.complete != stored.complete))
        err = ERR_RESET;
    for (unsigned i = 0; i < count && err == 0; i++) {
        const json_t *source;
        err = source_of(&index->client, response, i + 1, &source);
        out[i] = (struct index_chat){.first = opensearch_number(source, "first"),
                                     .low = opensearch_number(source, "low"),
                                     .last = opensearch_number(source, "last"),
                                     .described = json_object_get(source, "name") != NULL};
    }
    task_free_since(task, mark);
    return err;
}

/* ---- documents ---- */

static int word_order(const void *a, const void *b)
{
    return slice_compare(*(const struct slice *)a, *(const struct slice *)b);
}

/* Remove duplicates from a message's word list. Nothing is lost, because the index stores neither
 * counts nor positions.
 *
 * Normalization expands some characters into several words, so the list can exceed 1 MB, mostly in
 * duplicates. A proxy with a 1 MB limit would always reject the document, and indexing of the
 * partition would stall. */
static void deduplicate_words(struct buf *words)
{
    struct buf list = {0}, unique = {0};
    for (struct slice rest = buf_bytes(words); rest.len > 0;) {
        struct slice word = slice_split(&rest, ' ');
        buf_put(&list, &word, sizeof(word));
    }
    struct slice *all = (void *)list.data;
    size_t count = list.len / sizeof(*all);
    qsort(all, count, sizeof(*all), word_order);
    for (size_t i = 0; i < count; i++) {
        if (i > 0 && slice_equal(all[i], all[i - 1])) continue;
        buf_append(&unique, all[i]);
        buf_u8(&unique, ' ');
    }
    buf_free(&list);
    buf_free(words);
    *words = unique;
}

static void put_words(struct buf *out, const char *field, struct slice text)
{
    struct buf words = {0};
    terms_write(text, &words);
    if (words.len > LONG_WORDS_BYTES) deduplicate_words(&words);
    out_key_string(out, field, buf_bytes(&words));
    buf_free(&words);
}

static void put_content(struct buf *out, struct slice chat, const struct message_change *message)
{
    struct buf names = {0}, text = {0};
    unsigned has = message_file_names(&message->record, &names);
    has |= message_search_text(message->body, buf_bytes(&names), &text);
    out_key_string(out, "chat", chat);
    buf_printf(out, ",\"ts\":%" PRId64, event_written_ms(&message->record));
    out_key_string(out, "user", event_user(&message->record));
    out_key_uint(out, "thread", message_thread(&message->record));
    out_key_uint(out, "has", has);
    out_key_string(out, "text", buf_bytes(&text));
    put_words(out, "words", buf_bytes(&text));
    buf_free(&names);
    buf_free(&text);
}

/* Append the bulk action for a change. A deletion writes a tombstone without text. An edit also
 * writes a tombstone if the original message is not in the batch. That tombstone has version 2 *
 * seq, so the complete edited message can replace it later with the usual version, 2 * seq + 1. */
static void put_message(struct buf *out, struct slice chat, const char *key,
                        const struct message_change *change)
{
    buf_printf(out,
               "{\"index\":{\"_id\":\"%s:%" PRIu64 "\",\"version\":%" PRIu64
               ",\"version_type\":\"external\"}}\n{\"key\":\"%s\",\"seq\":%" PRIu64,
               key, change->seq, 2 * change->version + (change->kind != CHANGE_EDIT), key,
               change->seq);
    if (change->kind == CHANGE_MESSAGE) put_content(out, chat, change);
    buf_str(out, "}\n");
}

/* Append the bulk action that updates a chat's document. The chat's name and title are left out
 * until it has an unencrypted message. */
static void put_chat(struct buf *out, const struct batch_chat *chat, const char *key,
                     const struct chat_changes *changes)
{
    bool named = chat->before.described;
    for (size_t i = 0; i < changes->count && !named; i++)
        named = changes->messages[i].kind == CHANGE_MESSAGE;
    buf_printf(out, "{\"update\":{\"_id\":\"%s\"}}\n{\"doc_as_upsert\":true,\"doc\":{", key);
    out_key_uint(out, "first", chat->first);
    out_key_uint(out, "low", chat->low);
    out_key_uint(out, "last", changes->last);
    if (named) out_key_string(out, "name", buf_bytes(&chat->name));
    if (named && changes->has_settings) out_key_bool(out, "shared", changes->shared);
    if (named && changes->has_title) {
        out_key_string(out, "title", buf_bytes(&changes->title));
        put_words(out, "title_words", buf_bytes(&changes->title));
    }
    buf_str(out, "}}\n");
}

static void put_progress(struct buf *out, unsigned part, struct index_progress progress)
{
    buf_printf(out, "{\"index\":{\"_id\":\"partition-%u\",\"routing\":\"%u\"}}\n{", part, part);
    out_key_uint(out, "entry", progress.entry);
    out_key_bool(out, "complete", progress.complete);
    buf_str(out, "}\n");
}

/* ---- writing ---- */

/* Delete the documents that match any of the clauses. Each round refreshes first, because
 * _delete_by_query sees only refreshed documents. */
static int delete_matching(const struct opensearch_engine *index, struct task *task, part_t part,
                           struct slice clauses)
{
    const struct opensearch *client = &index->client;
    const char *alias = alias_of(index, task, part);
    struct opensearch_request refresh = {.method = "POST",
                                         .path = task_format(task, "%s/_refresh", alias)};
    struct opensearch_request request = {
        .method = "POST",
        .path = task_format(task, "%s/_delete_by_query?routing=%u&max_docs=%d", alias,
                            (unsigned)part, TRIM_DOCUMENTS),
        task_format(task, "{\"query\":{\"bool\":{\"should\":[%.*s]}}}", (int)clauses.len,
                    (const char *)clauses.data)};
    const struct task_block *mark = task_mark(task);
    for (;; task_free_since(task, mark)) {
        json_t *response;
        int err = opensearch_call(client, task, refresh, &response);
        if (err == 0 && opensearch_number(json_object_get(response, "_shards"), "failed") > 0)
            err = opensearch_error(503, NULL, client->error);
        if (err == 0) err = opensearch_call(client, task, request, &response);
        if (err != 0) return err;
        if (!json_is_false(json_object_get(response, "timed_out")) ||
            json_array_size(json_object_get(response, "failures")) > 0)
            return opensearch_error(503, NULL, client->error);
        if (opensearch_number(response, "deleted") < TRIM_DOCUMENTS) return 0;
    }
}

static int delete_expired(const struct opensearch_engine *index, struct task *task,
                          const struct index_batch *batch)
{
    struct buf *clauses = task_buf(task);
    int err = 0;
    for (unsigned i = 0; i < batch->chats_count && err == 0; clauses->len = 0) {
        for (unsigned count = 0; i < batch->chats_count && count < TRIM_CHATS_MAX; i++) {
            const struct batch_chat *chat = &batch->chats[i];
            char key[CHAT_KEY_TEXT_BYTES];
            if (chat->first <= 1 || chat->first <= chat->before.first) continue;
            chat_key(index, buf_bytes(&chat->name), key);
            buf_printf(clauses,
                       "%s{\"bool\":{\"filter\":[{\"term\":{\"key\":\"%s\"}},"
                       "{\"range\":{\"seq\":{\"lt\":%" PRIu64 "}}}]}}",
                       count++ > 0 ? "," : "", key, chat->first);
        }
        if (clauses->len > 0) err = delete_matching(index, task, batch->part, buf_bytes(clauses));
    }
    return err;
}

/* Write the messages, and then the chats' progress. A bulk request is not atomic, so the progress
 * goes in a separate, later request. */
static int write_chats(const struct opensearch_engine *index, struct task *task, const char *target,
                       const struct index_batch *batch)
{
    struct buf *messages = task_buf(task), *chats = task_buf(task);
    int err = 0;
    for (unsigned i = 0; i < batch->chats_count && err == 0; i++) {
        const struct batch_chat *chat = &batch->chats[i];
        struct chat_changes changes;
        char key[CHAT_KEY_TEXT_BYTES];
        chat_key(index, buf_bytes(&chat->name), key);
        chat_changes_init(&changes, chat);
        for (size_t k = 0; k < changes.count && err == 0; k++) {
            if (changes.messages[k].seq < chat->first) continue;
            put_message(messages, buf_bytes(&chat->name), key, &changes.messages[k]);
            if (messages->len >= BULK_BYTES)
                err = bulk_send(&index->client, task, target, messages);
        }
        put_chat(chats, chat, key, &changes);
        chat_changes_close(&changes);
    }
    if (err == 0) err = bulk_send(&index->client, task, target, messages);
    if (err == 0) err = delete_expired(index, task, batch);
    return err != 0 ? err : bulk_send(&index->client, task, target, chats);
}

/* Without require_alias, a write to a removed alias would create an index of that name. */
static int write_batch(struct engine *engine, struct task *task, struct index_batch *batch)
{
    struct opensearch_engine *index = engine_of(engine);
    struct opensearch_writer *writer = &index->writers[batch->part];
    const struct task_block *mark = task_mark(task);
    const char *target = task_format(task, "%s/_bulk?require_alias=true&routing=%u",
                                     alias_of(index, task, batch->part), (unsigned)batch->part)
                             .data;
    int err = write_chats(index, task, target, batch);
    if (err == 0 && batch->progress.entry != 0) {
        struct buf *action = task_buf(task);
        put_progress(action, batch->part, batch->progress);
        /* Refresh after a build or an outage, so that everything is searchable before the partition
         * is reported as complete. */
        if (batch->progress.complete && !writer->refreshed)
            target = task_format(task, "%s&refresh=true", target).data;
        err = bulk_send(&index->client, task, target, action);
        writer->stored = batch->progress;
        writer->refreshed = batch->progress.complete;
    }
    task_free_since(task, mark);
    return err == ERR_NOT_FOUND ? ERR_RESET : err;
}

int opensearch_index_create(const struct opensearch *client, struct task *task, const char *name,
                            unsigned partitions_count)
{
    /* The first writer of partition 0 removes this alias. */
    const char *alias = task_format(task, "%s-p0-new", name).data;
    struct slice body = task_format(task, "{\"aliases\":{\"%s\":{}},%s", alias, &DEFINITION[1]);
    struct buf *actions = task_buf(task);
    int err = opensearch_call(
        client, task,
        (struct opensearch_request){.method = "PUT", .path = slice_str(name), .body = body}, NULL);
    if (err != 0) return err;
    for (unsigned part = 0; part < partitions_count; part++)
        put_progress(actions, part, (struct index_progress){0});
    return bulk_send(client, task, task_format(task, "%s/_bulk?require_alias=true", alias).data,
                     actions);
}

void opensearch_engine_init(struct opensearch_engine *engine, const struct opensearch *client,
                            const char *name, uint64_t cluster)
{
    engine->engine = (struct engine){acquire,
                                     lookup,
                                     write_batch,
                                     engine->name,
                                     BATCH_BYTES,
                                     BACKOFF_MS_MAX,
                                     .needs_originals = true};
    engine->client = (struct opensearch){client->servers, client->outgoing, engine->engine.error};
    engine->cluster = cluster;
    snprintf(engine->name, sizeof(engine->name), "%s", name);
}
