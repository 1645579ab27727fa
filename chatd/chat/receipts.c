/* chatd/chat/receipts.c -- see receipts.h. */
#include "chatd/chat/receipts.h"

#include <stdlib.h>

#include "log/env/timer_grid.h"

enum {
    BATCH_MAX = 500,
    /* A receipt is charged to the budget as a whole write, because it may be alone in its batch. */
    WORK_RECEIPT_NS = 80000,
};
_Static_assert(BATCH_MAX *RECEIPT_ADVANCES_MAX <= TXN_PARTS_MAX, "a batch is one transaction");

struct receipts {
    struct client_txn request;
    struct env_timer timer;
    struct room *room; /* Valid only until the batch is sent. */
    struct receipt *first, **end;
    unsigned count;
};

unsigned receipt_advances(const struct receipt *receipt, struct receipt_keys *keys,
                          struct txn_advance out[RECEIPT_ADVANCES_MAX])
{
    struct slice user = receipt->user, member = KEY_IN(keys->member, CHAT_MEMBER, user);
    unsigned count = 0;
    if (receipt->recv > 0)
        out[count++] = (struct txn_advance){.key = KEY_IN(keys->recv, CHAT_DELIVERED, user),
                                            .only_if = member,
                                            .seq = receipt->recv};
    if (receipt->read > 0)
        out[count++] = (struct txn_advance){.key = KEY_IN(keys->read, CHAT_READ, user),
                                            .only_if = member,
                                            .seq = receipt->read,
                                            .ordinal = receipt->read_ordinal};
    return count;
}

static void batch_done(struct client_txn *request, int err, const struct outcome *outcome,
                       uint32_t after_ms)
{
    struct receipts *batch = CONTAINER_OF(request, struct receipts, request);
    (void)after_ms;
    /* A rejection means that the stored stream is behind the cached chat state, which happens only
     * after a restore. Report ERR_BUSY, so that the client retries and gets the precise error. */
    if (err == 0 && outcome->status != 0) err = ERR_BUSY;
    for (struct receipt *receipt = batch->first, *next; receipt != NULL; receipt = next) {
        next = receipt->next;
        receipt->done(receipt, err);
    }
    free(batch);
}

void receipts_flush(struct room *room)
{
    struct receipts *batch = room->members.receipts;
    if (batch == NULL) return;
    room->members.receipts = NULL;
    env_timer_stop(room->rooms->env, &batch->timer);
    struct receipt_keys *keys = mem_alloc(batch->count * sizeof(*keys)), *key = keys;
    struct txn_advance *advances =
        mem_alloc(sizeof(*advances) * RECEIPT_ADVANCES_MAX * batch->count);
    struct txn txn = {.stream = room_chat(room), .advances = advances};
    for (const struct receipt *receipt = batch->first; receipt != NULL; receipt = receipt->next)
        txn.advances_count += receipt_advances(receipt, key++, advances + txn.advances_count);
    batch->request = (struct client_txn){
        .txn = &txn, .deadline_ms = CLIENT_DEADLINE_MS - RECEIPTS_BATCH_MS, .done = batch_done};
    struct budget *payer = budgets_switch(room->rooms->budgets, NULL);
    client_txn(room->rooms->client, &batch->request);
    (void)budgets_switch(room->rooms->budgets, payer);
    free(advances);
    free(keys);
}

static void batch_due(struct env_timer *timer)
{
    receipts_flush(CONTAINER_OF(timer, struct receipts, timer)->room);
}

void receipts_add(struct room *room, struct receipt *receipt)
{
    struct receipts *batch = room->members.receipts;
    CHECK(receipt->recv <= room->head.last && receipt->read <= room->head.last);
    if (batch == NULL) {
        batch = room->members.receipts = mem_zero(sizeof(*batch));
        batch->room = room;
        batch->end = &batch->first;
        env_timer_init(&batch->timer, batch_due);
        env_timer_start_aligned(room->rooms->env, &batch->timer, RECEIPTS_BATCH_MS,
                                RECEIPTS_BATCH_MS);
    }
    budget_charge(budgets_payer(room->rooms->budgets), WORK_RECEIPT_NS);
    receipt->next = NULL;
    *batch->end = receipt;
    batch->end = &receipt->next;
    if (++batch->count == BATCH_MAX) receipts_flush(room);
}
