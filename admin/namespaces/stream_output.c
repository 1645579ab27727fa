/* admin/namespaces/stream_output.c -- see stream_output.h. */
#include "admin/namespaces/stream_output.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <unistd.h>

#include "chatd/proto/out.h"
#include "log/base/bytes.h"
#include "log/base/escape.h"

enum { FLUSH_WAITS = 5, FLUSH_WAIT_MS = 100 };

void stream_output_line(struct stream_output *out, seq_t seq, struct slice payload)
{
    size_t start = out->bytes->len;
    for (struct slice rest = payload; rest.len > 0;) {
        size_t len = rest.len;
        struct slice cell = slice_split(&rest, '\t');
        escape_text(cell, out->bytes);
        if (cell.len < len) buf_u8(out->bytes, '\t');
    }
    bool escaped = out->bytes->len - start != payload.len;
    buf_u8(out->bytes, '\n');
    if (out->warned || !escaped) return;
    out->warned = true;
    output_note("parley: record %" PRIu64
                " is not a line of text, so it is escaped; use --json for the exact bytes\n",
                seq);
}

void stream_output_json(struct stream_output *out, struct buf *object)
{
    out_object_end(object);
    escape_json(buf_bytes(object), out->bytes);
    buf_u8(out->bytes, '\n');
    buf_free(object);
}

/* This runs on another thread. A pipe that is ready takes PIPE_BUF bytes without blocking. */
static void write_some(void *arg)
{
    struct stream_output *out = arg;
    struct pollfd ready = {.fd = STDOUT_FILENO, .events = POLLOUT};
    for (unsigned waits = 0; out->written < out->bytes->len && out->write_errno == 0;) {
        if (poll(&ready, 1, 0) <= 0) {
            if (waits++ == FLUSH_WAITS) return;
            (void)poll(&ready, 1, FLUSH_WAIT_MS);
            continue;
        }
        const uint8_t *at = out->bytes->data + out->written;
        size_t len = out->bytes->len - out->written;
        if (len > PIPE_BUF) {
            /* Prefer whole lines, because several instances may append to one file. */
            const uint8_t *end = memrchr(at, '\n', PIPE_BUF);
            len = end != NULL ? (size_t)(end + 1 - at) : PIPE_BUF;
        }
        ssize_t count = write(STDOUT_FILENO, at, len);
        if (count >= 0)
            out->written += (size_t)count;
        else if (errno != EAGAIN && errno != EINTR)
            out->write_errno = errno;
    }
    out->written = out->bytes->len = 0;
}

bool stream_output_flush(struct task *task, struct stream_output *out)
{
    if (out->bytes->len > 0) task_offload(task, NULL, ENV_CLASS_REMOTE, write_some, out);
    return out->bytes->len == 0;
}

void stream_output_check(struct stream_output *out)
{
    if (poll(&(struct pollfd){.fd = STDOUT_FILENO}, 1, 0) > 0) out->write_errno = EPIPE;
}

int stream_output_fail(const struct stream_output *out)
{
    if (out->write_errno == EPIPE) return EXIT_FAILED;
    return cli_fail(EXIT_FAILED, "the output is incomplete: %s", strerror(out->write_errno));
}
