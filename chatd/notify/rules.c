/* chatd/notify/rules.c -- see rules.h. */
#include "chatd/notify/rules.h"

#include <stdlib.h>

#include "chatd/db/cluster.h"
#include "chatd/db/db.h"
#include "log/base/pack.h"

enum {
    TASKS_MAX = 16,
    POLL_MS = 5,
    /* Refreshing the cache (rules_refresh) costs one read per partition, so it is worthwhile only
     * for a chat with at least this many subscribers per partition. */
    USERS_PER_PARTITION_MIN = 4,
    /* A refresh times out after WAIT_MS_MIN + users_count * WAIT_MS_PER_USER. The second term
     * estimates how long loading the users directly would take. */
    WAIT_MS_MIN = 200,
    WAIT_MS_PER_USER = 1,
};

struct entry {
    struct table_link link; /* Keyed by the hash of the user's id. */
    uint64_t version;       /* The latest known version of the user's stream. */
    bool known;             /* The fields below are valid for `version`. */
    bool reachable, stored;
    uint8_t rule;
    uint32_t len;
    /* The keywords, encoded as a slice. Then, for each chat that is muted or has its own
     * notification setting: the u64 hash of its id, u8 `rule`, u8 `muted` and varint `until_ms`. */
    uint8_t data[];
};

static enum prefs_rule rule_of_chat(const struct rules *rules, bool direct, const struct org *org)
{
    enum prefs_rule general = prefs_rule_in(&rules->prefs, org);
    if (rules->mine.rule == CHAT_NOTIFY_ALL) return PREFS_ALL;
    if (rules->mine.rule == CHAT_NOTIFY_MENTIONS) return PREFS_MENTIONS;
    if (rules->mine.rule == CHAT_NOTIFY_NOTHING) return PREFS_NOTHING;
    return direct && general == PREFS_MENTIONS ? PREFS_ALL : general;
}

/* Return the offset of the user's hash in `list`, or list.len if it is not there. */
static size_t blocked_find(struct slice list, struct slice user)
{
    size_t at = 0;
    for (uint64_t hash = hash64(user); at < list.len; at += sizeof(hash))
        if (get_u64((const uint8_t *)list.data + at) == hash) break;
    return at;
}

void rules_block(struct buf *list, struct slice user, bool blocked)
{
    size_t at = blocked_find(buf_bytes(list), user);
    if (blocked && at == list->len) buf_u64(list, hash64(user));
    if (blocked || at == list->len) return;
    list->len -= sizeof(uint64_t);
    memmove(list->data + at, list->data + list->len, sizeof(uint64_t));
}

/* chatd/js/users/prefs.js applies the same rules in the web client. Both must pass
 * tests/lib/notifications.json. */
bool rules_match(const struct rules *rules, struct news *news, const struct org *org,
                 int64_t now_ms)
{
    if (blocked_find(rules->blocked, news_sender(news)) < rules->blocked.len) return false;
    const struct chat_prefs *mine = &rules->mine;
    enum prefs_rule rule = rule_of_chat(rules, news->direct, org);
    if (!rules->reachable || rule == PREFS_NOTHING || slice_equal(rules->user, news_sender(news)))
        return false;
    if (news_mentions(news, rules->user)) return true;
    if (news_is_late_mention(news)) return false;
    if (mine->muted && (mine->until_ms == 0 || mine->until_ms > now_ms)) return false;
    if (rule == PREFS_ALL && (news->thread == 0 || news->broadcast || news->direct)) return true;
    return keywords_match(rules->keywords, &news->searched);
}

/* ---- entries ---- */

static struct entry *entry_find(const struct rules_cache *cache, struct slice user)
{
    struct table_link *link = table_find(&cache->users, hash64(user));
    return link == NULL ? NULL : CONTAINER_OF(link, struct entry, link);
}

static void entry_replace(struct rules_cache *cache, struct slice user, const struct entry *fields,
                          struct slice data)
{
    struct entry *entry = entry_find(cache, user);
    if (entry != NULL) {
        cache->bytes -= entry->len;
        table_remove(&cache->users, &entry->link);
        free(entry);
    }
    entry = mem_alloc(sizeof(*entry) + data.len);
    *entry = *fields;
    entry->len = (uint32_t)data.len;
    memcpy(entry->data, data.data, data.len);
    cache->bytes += data.len;
    table_add(&cache->users, &entry->link, hash64(user));
}

