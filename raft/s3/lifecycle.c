/* raft/s3/lifecycle.c -- see lifecycle.h. */
#include "raft/s3/lifecycle.h"

#include <sys/param.h>

#include "log/base/bytes.h"
#include "raft/s3/xml.h"

enum { COUNT_MAX = 1000000 };

static int64_t count_in(struct slice xml, const char *name)
{
    uint64_t count;
    return slice_number(xml_raw(xml, name), &count) ? (int64_t)MIN(count, COUNT_MAX) : 0;
}

int64_t lifecycle_expiry_days(struct slice xml, const char *prefix)
{
    int64_t fewest = 0;
    struct buf text = {0};
    for (struct slice rule, expiry; xml_next(&xml, "Rule", &rule);) {
        bool covers = slice_is(xml_raw(rule, "Status"), "Enabled") &&
                      starts_with(prefix, xml_text(rule, "Prefix", &text)) &&
                      xml_raw(rule, "Key").len == 0 &&
                      count_in(rule, "ObjectSizeGreaterThan") == 0 &&
                      count_in(rule, "ObjectSizeLessThan") == 0;
        if (!covers || !xml_next(&rule, "NoncurrentVersionExpiration", &expiry) ||
            count_in(expiry, "NewerNoncurrentVersions") > 0)
            continue;
        int64_t days = count_in(expiry, "NoncurrentDays");
        if (days > 0 && (fewest == 0 || days < fewest)) fewest = days;
    }
    buf_free(&text);
    return fewest;
}

int64_t lifecycle_locked_days(struct slice xml)
{
    return count_in(xml, "Days") + 366 * count_in(xml, "Years");
}
