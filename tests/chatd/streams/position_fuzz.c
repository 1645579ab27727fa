/* tests/chatd/streams/position_fuzz.c -- any text as a position in a prefix.
 *
 * The input up to its first tilde gets a valid checksum. What parses must survive a round trip. */
#include "chatd/streams/prefix_read.h"
#include "log/base/bytes.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct scheduler scheduler = {0};
    struct task *task = task_create(&scheduler);
    struct app_stream prefix = {slice_str("shop"), slice_str("o")};
    struct slice input = {data, size}, rest = input, bytes = slice_split(&rest, '~');
    struct buf *text = task_buf(task);
    (void)prefix_position_parse(task, prefix, input);
    buf_append(text, prefix_position_text(task, prefix, bytes));
    buf_append(text, slice_from(input, bytes.len));
    struct prefix_position *position = prefix_position_parse(task, prefix, buf_bytes(text));
    if (position != NULL) {
        struct slice told = prefix_tell(task, prefix, position);
        position = prefix_position_parse(task, prefix, told);
        CHECK(position != NULL);
        CHECK(slice_equal(told, prefix_tell(task, prefix, position)));
    }
    task_destroy(task);
    return 0;
}
