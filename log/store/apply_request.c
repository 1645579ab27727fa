/* log/store/apply_request.c -- deduplicates transactions by their request.
 *
 * Unlike a producer's row, a request's row expires by time, and nothing removes it earlier. So a
 * retry is recognized even after its stream was deleted. */
#include "log/base/mutant.h"
#include "log/store/apply_impl.h"
#include "log/stream/request.h"

static uint64_t digest_of(const struct txn *txn)
{
    return get_u64((const uint8_t *)txn->request.data + REQUEST_ID_BYTES);
}

bool apply_request_admit(struct change *c)
{
    struct row_key key;
    struct row row;
    struct request_row stored;
    if (c->txn->request.len == 0) return true;
    request_row_key(&key, c->txn);
    if (!get(c, &key, &row) || MUTANT(request_repeated)) return true;
    CHECK(request_row_get(row.value, &stored));
    if (stored.expires_ms <= c->time_ms) return true;
    if (stored.digest != digest_of(c->txn))
        c->outcome.status = ERR_REUSED;
    else
        c->outcome = (struct outcome){.duplicate = true,
                                      .details = true,
                                      .first = stored.first,
                                      .last = stored.last,
                                      .version = stored.version};
    return false;
}

void apply_request_store(struct change *c)
{
    struct row_key key;
    if (c->txn->request.len == 0 || c->outcome.status != 0 || !c->outcome.details) return;
    request_row_put(value_begin(c),
                    &(struct request_row){.expires_ms = c->time_ms + REQUEST_KEEP_MS,
                                          .digest = digest_of(c->txn),
                                          .first = c->outcome.first,
                                          .last = c->outcome.last,
                                          .version = c->outcome.version});
    request_row_key(&key, c->txn);
    put(c, &key);
}
