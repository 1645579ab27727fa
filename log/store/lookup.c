/* log/store/lookup.c -- see lookup.h. */
#include "log/store/lookup.h"

#include <stdlib.h>
#include <string.h>

#include "log/base/pack.h"
#include "log/stream/packed.h"

enum { NOT_ASKED = -1 };

void lookup_begin(struct lookup *lookup, const struct reading *reading)
{
    unsigned runs_count = reading->view->runs_count;
    CHECK(reading->wait);
    lookup->reading = reading;
    lookup->stream.len = 0;
    lookup->since = 0;
    lookup->expect_absent = false;
    lookup->probes = NULL;
    lookup->answers = mem_alloc(runs_count);
    lookup->iters = mem_zero(runs_count * sizeof(*lookup->iters));
}

void lookup_end(struct lookup *lookup)
{
    for (unsigned i = 0; i < lookup->reading->view->runs_count; i++) {
        if (lookup->iters[i] != NULL) run_iter_close(lookup->iters[i]);
        free(lookup->iters[i]);
        if (lookup->probes != NULL && lookup->probes[i].run != NULL)
            run_iter_close(&lookup->probes[i]);
    }
    free(lookup->probes);
    free(lookup->iters);
    free(lookup->answers);
}

static void stream_note(struct lookup *lookup, struct slice key)
{
    struct row_key *stream = &lookup->stream;
    if (stream->len != 0 && slice_begins(key, row_key_bytes(stream))) return;
    stream->len = (size_t)1 + *(const uint8_t *)key.data;
    memcpy(stream->bytes, key.data, stream->len);
    memset(lookup->answers, NOT_ASKED, lookup->reading->view->runs_count);
}

/* As run_may_have, which is asked once for a stream. */
static int may_have(struct lookup *lookup, unsigned i)
{
    if (lookup->answers[i] != NOT_ASKED) return lookup->answers[i];
    struct slice name = {lookup->stream.bytes + 1, lookup->stream.len - 1};
    int answer = run_may_have(lookup->reading->view->runs[i], run_stream_of(name), true);
    if (answer >= 0) lookup->answers[i] = (int8_t)answer;
    return answer;
}

static int probe(struct lookup *lookup, unsigned i, struct slice key)
{
    const struct view *view = lookup->reading->view;
    if (lookup->probes == NULL)
        lookup->probes = mem_zero(view->runs_count * sizeof(*lookup->probes));
    return run_probe(&lookup->probes[i], view->runs[i], key);
}

static int run_row(struct lookup *lookup, unsigned i, struct slice key, struct row *out)
{
    struct run_iter *iter = lookup->iters[i];
    if (iter == NULL) {
        iter = lookup->iters[i] = mem_alloc(sizeof(*iter));
        run_iter_open(iter, lookup->reading->view->runs[i], key, true);
    } else if (iter->valid && slice_compare(iter->row.key, key) < 0) {
        run_iter_skip(iter, key);
    }
    if (!iter->valid || !row_covers(&iter->row, key)) return iter->err;
    *out = iter->row;
    return 1;
}

int lookup_row(struct lookup *lookup, struct slice key, struct row *out)
{
    if (reading_in_tables(lookup->reading, key, out)) return 1;
    stream_note(lookup, key);
    for (unsigned i = 0; i < lookup->reading->view->runs_count; i++) {
        if (run_facts(lookup->reading->view->runs[i])->to <= lookup->since) continue;
        int answer = may_have(lookup, i);
        if (answer == RUN_MAYBE && lookup->expect_absent) answer = probe(lookup, i, key);
        if (answer == RUN_MAYBE) answer = run_row(lookup, i, key, out);
        if (answer != 0) return answer;
    }
    return 0;
}
