/* admin/backup/tree.c -- see tree.h. */
#include "admin/backup/tree.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <fts.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "admin/cli/output.h"
#include "admin/config/merge.h"
#include "log/base/bytes.h"
#include "raft/program/small_file.h"

#define MAGIC "parltree"

enum { VERSION = 1, NAME_BYTES_MAX = 255, TARGET_BYTES_MAX = 1 << 20 };
enum entry_kind { ENTRY_FILE = 1, ENTRY_FOLDER, ENTRY_LINK };

/* ---- packing ---- */

/* Returns 0 or an errno value. */
static int read_content(const FTSENT *entry, char *memory, struct slice *out)
{
    ssize_t bytes = entry->fts_info == FTS_D ? 0 : -1;
    if (entry->fts_info == FTS_F && small_file_read(entry->fts_path, memory, TREE_BYTES_MAX, out))
        return 0;
    if (entry->fts_info == FTS_SL) bytes = readlink(entry->fts_path, memory, PATH_MAX);
    *out = (struct slice){memory, bytes < 0 ? 0 : (size_t)bytes};
    if (bytes >= 0) return 0;
    return entry->fts_errno != 0 ? entry->fts_errno : errno;
}

static int pack_entry(const FTSENT *entry, const char *name, char *memory, struct buf *out)
{
    struct slice content;
    int cause = read_content(entry, memory, &content);
    if (cause == ENOENT) return 0; /* An editor or the agent has renamed its temporary file. */
    if (cause != 0)
        return cli_fail(EXIT_FAILED, "the settings were not saved: %s: %s", entry->fts_path,
                        strerror(cause));
    const struct passwd *user = getpwuid(entry->fts_statp->st_uid);
    const struct group *group = getgrgid(entry->fts_statp->st_gid);
    buf_u8(out, entry->fts_info == FTS_F   ? ENTRY_FILE
                : entry->fts_info == FTS_D ? ENTRY_FOLDER
                                           : ENTRY_LINK);
    buf_varint(out, entry->fts_statp->st_mode & 0777);
    buf_slice(out, slice_str(name));
    buf_slice(out, slice_str(user != NULL ? user->pw_name : ""));
    buf_slice(out, slice_str(group != NULL ? group->gr_name : ""));
    buf_slice(out, content);
    if (out->len <= TREE_BYTES_MAX) return 0;
    return cli_fail(EXIT_FAILED, "the settings were not saved: with %s, they exceed %d MiB",
                    entry->fts_path, TREE_BYTES_MAX >> 20);
}

static bool matches_any(const char *name, const char *const patterns[])
{
    while (*patterns != NULL && fnmatch(*patterns, name, 0) != 0)
        patterns++;
    return *patterns != NULL;
}

/* Whether `dir` is a data directory, a search index or a backup folder. This looks for data files
 * as well as lock files, because a copy of such a directory may have no lock file. */
static bool holds_data(const char *dir)
{
    static const char *const SIGNS[] = {"LOCK", "lock", "part-[0-9][0-9][0-9]", "*.rows", NULL};
    DIR *list = opendir(dir);
    bool found = false;
    if (list == NULL) return false; /* The directory walk in tree_pack reports the error. */
    for (const struct dirent *entry; !found && (entry = readdir(list)) != NULL;)
        found = matches_any(entry->d_name, SIGNS);
    closedir(list);
    return found;
}

static int skip_data(FTS *walk, FTSENT *entry)
{
    const char *reason = "is a data directory, a search index or a backup folder";
    if (entry->fts_level == 0)
        return cli_fail(EXIT_FAILED,
                        "the settings were not saved: %s %s; name a folder such as /etc/parley",
                        entry->fts_path, reason);
    output_note("parley: the settings leave out %s, which %s\n", entry->fts_path, reason);
    fts_set(walk, entry, FTS_SKIP);
    return 0;
}

