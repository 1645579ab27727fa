/* admin/bench/measure.c -- see measure.h. */
#include "admin/bench/measure.h"

#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "admin/dev/process.h"
#include "raft/program/small_file.h"

enum { SUB_BITS = 6, SUB = 1 << SUB_BITS, SYNCS = 200, SYNC_BYTES = 4096, PROC_BYTES = 1024 };

/* Values below 64 have a bucket each; above, 64 buckets per power of two. */
static size_t bucket_of(uint64_t us)
{
    if (us < SUB) return (size_t)us;
    unsigned power = 63 - (unsigned)__builtin_clzll(us) - SUB_BITS + 1;
    size_t bucket = (size_t)power * SUB + (size_t)((us >> (power - 1)) - SUB);
    return bucket < LATENCY_BUCKETS ? bucket : LATENCY_BUCKETS - 1;
}

static uint64_t bucket_top(size_t bucket)
{
    if (bucket < SUB) return bucket;
    unsigned power = (unsigned)(bucket / SUB);
    return (((uint64_t)(bucket % SUB) + SUB + 1) << (power - 1)) - 1;
}

void latency_add(struct latency *latency, uint64_t us)
{
    latency->counts[bucket_of(us)]++;
    latency->count++;
    if (us > latency->max_us) latency->max_us = us;
}

void latency_merge(struct latency *into, const struct latency *other)
{
    for (size_t i = 0; i < LATENCY_BUCKETS; i++)
        into->counts[i] += other->counts[i];
    into->count += other->count;
    if (other->max_us > into->max_us) into->max_us = other->max_us;
}

uint64_t latency_at(const struct latency *latency, double part)
{
    uint64_t seen = 0, want = (uint64_t)((double)latency->count * part);
    for (size_t i = 0; i < LATENCY_BUCKETS; i++) {
        seen += latency->counts[i];
        if (seen > want) return bucket_top(i) < latency->max_us ? bucket_top(i) : latency->max_us;
    }
    return latency->max_us;
}

/* Read /proc/PID/NAME as a string, which is empty on failure. */
static const char *proc_read(long pid, const char *name, char text[PROC_BYTES])
{
    char path[64];
    struct slice content;
    snprintf(path, sizeof(path), "/proc/%ld/%s", pid, name);
    text[small_file_read(path, text, PROC_BYTES - 1, &content) ? content.len : 0] = '\0';
    return text;
}

static struct usage process_usage(long pid)
{
    char text[PROC_BYTES];
    struct usage usage = {0};
    struct timespec used;
    clockid_t clock;
    double minor, major;
    if (clock_getcpuclockid((pid_t)pid, &clock) == 0 && clock_gettime(clock, &used) == 0)
        usage.cpu_s = (double)used.tv_sec + (double)used.tv_nsec / 1e9;
    /* The program's name, in parentheses, may contain spaces. */
    const char *at = strrchr(proc_read(pid, "stat", text), ')');
    if (at != NULL && sscanf(at, ") %*c %*d %*d %*d %*d %*d %*u %lf %*u %lf", &minor, &major) == 2)
        usage.page_faults = minor + major;
    at = strstr(proc_read(pid, "io", text), "\nwrite_bytes: ");
    if (at != NULL) usage.disk_bytes = strtod(strchr(at, ' '), NULL);
    return usage;
}

void cpu_add(struct cpu *cpu, const char *name, long pid)
{
    struct cpu_process *process = &cpu->all[cpu->count++];
    snprintf(process->name, sizeof(process->name), "%s", name);
    process->pid = pid;
    process->begin = process_usage(pid);
}

static void cpu_add_files(struct cpu *cpu, const char *dir, const char *name, uint64_t count)
{
    for (uint64_t i = 1; i <= count; i++) {
        char label[16];
        long pid = process_pid(dir, name, i);
        snprintf(label, sizeof(label), "%s-%u", name, (unsigned)i);
        if (pid != 0) cpu_add(cpu, label, pid);
    }
}

void cpu_begin(const char *dir, struct cpu *cpu)
{
    struct cli_cluster cluster;
    *cpu = (struct cpu){0};
    cpu_add(cpu, "bench", (long)getpid());
    if (dir[0] == '\0' || cli_cluster_read(dir, &cluster) != 0) return;
    cpu_add_files(cpu, dir, "logd", cluster.nodes_count);
    cpu_add_files(cpu, dir, "chatd", cluster.fronts_count);
}

void cpu_end(struct cpu *cpu)
{
    for (struct cpu_process *one = cpu->all; one < cpu->all + cpu->count; one++) {
        struct usage now = process_usage(one->pid);
        if (now.cpu_s == 0) continue; /* The process has exited. */
        one->used =
            (struct usage){now.cpu_s - one->begin.cpu_s, now.page_faults - one->begin.page_faults,
                           now.disk_bytes - one->begin.disk_bytes};
    }
}

