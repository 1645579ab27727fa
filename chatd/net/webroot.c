/* chatd/net/webroot.c -- see webroot.h. */
#include "chatd/net/webroot.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "log/base/bytes.h"
#include "log/base/pack.h"

struct webroot {
    struct webfile files[WEBROOT_FILES_MAX];
    bool mapped[WEBROOT_FILES_MAX][WEBFORMS_MAX];
    size_t count;
    size_t bytes_left;
    struct env *env;    /* While loading. */
    const char *folder; /* While loading. */
    int err;            /* The first while loading. */
};

/* The content type of name; NULL: not a file of a web page. */
static const char *type_of(const char *name)
{
    static const struct {
        const char *ending;
        const char *type;
    } types[] = {
        {".html", "text/html; charset=utf-8"},
        {".js", "text/javascript; charset=utf-8"},
        {".css", "text/css; charset=utf-8"},
        {".svg", "image/svg+xml"},
        {".png", "image/png"},
        {".ico", "image/x-icon"},
        {".webmanifest", "application/manifest+json"},
        {".json", "application/json"},
        {".map", "application/json"}, /* Which source a line of a script comes from. */
        {".woff2", "font/woff2"},
        {".wasm", "application/wasm"},
        {".mjs", "text/javascript; charset=utf-8"},
    };
    const char *dot = strrchr(name, '.');
    if (dot == NULL || name[0] == '.') return NULL;
    for (size_t i = 0; i < ARRAY_COUNT(types); i++)
        if (strcmp(dot, types[i].ending) == 0) return types[i].type;
    return NULL;
}

static int read_body(struct webroot *root, const char *path, size_t bytes_max, struct slice *body)
{
    struct env_file *file;
    uint64_t bytes = 0;
    size_t got = 0;
    int rv = env_file_open(root->env, path, ENV_READ, &file);
    if (rv != 0) return rv;
    rv = env_file_size(root->env, file, &bytes);
    if (rv == 0 && bytes > bytes_max) rv = ERR_TOO_BIG;
    if (rv == 0) {
        void *data = mem_alloc(bytes);
        rv = env_file_read(root->env, file, data, bytes, 0, &got);
        if (rv == 0 && got != bytes) rv = ERR_IO; /* It shrank meanwhile. */
        if (rv == 0)
            *body = (struct slice){data, bytes};
        else
            free(data);
    }
    env_file_close(root->env, file);
    return rv;
}

/* The viewer's libraries are large and rarely requested, so they are mapped, like shared libraries.
 * If that fails, read_body() reads the file or reports why it cannot. */
static bool map_body(const char *path, size_t bytes_max, struct slice *body)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return false;
    off_t bytes = lseek(fd, 0, SEEK_END);
    bool fits = bytes > 0 && (size_t)bytes <= bytes_max;
    void *data = fits ? mmap(NULL, (size_t)bytes, PROT_READ, MAP_PRIVATE, fd, 0) : MAP_FAILED;
    close(fd);
    if (data == MAP_FAILED) return false;
    *body = (struct slice){data, (size_t)bytes};
    return true;
}

/* The caller frees the result. A fast hash is enough, because only the operator supplies files. */
static char *etag_of(struct slice body)
{
    char etag[24];
    snprintf(etag, sizeof(etag), "\"%016" PRIx64 "\"", hash64(body));
    return mem_string(slice_str(etag));
}

/* As the build writes it: a dash, 8 digits in base32, and the ending. */
static bool has_hash(const char *name)
{
    static const char BASE32[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    const char *dash = strrchr(name, '-');
    return dash != NULL && strspn(dash + 1, BASE32) == 8 && dash[9] == '.';
}

/* A file may lack any form but the last. */
static int load_forms(struct webroot *root, const char *path, struct webfile *file)
{
    static const struct {
        const char *ending;
        const char *coding;
    } forms[WEBFORMS_MAX] = {{".br", "br"}, {".gz", "gzip"}, {"", NULL}};
    bool is_library = strcmp(strrchr(path, '.'), ".mjs") == 0;
    for (size_t i = 0; i < WEBFORMS_MAX; i++) {
        char packed[4096];
        struct slice body;
        int len = snprintf(packed, sizeof(packed), "%s%s", path, forms[i].ending);
        if (len < 0 || (size_t)len >= sizeof(packed)) return ERR_INVAL;
        bool mapped = is_library && map_body(packed, root->bytes_left, &body);
        int rv = mapped ? 0 : read_body(root, packed, root->bytes_left, &body);
        if (rv == ERR_NOT_FOUND && forms[i].coding != NULL) continue;
        if (rv != 0) return rv;
        root->bytes_left -= body.len;
        root->mapped[file - root->files][file->forms_count] = mapped;
        file->forms[file->forms_count++] =
            (struct webform){.coding = forms[i].coding, .etag = etag_of(body), .body = body};
        if (mapped) (void)madvise((void *)(uintptr_t)body.data, body.len, MADV_DONTNEED);
    }
    return 0;
}

static int load(struct webroot *root, const char *name, const char *type)
{
    char path[4096], where[256];
    int len = snprintf(path, sizeof(path), "%s/%s", root->folder, name);
    if (len < 0 || (size_t)len >= sizeof(path)) return ERR_INVAL;
    if (root->count == WEBROOT_FILES_MAX) return ERR_TOO_BIG;
    len = snprintf(where, sizeof(where), "/%s", name);
    if (len < 0 || (size_t)len >= sizeof(where)) return ERR_INVAL;
    struct webfile *file = &root->files[root->count++];
    *file = (struct webfile){
        .path = mem_string(slice_str(where)), .type = type, .lasting = has_hash(name)};
    return load_forms(root, path, file);
}

static void name_found(void *arg, const char *name)
{
    struct webroot *root = arg;
    const char *type = type_of(name);
    if (type == NULL || root->err != 0) return;
    root->err = load(root, name, type);
}

int webroot_load(struct env *env, const char *folder, struct webroot **out)
{
    struct webroot *root = mem_zero(sizeof(*root));
    root->bytes_left = WEBROOT_BYTES_MAX;
    root->env = env;
    root->folder = folder;
    int rv = env_dir_list(env, folder, name_found, root);
    if (rv == 0) rv = root->err;
    if (rv == 0 && webroot_find(root, "/") == NULL) rv = ERR_NOT_FOUND;
    if (rv != 0) {
        webroot_destroy(root);
        return rv;
    }
    root->env = NULL;
    root->folder = NULL;
    *out = root;
    return 0;
}

void webroot_destroy(struct webroot *root)
{
    if (root == NULL) return;
    for (size_t i = 0; i < root->count; i++) {
        struct webfile *file = &root->files[i];
        for (size_t j = 0; j < file->forms_count; j++) {
            free((void *)(uintptr_t)file->forms[j].etag);
            void *data = (void *)(uintptr_t)file->forms[j].body.data;
            if (root->mapped[i][j])
                munmap(data, file->forms[j].body.len);
            else
                free(data);
        }
        free((void *)(uintptr_t)file->path);
    }
    free(root);
}

const struct webfile *webroot_find(const struct webroot *root, const char *path)
{
    if (strcmp(path, "/") == 0) path = "/index.html";
    for (size_t i = 0; i < root->count; i++)
        if (strcmp(root->files[i].path, path) == 0) return &root->files[i];
    return NULL;
}
