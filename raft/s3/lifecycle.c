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

static const char *loss_by(struct slice rule)
{
    struct slice rest = rule, action;
    if (xml_next(&rest, "Expiration", &action) &&
        (count_in(action, "Days") > 0 || xml_raw(action, "Date").len > 0))
        return "an Expiration";
    for (rest = rule; xml_next(&rest, "Transition", &action);) {
        struct slice class = xml_raw(action, "StorageClass");
        if (slice_is(class, "GLACIER") || slice_is(class, "DEEP_ARCHIVE"))
            return "a Transition to an archive class";
    }
    return NULL;
}

const char *lifecycle_find_loss(struct slice xml, const char *prefix)
{
    const char *loss = NULL;
    struct buf text = {0};
    for (struct slice rule; loss == NULL && xml_next(&xml, "Rule", &rule);) {
        const char *covered = xml_text(rule, "Prefix", &text);
        /* A filter with a tag matches none of our objects. */
        if (slice_is(xml_raw(rule, "Status"), "Enabled") && xml_raw(rule, "Key").len == 0 &&
            (starts_with(prefix, covered) || starts_with(covered, prefix)))
            loss = loss_by(rule);
    }
    buf_free(&text);
    return loss;
}

int64_t lifecycle_locked_days(struct slice xml)
{
    return count_in(xml, "Days") + 366 * count_in(xml, "Years");
}