/* Return why a link's target cannot be saved, or NULL. */
static const char *target_fault(char *link)
{
    FTS *walk = fts_open((char *[]){link, NULL}, FTS_LOGICAL | FTS_NOCHDIR, NULL);
    const char *fault = NULL;
    off_t bytes = 0;
    CHECK(walk != NULL);
    for (const FTSENT *entry; fault == NULL && (entry = fts_read(walk)) != NULL;) {
        if (entry->fts_info == FTS_DP) continue;
        if (access(entry->fts_path, R_OK) != 0)
            fault = "is missing or unreadable";
        else if (entry->fts_info != FTS_F && entry->fts_info != FTS_D)
            fault = "has a special file or a loop";
        else if ((bytes += entry->fts_statp->st_size + NAME_BYTES_MAX) > TARGET_BYTES_MAX)
            fault = "exceeds 1 MiB";
    }
    fts_close(walk);
    return fault;
}

static bool resolves_inside(const char *path, const char *root)
{
    char real[PATH_MAX];
    return realpath(path, real) != NULL && starts_with(real, root) &&
           (real[strlen(root)] == '/' || real[strlen(root)] == '\0');
}

/* Whether to save a link's target in its place, because the link would dangle on a new machine. */
static bool should_follow(const FTSENT *link, const char *root)
{
    char parent[PATH_MAX];
    snprintf(parent, sizeof(parent), "%.*s", link->fts_pathlen - link->fts_namelen, link->fts_path);
    if (resolves_inside(link->fts_path, root) && resolves_inside(parent, root)) return false;
    const char *fault = target_fault(link->fts_path);
    if (fault != NULL)
        fprintf(stderr,
                "parley: warning: the settings include only the link %s, because its target %s\n",
                link->fts_path, fault);
    return fault == NULL;
}

