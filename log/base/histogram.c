/* log/base/histogram.c -- see histogram.h. */
#include "log/base/histogram.h"

void histogram_add(struct histogram *histogram, uint64_t us, uint64_t count)
{
    size_t class = 0;
    while (class < HISTOGRAM_BUCKETS - 1 && us > (uint64_t)HISTOGRAM_FIRST_US << class)
        class ++;
    histogram->counts[class] += count;
    histogram->sum_us += us * count;
}

void histogram_merge(struct histogram *histogram, const struct histogram *other)
{
    for (size_t i = 0; i < HISTOGRAM_BUCKETS; i++)
        histogram->counts[i] += other->counts[i];
    histogram->sum_us += other->sum_us;
}
