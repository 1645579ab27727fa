/* admin/backup/revocations.c -- attribute rules, the entry table and its encoding; see
 * revocations.h. */
#include "admin/backup/revocations.h"

#include <stdlib.h>

#include "admin/backup/lineage.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

[[gnu::nonstring]] static const uint8_t magic[8] = "parlrevo";

enum { VERSION_FIRST = 1, VERSION_POLICIES = 2, VERSION_EDITS = 3 };

/* ---- attributes ---- */

bool access_stream_is(struct slice stream, struct slice *user)
{
    *user = (struct slice){"", 0};
    if (key_strip(stream, USER_STREAM, user) || key_strip(stream, KEYS_STREAM, user))
        return id_valid(*user);
    const struct stream_kind *kind = stream_kind_of(stream);
    if (kind == NULL) return false;
    for (const struct life_cycle *row = kind->rows; row->keys != NULL; row++)
        if (life_cycle_access(row) != ACCESS_NO_RULE) return true;
    return false;
}

enum access_rule access_rule_of(struct slice stream, struct slice key)
{
    return life_cycle_access(life_cycle_of(stream_kind_of(stream), key));
}

unsigned group_limits(struct chat_rules rules, bool archived)
{
    unsigned limits = archived ? GROUP_LIMIT_ARCHIVED : 0;
    if (!rules.open) limits |= GROUP_LIMIT_JOIN;
    if (!rules.history_all) limits |= GROUP_LIMIT_HISTORY;
    if (!rules.members_add) limits |= GROUP_LIMIT_ADD;
    if (!rules.preview) limits |= GROUP_LIMIT_PREVIEW;
    if (rules.admins_write) limits |= GROUP_LIMIT_SEND;
    return limits;
}

bool pair_next(struct reader *r, struct txn_set *out)
{
    if (reader_left(r) == 0) return false;
    *out = (struct txn_set){.key = read_slice(r, KEY_BYTES_MAX)};
    out->value = read_slice(r, VALUE_BYTES_MAX);
    CHECK(!r->failed);
    return true;
}

bool pair_find(const struct buf *pairs, struct slice key, struct txn_set *out)
{
    struct reader r = reader_of(buf_bytes(pairs));
    while (pair_next(&r, out))
        if (slice_equal(out->key, key)) return true;
    return false;
}

bool pair_has(const struct buf *pairs, struct slice key)
{
    return pair_find(pairs, key, &(struct txn_set){0});
}

/* ---- the hash table of entries ---- */

/* Decode an entry's kind, stream and user. Sets r->failed if the stream or user is invalid for that
 * kind. */
static void key_decode(struct reader *r, struct revocation *out)
{
    struct slice owner;
    out->kind = read_u8(r);
    out->stream = read_slice(r, STREAM_NAME_BYTES_MAX);
    out->user = read_slice(r, ID_BYTES_MAX);
    if (r->failed) return;
    if (out->kind == REVOKED_MEMBER || out->kind == REVOKED_EDITS ||
        out->kind == REVOKED_EDIT_TEXT || out->kind == REVOKED_ENCRYPTION)
        r->failed = chat_parse(out->stream, NULL, NULL) == CHAT_INVALID ||
                    (out->user.len > 0 && !id_valid(out->user));
    else if (out->kind == REVOKED_MESSAGES)
        r->failed = (chat_parse(out->stream, NULL, NULL) == CHAT_INVALID &&
                     !slice_is(out->stream, REPORTS_STREAM)) ||
                    out->user.len > 0;
    else if (out->kind == REVOKED_POLICY || out->kind == REVOKED_GROUP ||
             out->kind == REVOKED_FORKS || out->kind == REVOKED_LIST ||
             out->kind == REVOKED_CERTIFICATES)
        r->failed = out->stream.len == 0 || out->user.len > 0;
    else
        r->failed = out->kind != REVOKED_ACCESS || !access_stream_is(out->stream, &owner) ||
                    out->user.len > 0;
}

struct revocation *revocations_find(struct revocations *revocations, enum revocation_kind kind,
                                    struct slice stream, struct slice user, bool make)
{
    struct revocation *found;
    struct buf key = {0};
    buf_u8(&key, (uint8_t)kind);
    buf_slice(&key, stream);
    buf_slice(&key, user);
    HASH_FIND(hh, revocations->all, key.data, key.len, found);
    if (found != NULL || !make) {
        buf_free(&key);
        return found;
    }
    struct reader r = reader_of(buf_bytes(&key));
    found = mem_zero(sizeof(*found));
    found->key = key;
    key_decode(&r, found);
    CHECK(reader_done(&r));
    HASH_ADD_KEYPTR(hh, revocations->all, key.data, key.len, found);
    return found;
}

const struct buf *access_recorded(struct revocations *revocations, struct slice stream)
{
    static const struct buf NONE = {0};
    const struct revocation *one =
        revocations_find(revocations, REVOKED_ACCESS, stream, slice_str(""), false);
    return one != NULL ? &one->bytes : &NONE;
}

static void entry_free(struct revocation *one)
{
    buf_free(&one->key);
    buf_free(&one->bytes);
    free(one);
}

void revocations_remove(struct revocations *revocations, struct revocation *one)
{
    HASH_DEL(revocations->all, one);
    entry_free(one);
}

static void contents_free(struct revocations *revocations)
{
    struct revocation *one = revocations->all, *next;
    HASH_CLEAR(hh, revocations->all);
    for (; one != NULL; one = next) {
        next = one->hh.next;
        entry_free(one);
    }
    buf_free(&revocations->lineage);
}

