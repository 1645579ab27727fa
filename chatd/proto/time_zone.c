/* chatd/proto/time_zone.c -- see time_zone.h.
 *
 * The system's tzdata is preferred, because it gets updates and ICU's copy does not. The C library
 * supports only one zone per process, so this module parses the TZif files (RFC 8536) itself. It
 * falls back to ICU for old zone names that browsers still report. */
#include "chatd/proto/time_zone.h"

#include <fcntl.h>
#include <stdio.h>
#include <unicode/ucal.h>
#include <unicode/ustring.h>
#include <unistd.h>

#include "chatd/proto/posix_zone.h"
#include "log/base/bytes.h"
#include "log/base/pack.h"

enum {
    ZONE_FILE_BYTES_MAX = 16 * 1024, /* The largest TZif file is 4 KB. */
    TYPE_BYTES = 6,
    CACHED_MAX = 256,
};

/* A data block of a TZif file. Each transition has a time, and an index into `types`, which holds
 * the UTC offsets. */
struct block {
    struct slice times, indexes, types;
};

static uint64_t big_endian(struct slice bytes)
{
    uint64_t value = 0;
    for (size_t i = 0; i < bytes.len; i++)
        value = value << 8 | ((const uint8_t *)bytes.data)[i];
    return value;
}

static struct block read_block(struct reader *r, size_t time_bytes)
{
    enum { UT_FLAGS, STANDARD_FLAGS, LEAPS, CHANGES, TYPES, NAME_BYTES, COUNTS };
    size_t counts[COUNTS];
    struct block block;
    if (!slice_starts(read_bytes(r, 20), "TZif")) r->failed = true;
    for (unsigned i = 0; i < COUNTS; i++)
        counts[i] = big_endian(read_bytes(r, 4));
    block.times = read_bytes(r, counts[CHANGES] * time_bytes);
    block.indexes = read_bytes(r, counts[CHANGES]);
    block.types = read_bytes(r, counts[TYPES] * TYPE_BYTES);
    (void)read_bytes(r, counts[NAME_BYTES] + counts[LEAPS] * (time_bytes + 4) +
                            counts[STANDARD_FLAGS] + counts[UT_FLAGS]);
    return block;
}

/* `file` must be followed by a NUL. */
static bool offset_in_file(struct slice file, int64_t time_s, int32_t *offset_s)
{
    struct reader r = reader_of(file);
    (void)read_block(&r, 4); /* Skip the first block, which has the same data with 32-bit times. */
    struct block block = read_block(&r, 8);
    struct slice footer = read_bytes(&r, reader_left(&r));
    if (r.failed) return false;
    size_t past = block.indexes.len;
    while (past > 0 &&
           (int64_t)big_endian(slice_range(block.times, 8 * past - 8, 8 * past)) > time_s)
        past--;
    /* The footer is a line with the rule for all times after the last transition. */
    if (past == block.indexes.len && memchr(footer.data, ',', footer.len) != NULL)
        return posix_zone_offset((const char *)footer.data + 1, time_s, offset_s);
    size_t at =
        past == 0 ? 0 : (size_t)TYPE_BYTES * ((const uint8_t *)block.indexes.data)[past - 1];
    if (at >= block.types.len) return false;
    *offset_s = (int32_t)big_endian(slice_range(block.types, at, at + 4));
    return true;
}

static bool offset_from_system(const char *zone, int64_t time_ms, int32_t *offset_s)
{
    char path[32 + TIME_ZONE_BYTES_MAX], file[ZONE_FILE_BYTES_MAX] = "";
    /* The name comes from a user, so reject path traversal, and lowercase files such as
     * "localtime", which are not zones. */
    if (zone[0] < 'A' || zone[0] > 'Z' || strchr(zone, '.') != NULL) return false;
    snprintf(path, sizeof(path), "/usr/share/zoneinfo/%s", zone);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return false;
    ssize_t len = read(fd, file, sizeof(file) - 1);
    close(fd);
    return len > 0 && offset_in_file((struct slice){file, (size_t)len}, time_ms / 1000, offset_s);
}

static bool offset_from_icu(const char *zone, int64_t time_ms, int32_t *offset_s)
{
    UChar name[TIME_ZONE_BYTES_MAX + 1], canonical[TIME_ZONE_BYTES_MAX + 1];
    UErrorCode code = U_ZERO_ERROR;
    u_strFromUTF8(name, ARRAY_COUNT(name), NULL, zone, -1, &code);
    (void)ucal_getCanonicalTimeZoneID(name, -1, canonical, ARRAY_COUNT(canonical), NULL, &code);
    if (U_FAILURE(code)) return false;
    UCalendar *day = ucal_open(name, -1, "en", UCAL_GREGORIAN, &code);
    CHECK(U_SUCCESS(code));
    ucal_setMillis(day, (UDate)time_ms, &code);
    *offset_s =
        (ucal_get(day, UCAL_ZONE_OFFSET, &code) + ucal_get(day, UCAL_DST_OFFSET, &code)) / 1000;
    ucal_close(day);
    return true;
}

bool time_zone_offset(const char *zone, int64_t time_ms, int32_t *offset_s)
{
    /* Cache results per zone and minute, so that notifying a large channel does not read a file for
     * each member. Offsets change only on whole minutes. */
    static _Thread_local struct cached {
        uint64_t key;
        int32_t offset_s;
    } cache[CACHED_MAX];
    if (zone[0] == '\0') zone = "UTC";
    if (strlen(zone) > TIME_ZONE_BYTES_MAX) return false;
    uint64_t key = hash64_seed(slice_str(zone), (uint64_t)time_ms / 60000);
    struct cached *entry = &cache[key % CACHED_MAX];
    if (entry->key != key && !offset_from_system(zone, time_ms, &entry->offset_s) &&
        !offset_from_icu(zone, time_ms, &entry->offset_s))
        return false;
    entry->key = key;
    *offset_s = entry->offset_s;
    return true;
}
