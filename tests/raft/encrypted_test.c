/* tests/raft/encrypted_test.c -- which stacks of block devices count as encrypted.
 *
 * Method: build a fake sysfs tree that puts the test directory's device at the top of the stack. */
#include "raft/program/device.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/lib/dir.h"

static struct dir dir;

static void set_up(void)
{
    dir_set_up(&dir);
}

static void tear_down(void)
{
    dir_tear_down(&dir);
}

TestSuite(device, .init = set_up, .fini = tear_down, .timeout = 30);

/* Create fake devices with the shell commands in `stack`, and return the result of
 * device_encrypted() for a directory on the device `top`. */
static const char *verdict(const char *stack, const char *top)
{
    char command[1024], devices[128], folder[128];
    snprintf(command, sizeof(command),
             "set -e; cd %s; rm -rf sys; mkdir sys; cd sys\n"
             "on() { d=$1; shift; mkdir -p $d/slaves; for s; do ln -s $PWD/$s $d/slaves; done; }\n"
             "dm() { u=$1; shift; on \"$@\"; mkdir $1/dm; echo $u >$1/dm/uuid; }\n"
             "part() { mkdir $1; echo 1 >$1/partition; }\n"
             "on sda; on sdb; part sda/sda1; %s; ln -s %s $(stat -c %%Hd:%%Ld .)",
             dir.path, stack, top);
    cr_assert_eq(system(command), 0);
    snprintf(devices, sizeof(devices), "%s/sys", dir.path);
    snprintf(folder, sizeof(folder), "%s/not/made/yet", dir.path);
    return device_encrypted(devices, folder);
}

Test(device, dm_crypt_is_found_at_any_depth)
{
    cr_expect_str_eq(verdict("dm CRYPT-LUKS2-9f-data c sda/sda1", "c"), "yes");
    cr_expect_str_eq(verdict("dm CRYPT-LUKS1-9f-data c sda; dm LVM-x lv c", "lv"), "yes");
    cr_expect_str_eq(verdict("on md sda sdb; dm CRYPT-PLAIN-data c md", "c"), "yes");
    cr_expect_str_eq(
        verdict("dm CRYPT-LUKS2-a a sda; dm CRYPT-LUKS2-b b sdb; on md a b; part md/p1", "md/p1"),
        "yes");
}

Test(device, one_unencrypted_disk_means_not_encrypted)
{
    cr_expect_str_eq(verdict(":", "sda/sda1"), "no");
    cr_expect_str_eq(verdict("dm CRYPT-LUKS2-a a sda; dm LVM-x lv a sdb", "lv"), "no");
    cr_expect_str_eq(verdict("dm CRYPT-INTEGRITY-data i sda", "i"), "no");
}

Test(device, missing_sysfs_information_means_unknown)
{
    cr_expect_str_eq(verdict(":", "none"), "unknown");
    cr_expect_str_eq(verdict("on loop0; mkdir loop0/loop", "loop0"), "unknown");
    cr_expect_str_eq(verdict("on a b; on b a", "a"), "unknown");
}
