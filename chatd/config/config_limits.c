/* chatd/config/config_limits.c -- see config_limits.h. */
#include "chatd/config/config_limits.h"

#include "chatd/config/config.h"

enum {
    MEMORY_BYTES_MIN = 128 << 20, /* One password hash takes half of it. */
    WORK_MS_MAX = 64000,
    BLOCKS_LIMIT_MAX = 3000, /* The whole list must fit into one read of 256 KiB. */
    COUNT_MAX = 1000000000,
};

static struct front_limits *limits_of(void *arg)
{
    return &((struct front_config *)arg)->limits;
}

static int set_count(const char *value, uint64_t *count, const char **why)
{
    int rv = option_number(value, 0, COUNT_MAX, count, why);
    *why = "a number up to 1000000000, or 0 for no limit";
    return rv;
}

int limits_set_memory(void *arg, const char *value, const char **why)
{
    int rv = option_number(value, MEMORY_BYTES_MIN, (uint64_t)1 << 40,
                           &limits_of(arg)->memory_bytes, why);
    *why = "memory is a number of bytes, at least 134217728";
    return rv;
}

int limits_set_work(void *arg, const char *value, const char **why)
{
    int rv = option_number(value, 0, WORK_MS_MAX, &limits_of(arg)->work_ms, why);
    *why = "1 to 64000 milliseconds per second, or 0 for no limit";
    return rv;
}

int limits_set_blocks(void *arg, const char *value, const char **why)
{
    int rv = option_number(value, 1, BLOCKS_LIMIT_MAX, &limits_of(arg)->blocks, why);
    *why = "1 to 3000 users";
    return rv;
}

int limits_set_bytes(void *arg, const char *value, const char **why)
{
    int rv = option_number(value, 0, (uint64_t)1 << 50, &limits_of(arg)->daily_bytes, why);
    *why = "a number of bytes, or 0 for no limit";
    return rv;
}

int limits_set_connections(void *arg, const char *value, const char **why)
{
    return set_count(value, &limits_of(arg)->connections, why);
}

int limits_set_members(void *arg, const char *value, const char **why)
{
    return set_count(value, &limits_of(arg)->members, why);
}

int limits_set_bots(void *arg, const char *value, const char **why)
{
    return set_count(value, &limits_of(arg)->bots, why);
}

int limits_set_groups(void *arg, const char *value, const char **why)
{
    return set_count(value, &limits_of(arg)->daily_groups, why);
}

int limits_set_adds(void *arg, const char *value, const char **why)
{
    return set_count(value, &limits_of(arg)->daily_adds, why);
}

int limits_set_webhooks(void *arg, const char *value, const char **why)
{
    return set_count(value, &limits_of(arg)->daily_webhooks, why);
}
