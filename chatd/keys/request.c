/* chatd/keys/request.c -- see request.h. */
#include "chatd/keys/request.h"

#include "chatd/proto/secret.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    VERSION_BITS = 52,
    CLOCK_SKEW_MS = 30000,
};

bool keys_id_valid(struct slice id)
{
    const char *text = id.data;
    for (size_t i = 0; i < id.len; i++)
        if (text[i] <= ' ' || text[i] > '~') return false;
    return id.len > 0 && id.len <= KEY_ID_BYTES_MAX;
}

int keys_id_field(struct rpc *rpc, const char *field, struct slice *id)
{
    *id = arg_text(rpc->args, field);
    if (id->len == 0 || keys_id_valid(*id)) return 0;
    return rpc_bad_field(rpc, field, "must be printable ASCII characters without spaces");
}

int keys_require_master(struct rpc *rpc, const struct user_keys *keys)
{
    if (slice_equal(keys->identity.id, arg_text(rpc->args, "master_key"))) return 0;
    return rpc_fail(rpc, FAULT_VER, "master_key is not that of the user's current identity");
}

uint64_t keys_version(const struct task *task, const struct user_keys *keys, uint64_t view)
{
    uint8_t parts[3 * sizeof(uint64_t)];
    if (keys->version == 0 && keys->earlier.len == 0) return 0;
    put_u64(parts, client_epoch(task->client));
    put_u64(parts + 8, keys->version);
    put_u64(parts + 16, view);
    return (hash64((struct slice){parts, sizeof(parts)}) >> (64 - VERSION_BITS)) + 1;
}

uint64_t keys_hash(struct slice scope, struct slice name)
{
    char mark[SECRET_HASH_BYTES + 1];
    uint8_t digest[SECRET_HASH_BYTES / 2];
    struct buf text = {0};
    buf_slice(&text, scope);
    buf_append(&text, name);
    secret_hash(buf_bytes(&text), mark);
    buf_free(&text);
    CHECK(hex_decode(slice_str(mark), digest, sizeof(digest)));
    return get_u64(digest) | 1;
}

bool keys_hashes_contain(struct slice hashes, uint64_t hash)
{
    for (struct reader r = reader_of(hashes); reader_left(&r) >= sizeof(hash);)
        if (read_u64(&r) == hash) return true;
    return false;
}

void keys_hashes_add(struct buf *hashes, uint64_t hash, size_t count_max)
{
    if (hashes->len >= count_max * sizeof(hash)) {
        hashes->len -= sizeof(hash);
        memmove(hashes->data, hashes->data + sizeof(hash), hashes->len);
    }
    buf_u64(hashes, hash);
}

uint32_t keys_spend(struct task *task, int64_t *full_ms, int64_t cost_ms, int64_t burst_ms)
{
    int64_t now_ms = env_wall_ms(task->env);
    /* Reset the bucket if it has refilled. Also reset it if *full_ms is implausibly far ahead. Only
     * a front-end with a wrong clock writes such a value. */
    if (*full_ms < now_ms || *full_ms > now_ms + burst_ms + CLOCK_SKEW_MS) *full_ms = now_ms;
    int64_t over_ms = *full_ms + cost_ms - (now_ms + burst_ms);
    if (over_ms > 0) return (uint32_t)over_ms;
    *full_ms += cost_ms;
    return 0;
}

int keys_refuse_rate(struct rpc *rpc, uint32_t after_ms, const char *why)
{
    struct fault fault;
    (void)fault_set(&fault, FAULT_RATE, "%s: try again shortly", why);
    fault.after_ms = after_ms;
    return rpc_refuse(rpc, fault);
}
