/* tests/raft/data_key_file_test.c -- what a program does when it reads its key file. */
#include "raft/program/data_key_file.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/lib/dir.h"

#define KEY "0123456789abcdef0123456789abcdef\n"

static struct dir dir;
static struct data_keys keys;
static char why[1024];
static ino_t synced[8];
static unsigned synced_count;

static void set_up(void)
{
    dir_set_up(&dir);
    cr_assert_eq(chdir(dir.path), 0);
    cr_assert_eq(mkdir("keys", 0700), 0);
    FILE *file = fopen("keys/data.key", "we");
    cr_assert_geq(fputs(KEY, file), 0);
    cr_assert_eq(fclose(file), 0);
}
static void tear_down(void)
{
    dir_tear_down(&dir);
}
TestSuite(data_key_file, .init = set_up, .fini = tear_down, .timeout = 60);

/* Replaces the C library's function, to record what is synced. */
int fsync(int fd)
{
    struct stat file;
    if (fstat(fd, &file) == 0 && synced_count < ARRAY_COUNT(synced))
        synced[synced_count++] = file.st_ino;
    return 0;
}

static bool was_synced(const char *path)
{
    struct stat file;
    cr_assert_eq(stat(path, &file), 0);
    for (unsigned i = 0; i < synced_count; i++)
        if (synced[i] == file.st_ino) return true;
    return false;
}

Test(data_key_file, a_key_is_durable_before_anything_is_encrypted_with_it)
{
    cr_assert_eq(symlink("keys/data.key", "link"), 0);
    cr_assert_eq(data_key_file_read("link", &keys, why, sizeof(why)), 0, "%s", why);
    cr_expect(was_synced("keys/data.key"));
    cr_expect(was_synced("keys"));
}

Test(data_key_file, a_key_can_come_from_a_pipe)
{
    char path[32];
    int ends[2];
    cr_assert_eq(pipe(ends), 0);
    cr_assert_eq(write(ends[1], KEY, strlen(KEY)), (ssize_t)strlen(KEY));
    close(ends[1]);
    snprintf(path, sizeof(path), "/dev/fd/%d", ends[0]);
    cr_expect_eq(data_key_file_read(path, &keys, why, sizeof(why)), 0, "%s", why);
    close(ends[0]);
}

Test(data_key_file, core_dumps_are_off_once_a_key_is_loaded)
{
    struct rlimit limit;
    cr_assert_eq(getrlimit(RLIMIT_CORE, &limit), 0);
    if (limit.rlim_max == 0) cr_skip_test("core dumps cannot be turned on here");
    limit.rlim_cur = limit.rlim_max;
    cr_assert_eq(setrlimit(RLIMIT_CORE, &limit), 0);
    cr_assert_eq(data_key_file_read(NULL, &keys, why, sizeof(why)), 0);
    cr_assert_eq(getrlimit(RLIMIT_CORE, &limit), 0);
    cr_expect_neq(limit.rlim_cur, 0);
    cr_assert_eq(data_key_file_read("keys/data.key", &keys, why, sizeof(why)), 0);
    cr_assert_eq(getrlimit(RLIMIT_CORE, &limit), 0);
    cr_expect_eq(limit.rlim_cur, 0);
}
