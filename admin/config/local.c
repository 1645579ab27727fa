/* admin/config/local.c -- see local.h. */
#include "admin/config/local.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "admin/cli/installed.h"
#include "chatd/db/cluster.h"
#include "log/base/bytes.h"
#include "raft/program/settings.h"
#include "raft/program/small_file.h"

enum { GROUPS_MAX = 256, PROC_BYTES_MAX = 64 * 1024, CHECK_POLL_MS = 10, CHECK_MS = 30000 };

const char *local_path(const struct local *local, const char *name)
{
    return task_format(local->task, "%s/%s", local->dir, name).data;
}

/* ---- the daemons' user ---- */

static void find_user(struct local *local, const char *path)
{
    struct stat file;
    if (local->uid != 0 || stat(path, &file) != 0) return;
    const struct passwd *user = file.st_uid != 0 ? getpwuid(file.st_uid) : getpwnam("parley");
    if (file.st_uid == 0 && (user == NULL || file.st_gid != user->pw_gid)) return;
    local->uid = user != NULL ? user->pw_uid : file.st_uid;
    local->gid = user != NULL ? user->pw_gid : file.st_gid;
}

static size_t list_groups(const struct local *local, gid_t out[GROUPS_MAX])
{
    const struct passwd *user = getpwuid(local->uid);
    int count = GROUPS_MAX;
    return user != NULL && getgrouplist(user->pw_name, local->gid, out, &count) > 0 ? (size_t)count
                                                                                    : 0;
}

static void enter_user(const struct local *local)
{
    gid_t groups[GROUPS_MAX];
    if (local->uid == getuid()) return;
    CHECK(setgroups(list_groups(local, groups), groups) == 0);
    CHECK(setegid(local->gid) == 0);
    CHECK(seteuid(local->uid) == 0);
}

static void leave_user(const struct local *local)
{
    if (local->uid == getuid()) return;
    CHECK(seteuid(getuid()) == 0);
    CHECK(setegid(getgid()) == 0);
    CHECK(setgroups(0, NULL) == 0);
}

/* Going by the file's size also excludes /proc, where this process could read its own secrets. */
bool local_read(const struct local *local, const char *path, size_t bytes_max, struct slice *out)
{
    struct stat file;
    enter_user(local);
    int fd = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC), cause = errno;
    leave_user(local);
    errno = cause;
    if (fd < 0) return false;
    size_t size = fstat(fd, &file) == 0 && S_ISREG(file.st_mode) ? (size_t)file.st_size : 0;
    if (size > bytes_max) size = bytes_max;
    char *memory = task_alloc(local->task, size + 1);
    bool whole = read(fd, memory, size) == (ssize_t)size;
    close(fd);
    *out = (struct slice){memory, size};
    return whole;
}

/* ---- processes ---- */

/* The result ends with a NUL, and is empty if the process is gone. */
static char *read_proc(struct task *task, const char *pid, const char *name, size_t *len)
{
    char *memory = task_alloc(task, PROC_BYTES_MAX + 1);
    const char *path = task_format(task, "/proc/%s/%s", pid, name).data;
    struct slice text;
    *len = small_file_read(path, memory, PROC_BYTES_MAX, &text) ? text.len : 0;
    return memory;
}

static int read_words(struct task *task, const char *pid, const char *name,
                      char *out[LOCAL_WORDS_MAX])
{
    size_t len;
    char *text = read_proc(task, pid, name, &len);
    bool all = strcmp(name, "cmdline") == 0;
    int count = 0;
    for (char *at = text; at < text + len && count < LOCAL_WORDS_MAX - 1; at += strlen(at) + 1)
        if (all || starts_with(at, "LOGD_") || starts_with(at, "CHATD_") || starts_with(at, "AWS_"))
            out[count++] = at;
    out[count] = NULL;
    return count;
}

/* The boot, the pid and the start time in ticks, none of which depends on the wall clock. */
static const char *run_id(struct task *task, const char *pid)
{
    enum { START_FIELD = 20 }; /* Counted from the end of the program's name; see proc(5). */
    size_t len;
    const char *field = strrchr(read_proc(task, pid, "stat", &len), ')');
    for (int i = 0; i < START_FIELD && field != NULL; i++)
        field = strchr(field + 1, ' ');
    return task_format(task, "%.36s %s %llu", read_proc(task, "sys", "kernel/random/boot_id", &len),
                       pid, field == NULL ? 0 : strtoull(field, NULL, 10))
        .data;
}

static bool is_same_file(const char *a, const char *b)
{
    struct stat x, y;
    return stat(a, &x) == 0 && stat(b, &y) == 0 && x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}

static void match_process(struct local *local, const char *pid)
{
    char *argv[LOCAL_WORDS_MAX];
    int argc = read_words(local->task, pid, "cmdline", argv);
    const char *path = options_peek(argc, argv, "config");
    if (path == NULL || strcmp(argv[argc - 1], "--check") == 0) return;
    /* A daemon in a container has another file at the same path. */
    const char *root =
        task_format(local->task, "/proc/%s/%s/", pid, path[0] == '/' ? "root" : "cwd").data;
    if (access(root, F_OK) == 0) path = task_format(local->task, "%s%s", root, path).data;
    for (size_t i = 0; i < local->daemons_count; i++) {
        struct local_daemon *daemon = &local->daemons[i];
        if (daemon->run != NULL || !is_same_file(path, daemon->path)) continue;
        daemon->run = run_id(local->task, pid);
        memcpy(daemon->argv, argv, (size_t)argc * sizeof(*argv));
        read_words(local->task, pid, "environ", daemon->variables);
        shared_add_arguments(daemon->program, argc, argv, daemon->variables, daemon->arguments);
    }
}

