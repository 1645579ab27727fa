/* chatd/db/lease.c -- see lease.h. */
#include "chatd/db/lease.h"

#include <stdlib.h>

#include "log/base/bytes.h"

/* A renewal is stored only if it moves the end by more than this, since every worker hears of it.
 */
enum { RENEWAL_STEP_MS = 10 * 60 * 1000 };

static const char *const KEYS[LEASE_SOURCES] = {[LEASE_GUEST] = USER_LEASE_GUEST,
                                                [LEASE_LDAP] = USER_LEASE_LDAP,
                                                [LEASE_OIDC] = USER_LEASE_OIDC};

static struct slice source_name(enum lease_source source)
{
    return slice_str(KEYS[source] + strlen(USER_LEASE));
}

bool leases_apply(struct leases *leases, const char *prefix, const struct item_view *item)
{
    struct slice name;
    if (!key_strip(item->key, prefix, &name)) return false;
    for (enum lease_source source = 0; source < LEASE_SOURCES; source++) {
        if (!slice_equal(name, source_name(source))) continue;
        struct reader value = reader_of(item->value);
        leases->of[source].until_ms = item->dropped ? 0 : (int64_t)read_u64(&value);
        leases->of[source].renewable = !item->dropped && read_u8(&value) != 0;
    }
    return true;
}

struct leases leases_of(struct slice rows)
{
    struct leases leases = {0};
    for (struct item_view item; next_item(&rows, &item);)
        (void)leases_apply(&leases, USER_LEASE, &item);
    return leases;
}

struct lease_expiry leases_end(const struct leases *leases, const struct leases *renewals)
{
    struct lease_expiry first = {.at_ms = INT64_MAX};
    for (enum lease_source source = 0; source < LEASE_SOURCES; source++) {
        struct lease_term lease = leases->of[source];
        if (lease.until_ms == 0 || (source == LEASE_OIDC && leases->of[LEASE_LDAP].until_ms != 0))
            continue;
        if (lease.renewable && renewals->of[source].until_ms > lease.until_ms)
            lease.until_ms = renewals->of[source].until_ms;
        if (lease.until_ms < first.at_ms)
            first = (struct lease_expiry){lease.until_ms, source, lease.renewable};
    }
    return first;
}

static void put(struct db_txn *txn, struct slice key, struct lease_term lease)
{
    struct buf *value = task_buf(txn->task);
    CHECK(lease.until_ms > 0);
    buf_u64(value, (uint64_t)lease.until_ms);
    buf_u8(value, lease.renewable);
    db_set(txn, key, buf_bytes(value));
}

void lease_put(struct db_txn *txn, enum lease_source source, int64_t until_ms)
{
    put(txn, slice_str(KEYS[source]), (struct lease_term){.until_ms = until_ms});
}

void lease_put_renewable(struct db_txn *txn, enum lease_source source)
{
    put(txn, slice_str(KEYS[source]),
        (struct lease_term){env_wall_ms(txn->task->env) + LEASE_LIFE_MS, true});
}

void lease_drop(struct db_txn *txn, enum lease_source source)
{
    db_drop(txn, slice_str(KEYS[source]));
}

int lease_renew_all(struct task *task, enum lease_source source, int64_t confirmed_ms)
{
    struct db_txn *txn = db_txn(task, slice_str(ORG_STREAM));
    struct slice key = db_name(task, ORG_LEASE, source_name(source));
    struct leases stored = {0};
    struct item_view item;
    int err = db_get(task, txn->txn.stream, key, &item);
    if (err != 0) return err;
    (void)leases_apply(&stored, ORG_LEASE, &item);
    /* The end can also move back, which corrects a renewal by a clock that was ahead. */
    int64_t until_ms = confirmed_ms + LEASE_LIFE_MS;
    if (llabs(until_ms - stored.of[source].until_ms) <= RENEWAL_STEP_MS) return 0;
    put(txn, key, (struct lease_term){until_ms, true});
    return db_commit(txn);
}
