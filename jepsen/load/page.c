/* jepsen/load/page.c -- see page.h. */
#include "jepsen/load/page.h"

#include <stdlib.h>

static uint64_t number_of(json_t *tree, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(tree, key));
}

struct entry event_take(json_t *ev, uint64_t *seq)
{
    struct entry entry = load_entry(json_object_get(ev, "b"));
    entry.ordinal = (uint32_t)number_of(ev, "o");
    entry.time_ms = number_of(ev, "ts");
    *seq = number_of(ev, "s");
    return entry;
}

void page_take(struct load *load, json_t *ok, struct page *out)
{
    json_t *list = json_object_get(ok, "ev"), *ev;
    size_t at;
    *out = (struct page){.entries = mem_alloc((json_array_size(list) + 1) * sizeof(struct entry)),
                         .next = number_of(ok, "next"),
                         .head = number_of(ok, "head"),
                         .more = json_is_true(json_object_get(ok, "more"))};
    json_array_foreach(list, at, ev)
    {
        uint64_t seq;
        struct entry entry = event_take(ev, &seq);
        if (out->entries_count == 0) out->first = seq;
        if (seq != out->first + out->entries_count) {
            load_trouble(load, "hist: got event %llu, expected event %llu", (unsigned long long)seq,
                         (unsigned long long)(out->first + out->entries_count));
            return;
        }
        out->entries[out->entries_count++] = entry;
    }
}

void page_tell(struct load *load, struct op *op, const struct page *page)
{
    op->hist.entries = page->entries;
    op->hist.entries_count = page->entries_count;
    op->hist.first = page->first;
    op->hist.head = page->head;
    load->counts.reads++;
    load_op_done(load, op, OP_OK, WHY_NONE);
}

void page_free(struct page *page)
{
    free(page->entries);
    *page = (struct page){0};
}