struct usage cpu_of_nodes(const struct cpu *cpu)
{
    struct usage sum = {0};
    for (const struct cpu_process *one = cpu->all + 1; one < cpu->all + cpu->count; one++) {
        if (strstr(one->name, "chatd") != NULL) continue;
        sum.cpu_s += one->used.cpu_s;
        sum.page_faults += one->used.page_faults;
        sum.disk_bytes += one->used.disk_bytes;
    }
    return sum;
}

/* Each word is a hash of its position, so the CPU can compute several at once. */
void payload_fill(uint64_t seed, uint64_t number, uint8_t *out, size_t bytes)
{
    const uint64_t step = 0x9e3779b97f4a7c15u;
    uint64_t position = seed + number * PAYLOAD_BYTES_MAX * step;
    for (size_t at = 0; at < bytes; at += sizeof(uint64_t), position += step) {
        uint64_t word = (position ^ position >> 32) * 0xd6e8feb86659fd93u;
        if (bytes - at >= sizeof(word))
            memcpy(out + at, &word, sizeof(word));
        else
            memcpy(out + at, &word, bytes - at);
    }
}

/* The second number in statm counts the resident pages. */
static uint64_t resident_sum(const char *dir, const char *name, uint64_t count)
{
    uint64_t pages = 0;
    for (uint64_t i = 1; i <= count; i++) {
        char text[PROC_BYTES];
        const char *statm = proc_read(process_pid(dir, name, i), "statm", text);
        pages += strtoull(statm + strcspn(statm, " "), NULL, 10);
    }
    return pages * (uint64_t)sysconf(_SC_PAGESIZE);
}

struct resident resident_read(const char *dir)
{
    struct cli_cluster cluster;
    if (dir[0] == '\0' || cli_cluster_read(dir, &cluster) != 0) return (struct resident){0};
    return (struct resident){.logd_bytes = resident_sum(dir, "logd", cluster.nodes_count),
                             .chatd_bytes = resident_sum(dir, "chatd", cluster.fronts_count)};
}

static int order(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return x < y ? -1 : x > y;
}

uint64_t median(uint64_t values[], size_t count)
{
    qsort(values, count, sizeof(values[0]), order);
    return values[count / 2];
}

uint64_t disk_sync_us(struct env *env, const char *dir)
{
    char path[CLI_PATH_BYTES + 32], block[SYNC_BYTES] = "parley";
    uint64_t times[SYNCS];
    struct env_file *file;
    snprintf(path, sizeof(path), "%s/bench-sync.tmp", dir[0] == '\0' ? "." : dir);
    if (env_file_open(env, path, ENV_READ | ENV_WRITE | ENV_CREATE, &file) != 0) return 0;
    int err = 0;
    for (int i = 0; i < SYNCS && err == 0; i++) /* Allocated and written once, as the WAL's are. */
        err = env_file_write(env, file, block, sizeof(block), (uint64_t)i * SYNC_BYTES);
    if (err == 0) err = env_file_sync(env, file);
    for (int i = 0; i < SYNCS && err == 0; i++) {
        uint64_t begin = uv_hrtime();
        err = env_file_write(env, file, block, sizeof(block), (uint64_t)i * SYNC_BYTES);
        if (err == 0) err = env_file_sync(env, file);
        times[i] = (uv_hrtime() - begin) / 1000;
    }
    env_file_close(env, file);
    if (env_unlink(env, path) != 0 || err != 0) return 0;
    return median(times, SYNCS);
}

/* Print the line, and return the same as JSON. */
static json_t *print_latency(const struct latency_named *named)
{
    const struct latency *latency = named->latency;
    uint64_t p50 = latency_at(latency, 0.5), p99 = latency_at(latency, 0.99),
             p999 = latency_at(latency, 0.999);
    output_text("%-9s p50 %" PRIu64 " us, p99 %" PRIu64 " us, p99.9 %" PRIu64 " us, max %" PRIu64
                " us\n",
                named->name, p50, p99, p999, latency->max_us);
    return json_pack("{s:I, s:I, s:I, s:I}", "p50_us", (json_int_t)p50, "p99_us", (json_int_t)p99,
                     "p999_us", (json_int_t)p999, "max_us", (json_int_t)latency->max_us);
}

static json_t *print_cpu(const struct cpu *cpu, uint64_t done)
{
    json_t *json = json_object();
    double all_s = 0;
    output_text("cpu      ");
    for (const struct cpu_process *one = cpu->all; one < cpu->all + cpu->count; one++) {
        output_text(" %s %.2f s", one->name, one->used.cpu_s);
        json_object_set_new(json, one->name, json_of_real(one->used.cpu_s, 2));
        all_s += one->used.cpu_s;
    }
    output_text("; %.1f us each\n", done == 0 ? 0 : all_s * 1e6 / (double)done);
    return json;
}

