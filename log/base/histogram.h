/* log/base/histogram.h -- latency histograms for metrics.
 *
 * Each bucket's upper bound is twice that of the previous one, so any percentile is accurate within
 * a factor of two. Thread: the owner's. */
#ifndef LOG_BASE_HISTOGRAM_H_
#define LOG_BASE_HISTOGRAM_H_

#include "log/base/base.h"

enum {
    /* The upper bound of the first bucket, which is about the latency of a fast disk. */
    HISTOGRAM_FIRST_US = 100,
    HISTOGRAM_BUCKETS = 18, /* The number of buckets. The last holds everything above 6.6 s. */
};

struct histogram {
    uint64_t counts[HISTOGRAM_BUCKETS];
    uint64_t sum_us;
};

/* Record `count` samples of `us` microseconds. */
void histogram_add(struct histogram *histogram, uint64_t us, uint64_t count);
void histogram_merge(struct histogram *histogram, const struct histogram *other);

#endif /* LOG_BASE_HISTOGRAM_H_ */