void revocations_free(struct revocations *revocations)
{
    contents_free(revocations);
    for (struct revocations *later = revocations->next, *next; later != NULL; later = next) {
        next = later->next;
        contents_free(later);
        free(later);
    }
    *revocations = (struct revocations){0};
}

void revocations_mark_removed_policies(struct revocations *later, const struct revocations *earlier)
{
    for (const struct revocation *one = earlier->all; one != NULL; one = one->hh.next)
        if (later->has_policies && one->kind == REVOKED_POLICY &&
            revocations_find(later, REVOKED_POLICY, one->stream, one->user, false) == NULL)
            revocations_find(later, REVOKED_POLICY, one->stream, one->user, true)->index =
                UINT64_MAX;
}

uint64_t revocations_digest(const struct revocations *revocations)
{
    uint64_t digest =
        4 * revocations->parts_count + revocations->has_policies + revocations->has_edits;
    for (const struct revocation *one = revocations->all; one != NULL; one = one->hh.next) {
        const uint64_t numbers[] = {one->first, one->last, one->role, one->banned};
        digest = hash64_seed(buf_bytes(&one->key), digest);
        digest = hash64_seed((struct slice){numbers, sizeof(numbers)}, digest);
        digest = hash64_seed(buf_bytes(&one->bytes), digest);
    }
    return digest;
}

/* ---- encoding ---- */

void revocations_encode(const struct revocations *revocations, struct buf *out)
{
    buf_put(out, magic, sizeof(magic));
    buf_u32(out, revocations->has_edits ? VERSION_EDITS : VERSION_POLICIES);
    buf_u64(out, revocations->cluster);
    buf_u64(out, (uint64_t)revocations->time_ms);
    buf_varint(out, revocations->parts_count);
    for (unsigned i = 0; i < revocations->parts_count; i++) {
        buf_u64(out, revocations->marks[i].index);
        buf_u64(out, (uint64_t)revocations->marks[i].time_ms);
    }
    buf_slice(out, buf_bytes(&revocations->lineage));
    for (const struct revocation *one = revocations->all; one != NULL; one = one->hh.next) {
        buf_put(out, one->key.data, one->key.len);
        buf_varint(out, one->index);
        buf_varint(out, one->first);
        buf_varint(out, one->last);
        buf_varint(out, one->role);
        buf_varint(out, one->banned);
        buf_slice(out, buf_bytes(&one->bytes));
    }
}

static bool bytes_fit(enum revocation_kind kind, struct slice bytes)
{
    struct reader r = reader_of(bytes);
    if (kind == REVOKED_MEMBER || kind == REVOKED_CERTIFICATES) return true;
    if (kind == REVOKED_EDIT_TEXT) {
        (void)read_varint(&r);
        (void)read_varint(&r);
        struct slice author = read_slice(&r, ID_BYTES_MAX);
        return !r.failed && id_valid(author) && reader_left(&r) <= PAYLOAD_BYTES_MAX;
    }
    while (reader_left(&r) > 0 && !r.failed) {
        if (kind == REVOKED_MESSAGES || kind == REVOKED_EDITS) {
            (void)read_varint(&r);
            if (kind == REVOKED_EDITS) (void)read_varint(&r);
        } else {
            (void)read_slice(&r, KEY_BYTES_MAX);
            (void)read_slice(&r, VALUE_BYTES_MAX);
        }
    }
    return !r.failed;
}

static void entry_decode(struct reader *r, struct revocations *out)
{
    struct revocation named;
    key_decode(r, &named);
    if (r->failed) return;
    struct revocation *one = revocations_find(out, named.kind, named.stream, named.user, true);
    one->index = read_varint(r);
    one->first = read_varint(r);
    one->last = read_varint(r);
    one->role = (enum role)read_bounded(r, ROLES - 1);
    one->banned = read_bounded(r, 1) == 1;
    buf_keep(&one->bytes, read_slice(r, reader_left(r)));
    if (!bytes_fit(one->kind, buf_bytes(&one->bytes))) r->failed = true;
}

int revocations_decode(struct slice bytes, struct revocations *out)
{
    struct reader r = reader_of(bytes);
    if (!slice_equal(read_bytes(&r, sizeof(magic)), (struct slice){magic, sizeof(magic)}))
        return ERR_CORRUPT;
    uint32_t version = read_u32(&r);
    if (version < VERSION_FIRST || version > VERSION_EDITS)
        return r.failed ? ERR_CORRUPT : ERR_VERSION;
    out->has_policies = version >= VERSION_POLICIES;
    out->has_edits = version >= VERSION_EDITS;
    out->cluster = read_u64(&r);
    out->time_ms = (int64_t)read_u64(&r);
    out->parts_count = (unsigned)read_bounded(&r, PARTITIONS_MAX);
    for (unsigned i = 0; i < out->parts_count; i++) {
        out->marks[i].index = read_u64(&r);
        out->marks[i].time_ms = (int64_t)read_u64(&r);
    }
    if (out->has_policies) buf_keep(&out->lineage, read_slice(&r, reader_left(&r)));
    if (out->lineage.len % LINEAGE_ENTRY_BYTES != 0) r.failed = true;
    while (reader_left(&r) > 0 && !r.failed)
        entry_decode(&r, out);
    if (!r.failed) return 0;
    revocations_free(out);
    return ERR_CORRUPT;
}
