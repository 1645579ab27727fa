/* chatd/task/arena.c -- the memory of a task; see task.h.
 *
 * Each allocation is a malloc of its own, so that ASan sees overflows between them. */
#include <stdalign.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "chatd/task/task.h"

struct task_block {
    struct task_block *earlier;
    void (*cleanup)(void *data); /* Optional. */
    alignas(max_align_t) char data[];
};

void *task_alloc_with(struct task *task, size_t bytes, void (*cleanup)(void *data))
{
    struct task_block *block = mem_zero(sizeof(*block) + bytes);
    block->earlier = task->blocks;
    block->cleanup = cleanup;
    task->blocks = block;
    return block->data;
}

void task_free_since(struct task *task, const struct task_block *mark)
{
    while (task->blocks != mark) {
        struct task_block *block = task->blocks;
        task->blocks = block->earlier;
        if (block->cleanup != NULL) block->cleanup(block->data);
        free(block);
    }
}

struct slice task_copy(struct task *task, struct slice bytes)
{
    char *copy = task_alloc(task, bytes.len + 1);
    if (bytes.len > 0) memcpy(copy, bytes.data, bytes.len);
    return (struct slice){copy, bytes.len};
}

struct slice task_format(struct task *task, const char *format, ...)
{
    va_list list;
    va_start(list, format);
    int len = vsnprintf(NULL, 0, format, list);
    va_end(list);
    CHECK(len >= 0);
    char *text = task_alloc(task, (size_t)len + 1);
    va_start(list, format);
    vsnprintf(text, (size_t)len + 1, format, list);
    va_end(list);
    return (struct slice){text, (size_t)len};
}

static void free_buf(void *buf)
{
    buf_free(buf);
}

struct buf *task_buf(struct task *task)
{
    return task_alloc_with(task, sizeof(struct buf), free_buf);
}

static void wipe_buf(void *data)
{
    struct buf *buf = data;
    if (buf->len > 0) explicit_bzero(buf->data, buf->len);
    buf_free(buf);
}

struct buf *task_secret_buf(struct task *task)
{
    return task_alloc_with(task, sizeof(struct buf), wipe_buf);
}

struct deferred {
    void (*run)(void *arg);
    void *arg;
};

static void run_deferred(void *data)
{
    const struct deferred *deferred = data;
    deferred->run(deferred->arg);
}

void task_defer(struct task *task, void (*run)(void *arg), void *arg)
{
    struct deferred *deferred = task_alloc_with(task, sizeof(*deferred), run_deferred);
    *deferred = (struct deferred){run, arg};
}
