/* log/crypt/key_ledger.c -- see key_ledger.h. A directory has few files, so lookups are linear. */
#include "log/crypt/key_ledger.h"

#include <stdlib.h>

#include "log/crypt/data_file.h"

struct ledger_entry {
    uint64_t number, content_bytes;
    key_id_t id;
};

static struct ledger_entry *entry_find(const struct key_ledger *ledger, uint64_t number)
{
    for (unsigned i = 0; i < ledger->count; i++)
        if (ledger->entries[i].number == number) return &ledger->entries[i];
    return NULL;
}

void key_ledger_add(struct key_ledger *ledger, uint64_t number, key_id_t id)
{
    if (ledger->count == ledger->capacity) {
        ledger->capacity = 2 * ledger->capacity + 8;
        ledger->entries =
            mem_resize(ledger->entries, ledger->capacity * sizeof(ledger->entries[0]));
    }
    ledger->entries[ledger->count++] = (struct ledger_entry){.number = number, .id = id};
}

void key_ledger_resize(struct key_ledger *ledger, uint64_t number, uint64_t content_bytes)
{
    struct ledger_entry *entry = entry_find(ledger, number);
    if (entry != NULL) entry->content_bytes = content_bytes;
}

void key_ledger_remove(struct key_ledger *ledger, uint64_t number)
{
    struct ledger_entry *entry = entry_find(ledger, number);
    if (entry != NULL) *entry = ledger->entries[--ledger->count];
}

void key_ledger_usage(const struct key_ledger *ledger, struct key_usage *usage)
{
    for (unsigned i = 0; i < ledger->count; i++) {
        const struct ledger_entry *entry = &ledger->entries[i];
        uint64_t bytes = entry->content_bytes > 0 ? entry->content_bytes : 1;
        key_usage_add(usage, entry->id, data_file_size(entry->id, bytes));
    }
}

void key_ledger_free(struct key_ledger *ledger)
{
    free(ledger->entries);
    *ledger = (struct key_ledger){0};
}
