/* jepsen/sim/storage/bucket.c -- see bucket.h. */
#include "jepsen/sim/storage/bucket.h"

#include <stdio.h>
#include <stdlib.h>

enum { CHANCE_BUCKET = 0xb3, LATENCY_MIN_US = 1000, LATENCY_SPREAD_US = 4000 };

static bool happens(struct sim_bucket *bucket, unsigned percent)
{
    return percent > 0 && splitmix_below(&bucket->chance, 100) < percent;
}

static void alter(struct sim_bucket *bucket, struct buf *bytes, size_t from)
{
    size_t at = from + splitmix_below(&bucket->chance, bytes->len - from);
    if (splitmix_below(&bucket->chance, 4) == 0)
        bytes->len = at;
    else
        bytes->data[at] ^= (uint8_t)(1u << splitmix_below(&bucket->chance, 8));
}

static bool is_down(const struct sim_bucket *bucket)
{
    return bucket->faults.refuses || bucket->faults.hangs;
}

/* Make the caller wait for the simulated response. Returns `result`, or an error if the request is
 * refused, times out or loses its response. */
static int answer(struct sim_bucket *bucket, const struct cold_request *request, int result)
{
    const struct sim_bucket_faults *faults = &bucket->faults;
    uint64_t timeout_us = request->timeout_ms * 1000;
    uint64_t us =
        LATENCY_MIN_US + splitmix_below(&bucket->chance, LATENCY_SPREAD_US + faults->delay_us);
    bool lost = !is_down(bucket) && happens(bucket, faults->lost_percent);
    if (faults->refuses) result = ERR_CONNECT;
    if (lost) result = ERR_CLOSED;
    if (faults->hangs && faults->hang_max_us != 0 && faults->hang_max_us < timeout_us)
        timeout_us = faults->hang_max_us;
    if (faults->hangs || us > timeout_us) {
        us = timeout_us;
        result = ERR_TIMEOUT;
    }
    if (result != 0 && request->why != NULL)
        snprintf(request->why, COLD_WHY_BYTES, "%s", err_text(result));
    bucket->counts.lost += lost;
    bucket->counts.failed += result != 0;
    if (bucket->world != NULL) world_worker_waits(bucket->world, us, request->canceled);
    return result;
}

static int bucket_put(struct cold_bucket *base, const struct cold_request *request,
                      struct slice bytes)
{
    struct sim_bucket *bucket = CONTAINER_OF(base, struct sim_bucket, bucket);
    bucket->counts.puts++;
    if (is_down(bucket)) return answer(bucket, request, 0);
    bucket->versions =
        mem_resize(bucket->versions, (bucket->versions_count + 1) * sizeof(struct sim_object));
    struct sim_object *object = &bucket->versions[bucket->versions_count++];
    *object = (struct sim_object){.name = request->object};
    buf_put(&object->bytes, bytes.data, bytes.len);
    bucket->counts.put_bytes += bytes.len;
    if (bytes.len > 0 && happens(bucket, bucket->faults.altered_put_percent)) {
        alter(bucket, &object->bytes, 0);
        bucket->counts.altered_puts++;
    }
    return answer(bucket, request, 0);
}

static int bucket_get(struct cold_bucket *base, const struct cold_request *request, uint64_t offset,
                      size_t bytes, struct buf *out)
{
    struct sim_bucket *bucket = CONTAINER_OF(base, struct sim_bucket, bucket);
    const struct sim_object *object = sim_bucket_find(bucket, &request->object);
    bucket->counts.gets++;
    if (object == NULL) return answer(bucket, request, ERR_NOT_FOUND);
    int err = answer(bucket, request, 0);
    if (err != 0 || offset >= object->bytes.len || bytes == 0) return err;
    if (bytes > object->bytes.len - offset) bytes = object->bytes.len - offset;
    buf_put(out, object->bytes.data + offset, bytes);
    bucket->counts.get_bytes += bytes;
    if (happens(bucket, bucket->faults.altered_get_percent)) {
        alter(bucket, out, out->len - bytes);
        bucket->counts.altered_gets++;
    }
    return 0;
}

struct sim_object *sim_bucket_find(struct sim_bucket *bucket, const struct cold_name *name)
{
    for (size_t i = bucket->versions_count; i-- > 0;) {
        struct sim_object *object = &bucket->versions[i];
        if (memcmp(&object->name, name, sizeof(*name)) == 0) return object->deleted ? NULL : object;
    }
    return NULL;
}

void sim_bucket_init(struct sim_bucket *bucket, struct world *world, uint64_t seed)
{
    *bucket = (struct sim_bucket){.bucket = {.put = bucket_put, .get = bucket_get},
                                  .world = world,
                                  .chance = splitmix_stream(seed, CHANCE_BUCKET, 0)};
}

void sim_bucket_close(struct sim_bucket *bucket)
{
    for (size_t i = 0; i < bucket->versions_count; i++)
        buf_free(&bucket->versions[i].bytes);
    free(bucket->versions);
}
