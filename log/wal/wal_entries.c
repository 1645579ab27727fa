/* log/wal/wal_entries.c -- see wal_entries.h. A batch may stand behind a torn one, so every place
 * where one can begin is looked at. */
#include "log/wal/wal_entries.h"

#include "log/wal/wal_format.h"

bool wal_entries(struct slice file, void (*each)(void *arg, struct slice entry), void *arg)
{
    const uint8_t *bytes = file.data;
    struct wal_head head;
    if (wal_head_decode(file, &head) != 0) return false;
    for (size_t at = 0; at + WAL_BATCH_HEAD_BYTES <= file.len; at += WAL_ALIGN) {
        struct wal_batch_head batch;
        struct wal_record record;
        bool end = false;
        if (!wal_batch_head_decode(bytes + at, head.salt, &batch)) continue;
        size_t len = batch.bytes < file.len - at ? batch.bytes : file.len - at;
        struct reader body = reader_of(
            (struct slice){bytes + at + WAL_BATCH_HEAD_BYTES, len - WAL_BATCH_HEAD_BYTES});
        while (wal_record_decode(&body, head.parts_count, &record, &end) == 0 && !end)
            if (record.kind == WAL_ENTRY) each(arg, record.data);
    }
    return true;
}
