/* chatd/notify/op_prefs.c -- me.prefs: the preferences that all of a user's devices share.
 *
 * Each preference is one attribute of the user's stream. Its JSON is rebuilt from the validated
 * values, not copied from the request. A preference that has its default value is not stored. */
#include "chatd/notify/keywords.h"
#include "chatd/notify/preferences.h"
#include "chatd/rpc/rpc.h"

enum { SECTIONS_MAX = 50, SECTION_NAME_BYTES_MAX = 200 };

/* Whether `value` is a nonblank string of at most `bytes_max` bytes, without control characters,
 * which would take six bytes each in JSON. */
static bool is_line(const struct value *value, size_t bytes_max)
{
    struct slice text = value_string(value);
    const uint8_t *bytes = text.data;
    bool visible = false;
    for (size_t i = 0; i < text.len; i++) {
        if (bytes[i] < ' ') return false;
        visible |= bytes[i] != ' ';
    }
    return visible && text.len <= bytes_max;
}

static bool write_keywords(const struct value *list, struct buf *out)
{
    if (!value_is(list, VALUE_ARRAY) || value_count(list) > KEYWORDS_MAX) return false;
    out_array(out);
    for (const struct value *word = NULL; (word = value_next(list, word)) != NULL;) {
        if (!is_line(word, KEYWORD_BYTES_MAX)) return false;
        out_string(out, value_string(word));
    }
    out_array_end(out);
    return true;
}

static bool write_section(const struct value *list, const struct value *section, struct buf *out)
{
    const struct value *name = value_member(section, "name");
    const struct value *collapsed = value_member(section, "collapsed");
    int64_t id = value_integer(value_member(section, "id"));
    if (id < 1 || id > SECTION_ID_MAX || !is_line(name, SECTION_NAME_BYTES_MAX)) return false;
    if (value_given(collapsed) && !value_is_bool(collapsed)) return false;
    for (const struct value *other = NULL; (other = value_next(list, other)) != section;)
        if (value_integer(value_member(other, "id")) == id) return false;
    out_object(out);
    out_key_uint(out, "id", (uint64_t)id);
    out_key_string(out, "name", value_string(name));
    out_key_bool(out, "collapsed", value_is(collapsed, VALUE_TRUE));
    out_object_end(out);
    return true;
}

static bool write_sections(const struct value *list, struct buf *out)
{
    if (!value_is(list, VALUE_ARRAY) || value_count(list) > SECTIONS_MAX) return false;
    out_array(out);
    for (const struct value *section = NULL; (section = value_next(list, section)) != NULL;)
        if (!write_section(list, section, out)) return false;
    out_array_end(out);
    return out->len <= VALUE_BYTES_MAX;
}

static bool write_receipts(const struct value *on, struct buf *out)
{
    out_bool(out, value_is(on, VALUE_TRUE));
    return true;
}

static bool write_time(const struct value *time, struct buf *out)
{
    out_uint(out, (uint64_t)value_integer(time));
    return true;
}

static const struct {
    const char *field, *key, *absent;
    /* Validate `value` and write it as JSON. Returns false if it is invalid. */
    bool (*write)(const struct value *value, struct buf *out);
    const char *allowed;
} PREFS[] = {
    {"keywords", USER_KEYWORDS, "[]", write_keywords,
     "must be an array of at most 30 words or phrases, each of 1 to 100 bytes on one line"},
    {"reactions_read", USER_REACTIONS_READ, "0", write_time, "must be a time in ms"},
    {"receipts", USER_RECEIPTS, "true", write_receipts, "must be true or false"},
    {"sections", USER_SECTIONS, "[]", write_sections,
     "must be an array of at most 50 objects, each with a different id from 1 to 2147483647 and a "
     "name of 1 to 200 bytes on one line"},
};