/* Sort entries by name, so that an unchanged folder always produces an identical archive. */
static int name_order(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

int tree_pack(const char *dir, struct buf *out)
{
    static const char *const RUNTIME_FILES[] = {"*.pid", "*.log", NULL};
    char *root = realpath(dir, NULL);
    struct stat facts;
    if (root == NULL || stat(root, &facts) != 0 || !S_ISDIR(facts.st_mode)) {
        free(root);
        return cli_fail(EXIT_FAILED, "the settings were not saved: %s is not a folder", dir);
    }
    FTS *walk = fts_open((char *[]){root, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, name_order);
    char *memory = mem_alloc(TREE_BYTES_MAX);
    int rv = 0;
    CHECK(walk != NULL);
    buf_str(out, MAGIC);
    buf_u32(out, VERSION);
    for (FTSENT *entry; rv == 0 && (entry = fts_read(walk)) != NULL;) {
        bool skipped = entry->fts_info == FTS_DP || entry->fts_info == FTS_DEFAULT ||
                       (entry->fts_info == FTS_D && entry->fts_level == 0) ||
                       (entry->fts_info == FTS_F && matches_any(entry->fts_name, RUNTIME_FILES));
        if (entry->fts_info == FTS_D && holds_data(entry->fts_path))
            rv = skip_data(walk, entry);
        else if (entry->fts_info == FTS_SL && should_follow(entry, root))
            fts_set(walk, entry, FTS_FOLLOW);
        else if (!skipped)
            rv = pack_entry(entry, entry->fts_path + strlen(root) + 1, memory, out);
    }
    fts_close(walk);
    free(memory);
    free(root);
    return rv;
}

/* ---- unpacking ---- */

struct entry {
    enum entry_kind kind;
    mode_t mode;
    char path[2 * PATH_MAX], user[NAME_BYTES_MAX + 1], group[NAME_BYTES_MAX + 1];
    struct slice content;
};

static void read_text(struct reader *r, char *out, size_t len_max)
{
    struct slice text = read_slice(r, len_max);
    snprintf(out, len_max + 1, "%.*s", (int)text.len, r->failed ? "" : (const char *)text.data);
}

static void read_entry(struct reader *r, const char *dir, struct entry *out)
{
    char name[PATH_MAX] = "/";
    out->kind = read_u8(r);
    out->mode = (mode_t)read_bounded(r, 0777);
    read_text(r, name + 1, sizeof(name) - 2);
    read_text(r, out->user, NAME_BYTES_MAX);
    read_text(r, out->group, NAME_BYTES_MAX);
    out->content = read_slice(r, TREE_BYTES_MAX);
    snprintf(out->path, sizeof(out->path), "%s%s", dir, name);
    if (out->kind < ENTRY_FILE || out->kind > ENTRY_LINK || strstr(name, "/../") != NULL)
        r->failed = true;
}

static bool set_owner(const struct entry *entry, const char *path)
{
    const struct passwd *user = getpwnam(entry->user);
    const struct group *group = getgrnam(entry->group);
    return geteuid() != 0 ||
           lchown(path, user != NULL ? user->pw_uid : 0, group != NULL ? group->gr_gid : 0) == 0;
}

/* Create a file atomically. A partial file would never be repaired, because unpacking again does
 * not overwrite existing files. */
static bool create_file(const struct entry *entry)
{
    char draft[sizeof(entry->path) + 8];
    snprintf(draft, sizeof(draft), "%s.XXXXXX", entry->path);
    int fd = mkostemp(draft, O_CLOEXEC);
    if (fd < 0) return false;
    bool done = write(fd, entry->content.data, entry->content.len) == (ssize_t)entry->content.len &&
                set_owner(entry, draft) && fchmod(fd, entry->mode) == 0 && fsync(fd) == 0 &&
                rename(draft, entry->path) == 0;
    int cause = errno;
    close(fd);
    if (!done) (void)unlink(draft);
    errno = cause;
    return done;
}

static bool create(const struct entry *entry)
{
    if (entry->kind == ENTRY_FILE) return create_file(entry);
    if (entry->kind == ENTRY_FOLDER)
        return mkdir(entry->path, 0700) == 0 && set_owner(entry, entry->path) &&
               chmod(entry->path, entry->mode | 0700) == 0;
    char *target = mem_string(entry->content);
    bool done = symlink(target, entry->path) == 0;
    free(target);
    return done;
}

static bool is_unchanged(const struct entry *entry)
{
    struct stat facts;
    if (entry->kind == ENTRY_FOLDER) return true;
    size_t size = entry->content.len + 1;
    char *memory = mem_alloc(size);
    struct slice content = {memory, entry->content.len};
    bool same = entry->kind == ENTRY_LINK
                    ? readlink(entry->path, memory, size) == (ssize_t)content.len
                    : stat(entry->path, &facts) == 0 && S_ISREG(facts.st_mode) &&
                          small_file_read(entry->path, memory, size, &content);
    same = same && slice_equal(content, entry->content);
    free(memory);
    return same;
}

int tree_unpack(struct slice tree, const char *dir, struct tree_counts *counts)
{
    struct reader r = reader_of(tree);
    if (!slice_is(read_bytes(&r, strlen(MAGIC)), MAGIC) || read_u32(&r) != VERSION)
        return cli_fail(EXIT_FAILED, "these settings need a newer version of Parley");
    if (strlen(dir) >= PATH_MAX || (mkdir(dir, 0755) != 0 && errno != EEXIST))
        return cli_fail(EXIT_FAILED, "cannot create %s: %s", dir, strerror(errno));
    while (reader_left(&r) > 0) {
        struct entry entry;
        struct stat facts;
        read_entry(&r, dir, &entry);
        if (r.failed) return cli_fail(EXIT_FAILED, "the saved settings are damaged");
        bool exists = lstat(entry.path, &facts) == 0;
        if (!exists && !create(&entry))
            return cli_fail(EXIT_FAILED, "cannot create %s: %s", entry.path, strerror(errno));
        bool differs = exists && !is_unchanged(&entry);
        if (differs)
            fprintf(stderr, "parley: warning: kept %s, which differs from the backup's copy\n",
                    entry.path);
        if (differs && entry.kind == ENTRY_FILE &&
            merge_saved_settings(entry.path, entry.content) != 0)
            return EXIT_FAILED;
        if (entry.kind != ENTRY_FOLDER) ++*(exists ? &counts->existing : &counts->written);
    }
    return 0;
}
