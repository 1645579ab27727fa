/* chatd/streams/shared_list.c -- see shared_list.h. */
#include "chatd/streams/shared_list.h"

#include "chatd/proto/out.h"
#include "log/base/bytes.h"

enum { LAG_PAGES_MAX = 16 };

static int measure_lag(struct task *task, struct slice namespace, const struct shared_state *state,
                       struct shared_info *info)
{
    struct prefix_position *position = prefix_position_start(task, false);
    int err = shared_collect(task, state->unassigned, position);
    for (unsigned i = 0; i < SHARED_INSTANCES_MAX && err == 0; i++)
        err = shared_collect(task, state->slots[i].position, position);
    uint64_t progress = 1;
    for (unsigned i = 0; i < position->parts_count; i++)
        progress += position->cursors[i].done + position->cursors[i].seq;
    for (unsigned i = 0; i < LAG_PAGES_MAX && info->lag < SHARED_LAG_MAX && err == 0; i++) {
        struct prefix_page page = {.limit = (uint32_t)(SHARED_LAG_MAX - info->lag),
                                   .limit_bytes = PAGE_JSON_BYTES,
                                   .skip_trimmed = info->gap != 0,
                                   .times_only = true};
        err = prefix_read(task, (struct app_stream){namespace, state->prefix}, position, &page);
        if (err == ERR_RESET) {
            info->gap = progress;
            err = 0;
        }
        struct reader rows = reader_of(buf_bytes(page.rows));
        int64_t now_ms = env_wall_ms(task->env);
        for (struct feed_row row; feed_row_next(&rows, &row); info->lag++)
            if (now_ms - row.time_ms > (int64_t)info->lag_ms)
                info->lag_ms = (uint64_t)(now_ms - row.time_ms);
        if (!page.more) break;
    }
    return err;
}

int shared_list(struct task *task, struct slice namespace, struct shared_pacer pacer,
                struct shared_info **out, size_t *count)
{
    struct slice rows;
    struct buf *all = task_buf(task);
    int err = db_list(task, db_name(task, SHARED_STREAM, namespace), slice_str(SHARED_NAME),
                      SHARED_CONSUMERS_MAX, &rows);
    for (struct item_view item; err == 0 && next_item(&rows, &item);) {
        struct shared_state *state;
        struct shared_info info = {.name = slice_from(item.key, strlen(SHARED_NAME))};
        if (pacer.pace != NULL) err = pacer.pace(pacer.arg);
        if (err == 0) err = shared_read(task, namespace, info.name, &state);
        if (err != 0 || state->version == 0) continue;
        info.prefix = state->prefix;
        for (unsigned i = 0; i < SHARED_INSTANCES_MAX; i++)
            if (state->slots[i].lease.version != 0)
                info.instances[info.instances_count++] =
                    lease_decode(state->slots[i].lease.value).instance;
        const struct task_block *mark = task_mark(task);
        err = measure_lag(task, namespace, state, &info);
        task_free_since(task, mark);
        buf_put(all, &info, sizeof(info));
    }
    *out = (void *)all->data;
    *count = all->len / sizeof(**out);
    return err;
}

void shared_info_json(struct buf *out, const struct shared_info *info)
{
    out_object(out);
    out_key_string(out, "name", info->name);
    out_key_string(out, "prefix", info->prefix);
    out_key(out, "instances");
    out_array(out);
    for (unsigned i = 0; i < info->instances_count; i++)
        out_string(out, info->instances[i]);
    out_array_end(out);
    out_key_uint(out, "lag", info->lag);
    out_key_uint(out, "lag_ms", info->lag_ms);
    out_object_end(out);
}