static int store_given(struct rpc *rpc)
{
    struct db_txn *txn = db_txn(rpc->task, rpc->user_stream);
    for (size_t i = 0; i < ARRAY_COUNT(PREFS); i++) {
        if (!arg_given(rpc->args, PREFS[i].field)) continue;
        struct buf *json = task_buf(rpc->task);
        if (!PREFS[i].write(arg_value(rpc->args, PREFS[i].field), json))
            return rpc_bad_field(rpc, PREFS[i].field, PREFS[i].allowed);
        if (slice_equal(buf_bytes(json), slice_str(PREFS[i].absent))) json->len = 0;
        db_set_or_drop(txn, slice_str(PREFS[i].key), buf_bytes(json));
    }
    return txn->txn.sets_count == 0 ? 0 : db_decide(txn);
}

static int op_me_prefs(struct rpc *rpc)
{
    struct store_query queries[] = {
        query_attributes(rpc->user_stream, slice_str(USER_PREFS), ARRAY_COUNT(PREFS)),
        query_attributes(rpc->user_stream, slice_str(USER_PUSH), 1)};
    int errs[ARRAY_COUNT(queries)], err = store_given(rpc);
    if (err != 0) return err;
    db_query_all(rpc->task, queries, errs, ARRAY_COUNT(queries));
    for (size_t i = 0; i < ARRAY_COUNT(queries); i++)
        if (errs[i] != 0 && errs[i] != ERR_NO_STREAM) return errs[i];

    for (size_t i = 0; i < ARRAY_COUNT(PREFS); i++) {
        struct slice json = find_item(buf_bytes(&queries[0].rows), slice_str(PREFS[i].key)).value;
        out_key_raw(rpc->reply, PREFS[i].field, json.len > 0 ? json : slice_str(PREFS[i].absent));
    }
    struct item_view push = find_item(buf_bytes(&queries[1].rows), slice_str(USER_PUSH));
    struct prefs prefs = prefs_of(push.value);
    prefs_write(&prefs, &rpc->worker->org, rpc->reply);
    return 0;
}

const struct op_row PREFS_OPS[] = {
    {.name = "me.prefs",
     .guards = GUARD_ALLOW_MUTED,
     .run = op_me_prefs,
     .does = "Sets the preferences that are given, and returns all of them. They apply on all the "
             "user's devices, and each device gets a `me` push when they change.",
     .fields = FIELDS(
         OPTIONAL("keywords", CUSTOM("string[]"),
                  "words or phrases that cause a notification like a mention, each of at most 100 "
                  "bytes; see [Keywords](PROTOCOL.md#keywords)",
                  .max = KEYWORDS_MAX),
         OPTIONAL("reactions_read", INT,
                  "the `ts` of the latest [reaction](PROTOCOL.md#reactions-to-the-users-messages) "
                  "that the user has dismissed"),
         OPTIONAL("receipts", BOOL,
                  "`false`: other users no longer see how far this user has read a chat"),
         OPTIONAL("sections", CUSTOM("section[]"),
                  "the user's sidebar sections, in order. `chat.mine` puts a chat into one",
                  .max = SECTIONS_MAX)),
     .answers = FIELDS(ALWAYS("keywords", "string[]", "the keywords"),
                       ALWAYS("reactions_read", "time", "the latest dismissed reaction, or 0"),
                       ALWAYS("receipts", "bool", "whether others see how far the user has read"),
                       ALWAYS("sections", "section[]", "the sidebar sections"),
                       ALWAYS("rule", "string", "the notification rule; see `push.set`"),
                       MAYBE("quiet", "string", "the quiet hours; see `push.set`"),
                       MAYBE("quiet_days", "int[]", "the quiet days; see `push.set`"),
                       MAYBE("tz", "string", "their time zone")),
     .example = "{\"keywords\":[\"outage\"],\"sections\":[{\"id\":1,\"name\":\"Projects\"}]}",
     .answer = "{\"keywords\":[\"outage\"],\"reactions_read\":0,\"receipts\":true,"
               "\"sections\":[{\"id\":1,\"name\":\"Projects\",\"collapsed\":false}],"
               "\"rule\":\"all\"}"},
    {0},
};