static json_t *print_memory(const char *name, uint64_t idle, uint64_t loaded, uint64_t users)
{
    uint64_t added = loaded > idle ? (loaded - idle) / users : 0;
    output_text("memory    %s %" PRIu64 " MiB (%" PRIu64
                " MiB before): %.2f KiB per user, "
                "of which %.2f KiB added\n",
                name, loaded >> 20, idle >> 20, (double)loaded / 1024 / (double)users,
                (double)added / 1024);
    return json_pack("{s:I, s:I, s:I}", "bytes", (json_int_t)loaded, "before_bytes",
                     (json_int_t)idle, "per_user_bytes", (json_int_t)added);
}

/* Print nothing if the servers' processes are unknown. */
static void print_per_record(json_t *json, struct usage usage, uint64_t records)
{
    if (usage.cpu_s == 0 || records == 0) return;
    double cpu_us = usage.cpu_s * 1e6 / (double)records;
    double faults = usage.page_faults / (double)records, bytes = usage.disk_bytes / (double)records;
    output_text(
        "          per record, on all nodes: %.2f us of CPU, %.3f page faults, %.0f bytes "
        "written\n",
        cpu_us, faults, bytes);
    json_object_set_new(
        json, "per_record",
        json_pack("{s:o, s:o, s:o}", "cpu_us", json_of_real(cpu_us, 3), "page_faults",
                  json_of_real(faults, 4), "disk_bytes", json_of_real(bytes, 0)));
}

static void print_log_costs(json_t *json, const struct result *result, const struct cpu *cpu)
{
    const struct log_costs *log = result->log;
    if (log->write.cpu_s > 0) {
        double bytes_per_s = cpu_of_nodes(cpu).disk_bytes / log->write_s;
        output_text("writes    %.1f MB/s to all disks; merges %s %.1f s after the load\n",
                    bytes_per_s / 1e6, log->still_merging ? "were still running" : "ended",
                    log->merges_s);
        json_object_update_new(
            json, json_pack("{s:o, s:o, s:b}", "disk_bytes_per_s", json_of_real(bytes_per_s, 0),
                            "merges_s", json_of_real(log->merges_s, 1), "still_merging",
                            log->still_merging));
        print_per_record(json, log->write, result->done);
    }
    if (result->verified > 0) {
        double rate = (double)result->verified / log->read_s;
        json_t *read = json_pack("{s:o}", "rate_per_s", json_of_real(rate, 0));
        output_text("catch-up  %.0f records/s\n", rate);
        print_per_record(read, log->read, result->verified);
        json_object_set_new(json, "catch_up", read);
    }
}

void result_print(const struct result *r, const struct cpu *cpu)
{
    char key[32];
    output_text("%s\nrate      %.0f/s (%" PRIu64 " done, %" PRIu64 " error%s, %" PRIu64
                " verified)\n",
                r->what, r->rate_per_s, r->done, PLURAL(r->errors), r->verified);
    json_t *json =
        json_pack("{s:s, s:o}", "what", r->what, "rate_per_s", json_of_real(r->rate_per_s, 0));
    json_object_update_new(json, print_latency(&r->latencies[0]));
    json_object_update_new(
        json, json_pack("{s:I, s:I, s:I, s:I}", "done", (json_int_t)r->done, "errors",
                        (json_int_t)r->errors, "verified", (json_int_t)r->verified, "fdatasync_us",
                        (json_int_t)r->sync_us));
    for (const struct latency_named *other = r->latencies + 1; other->name != NULL; other++)
        json_object_set_new(json, other->name, print_latency(other));
    if (r->beside_name != NULL) {
        output_text("%-9s %.0f/s\n", r->beside_name, r->beside_per_s);
        snprintf(key, sizeof(key), "%s_per_s", r->beside_name);
        json_object_set_new(json, key, json_of_real(r->beside_per_s, 0));
    }
    json_object_set_new(json, "cpu_s", print_cpu(cpu, r->done));
    if (r->log != NULL) print_log_costs(json, r, cpu);
    if (r->loaded.chatd_bytes > 0) {
        json_t *chatd = print_memory("chatd", r->idle.chatd_bytes, r->loaded.chatd_bytes, r->users);
        json_t *logd = print_memory("logd", r->idle.logd_bytes, r->loaded.logd_bytes, r->users);
        json_object_set_new(json, "memory", json_pack("{s:o, s:o}", "chatd", chatd, "logd", logd));
    }
    if (r->sync_us > 0)
        output_text("disk      4 KiB write + fdatasync %" PRIu64 " us (median)\n", r->sync_us);
    output_json(json);
}