void rules_remember(struct rules_cache *cache, const struct rules *rules,
                    const struct chat_prefs_cache *prefs_cache, uint64_t version)
{
    const struct entry *old = entry_find(cache, rules->user);
    struct buf data = {0};
    if (old != NULL && old->version > version) return; /* The caller's data is stale. */
    buf_slice(&data, rules->keywords);
    for (const struct chat_prefs_entry *at = prefs_cache->by_chat; at != NULL; at = at->hh.next) {
        if (!at->mine.muted && at->mine.rule == CHAT_NOTIFY_DEFAULT) continue;
        buf_u64(&data, hash64((struct slice){at->chat, at->chat_len}));
        buf_u8(&data, (uint8_t)at->mine.rule);
        buf_u8(&data, at->mine.muted);
        buf_varint(&data, (uint64_t)at->mine.until_ms);
    }
    const struct entry fields = {.version = version,
                                 .known = true,
                                 .reachable = rules->reachable,
                                 .stored = rules->prefs.stored,
                                 .rule = (uint8_t)rules->prefs.rule};
    if (cache->bytes + data.len <= RULES_BYTES_MAX)
        entry_replace(cache, rules->user, &fields, buf_bytes(&data));
    buf_free(&data);
}

bool rules_find(const struct rules_cache *cache, struct slice user, struct slice chat,
                struct rules *out)
{
    const struct entry *entry = entry_find(cache, user);
    if (entry == NULL || !entry->known) return false;
    struct reader r = reader_of((struct slice){entry->data, entry->len});
    *out = (struct rules){.user = user,
                          .reachable = entry->reachable,
                          .prefs = {.stored = entry->stored, .rule = entry->rule},
                          .keywords = read_slice(&r, entry->len)};
    for (uint64_t wanted = hash64(chat); reader_left(&r) > 0;) {
        uint64_t hash = read_u64(&r);
        struct chat_prefs mine = {.rule = read_u8(&r)};
        mine.muted = read_u8(&r) != 0;
        mine.until_ms = (int64_t)read_varint(&r);
        CHECK(!r.failed);
        if (hash == wanted) out->mine = mine;
    }
    return true;
}

void rules_close(struct rules_cache *cache)
{
    struct table_link *link = table_next(&cache->users, NULL), *next;
    for (; link != NULL; link = next) {
        next = table_next(&cache->users, link);
        free(CONTAINER_OF(link, struct entry, link));
    }
    table_free(&cache->users);
}

/* ---- refreshing ---- */

/* Invalidate the cached settings of a user whose stream has changed. Record the new version, so
 * that rules_remember can reject older settings. */
static int stream_changed(void *arg, struct slice stream, const struct stream_head *head)
{
    struct rules_cache *cache = arg;
    struct slice user;
    if (!key_strip(stream, USER_STREAM, &user)) return 0;
    const struct entry *entry = entry_find(cache, user);
    if (entry == NULL ? subscribers_have(cache->subscribers, user) : entry->version < head->version)
        entry_replace(cache, user, &(struct entry){.version = head->version}, slice_str(""));
    return 0;
}

static void check_partitions(struct task *task, void *arg)
{
    struct rules_cache *cache = arg;
    unsigned parts_count = client_partitions(task->client);
    while (cache->next_part < parts_count) {
        part_t part = (part_t)cache->next_part++;
        struct client_changed walk = {.part = part, .since = cache->checked[part]};
        if (db_changed(task, &walk, stream_changed, cache) != 0) break;
        cache->checked[part] = walk.index;
        if (++cache->parts_done == parts_count) cache->good_round = cache->round;
    }
    cache->tasks_count--;
}

static void round_begin(struct rules_cache *cache, struct scheduler *scheduler)
{
    cache->round++;
    cache->next_part = cache->parts_done = 0;
    cache->tasks_count = TASKS_MAX;
    for (unsigned i = 0; i < TASKS_MAX; i++)
        task_start(task_create(scheduler), check_partitions, cache);
}

/* A refresh that is already running may miss a recent change, so wait for the next one. Concurrent
 * callers share that refresh. */
bool rules_refresh(struct task *task, struct rules_cache *cache, size_t users_count)
{
    uint64_t wanted = cache->round + 1;
    uint64_t until_ms = env_now_ms(task->env) + WAIT_MS_MIN + users_count * WAIT_MS_PER_USER;
    if (cache->users.count == 0 ||
        users_count / USERS_PER_PARTITION_MIN < client_partitions(task->client))
        return false;
    while (cache->good_round < wanted) {
        if (cache->tasks_count == 0 && cache->round >= wanted) return false;
        if (cache->tasks_count == 0) round_begin(cache, task->scheduler);
        if (env_now_ms(task->env) >= until_ms || task_sleep(task, POLL_MS) != 0) return false;
    }
    return true;
}