static void find_processes(struct local *local)
{
    DIR *list = opendir("/proc");
    if (list == NULL) return;
    for (const struct dirent *entry; (entry = readdir(list)) != NULL;) {
        char path[PATH_MAX], memory[16];
        struct stat owner;
        struct slice name;
        snprintf(path, sizeof(path), "/proc/%s/comm", entry->d_name);
        if (is_digit(entry->d_name[0]) && fstatat(dirfd(list), entry->d_name, &owner, 0) == 0 &&
            owner.st_uid == local->uid && small_file_read(path, memory, sizeof(memory), &name) &&
            (slice_is(name, "logd\n") || slice_is(name, "chatd\n")))
            match_process(local, entry->d_name);
    }
    closedir(list);
}

/* ---- files ---- */

static void add_daemon(struct local *local, const char *file)
{
    struct task *task = local->task;
    struct local_daemon *daemon = &local->daemons[local->daemons_count++];
    struct buf *text = task_buf(task);
    char why[OPTIONS_WHY_BYTES];
    daemon->program = starts_with(file, "logd") ? "logd" : "chatd";
    daemon->name = task_format(task, "%.*s", (int)strcspn(file, "."), file).data;
    daemon->path = local_path(local, file);
    daemon->settings = db_json(task, json_object());
    daemon->arguments = db_json(task, json_object());
    enter_user(local);
    int rv = settings_text(daemon->path, text, why);
    leave_user(local);
    daemon->text = slice_str(rv == 0 ? (const char *)text->data : "");
    if (rv == 0)
        rv = shared_parse(daemon->path, daemon->text, daemon->program, daemon->settings, why);
    if (rv != 0) local->error = task_format(task, "%s", why).data;
}

void local_open(struct local *local, struct task *task, const char *dir)
{
    glob_t files = {0};
    *local = (struct local){.task = task, .dir = dir, .uid = getuid(), .gid = getgid()};
    (void)glob(
        local_path(local, "{chatd,logd,logd-[0-9],logd-[0-9][0-9],logd-[0-9][0-9][0-9]}.ini"),
        GLOB_BRACE, NULL, &files);
    size_t count = files.gl_pathc < LOCAL_DAEMONS_MAX ? files.gl_pathc : LOCAL_DAEMONS_MAX;
    local->daemons = task_alloc(task, (count + 1) * sizeof(*local->daemons));
    find_user(local, dir);
    for (size_t i = 0; i < count; i++)
        find_user(local, files.gl_pathv[i]);
    for (size_t i = 0; i < count; i++)
        add_daemon(local, strrchr(files.gl_pathv[i], '/') + 1);
    globfree(&files);
    find_processes(local);
}

/* ---- checks ---- */

/* The child gets a session of its own, so that the daemons' user cannot reach root's terminal. */
static pid_t start_check(const struct local *local, char *const argv[], char *const variables[],
                         int output)
{
    gid_t groups[GROUPS_MAX];
    size_t groups_count = list_groups(local, groups);
    pid_t pid = fork();
    if (pid != 0) return pid;
    bool ready =
        setsid() >= 0 && chdir("/") == 0 && prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) == 0;
    for (int fd = 0; fd <= STDERR_FILENO; fd++)
        ready = ready && dup2(output, fd) == fd;
    closefrom(STDERR_FILENO + 1);
    if (ready && local->uid != getuid())
        ready = setgroups(groups_count, groups) == 0 && setgid(local->gid) == 0 &&
                setuid(local->uid) == 0;
    if (ready) execve(argv[0], argv, variables);
    _exit(EXIT_FAILED);
}

static bool await_check(struct task *task, pid_t pid)
{
    int status = -1;
    for (unsigned ms = 0; waitpid(pid, &status, WNOHANG) == 0; ms += CHECK_POLL_MS)
        if (task_sleep(task, CHECK_POLL_MS) != 0 || ms >= CHECK_MS) kill(pid, SIGKILL);
    return status == 0;
}

/* Warnings may come before the error. */
static const char *last_line(struct task *task, int fd)
{
    enum { TAIL_BYTES = 2 * OPTIONS_WHY_BYTES };
    char *text = task_alloc(task, TAIL_BYTES + 1);
    off_t end = lseek(fd, 0, SEEK_END);
    ssize_t len = pread(fd, text, TAIL_BYTES, end > TAIL_BYTES ? end - TAIL_BYTES : 0);
    if (len > 0 && text[len - 1] == '\n') text[len - 1] = '\0';
    const char *line_end = strrchr(text, '\n');
    return line_end == NULL ? text : line_end + 1;
}

const char *local_check(const struct local *local, const struct local_daemon *daemon,
                        const char *path)
{
    char bin[CLI_PATH_BYTES], program[PATH_MAX], config[PATH_MAX], check[] = "--check";
    char *argv[LOCAL_WORDS_MAX + 2] = {program, config}; /* The first --config counts. */
    size_t count = 2;
    if (!installed_bin(bin)) return "cannot find the daemons' programs";
    snprintf(program, sizeof(program), "%s/%s", bin, daemon->program);
    snprintf(config, sizeof(config), "--config=%s", path);
    for (size_t i = 1; daemon->argv[i] != NULL; i++)
        argv[count++] = daemon->argv[i];
    argv[count] = check;
    int output = memfd_create("check", MFD_CLOEXEC);
    if (output < 0) return strerror(errno);
    pid_t pid = start_check(local, argv, daemon->variables, output);
    const char *error =
        pid > 0 && await_check(local->task, pid) ? NULL : last_line(local->task, output);
    close(output);
    if (error == NULL || error[0] != '\0') return error;
    return task_format(local->task, "`%s --check` did not start, or did not finish", program).data;
}
