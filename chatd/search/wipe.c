/* chatd/search/wipe.c -- see wipe.h. Pages are as in SQLite's "Database File Format", section 1.6.
 */
#include "chatd/search/wipe.h"

#include <pthread.h>
#include <stdlib.h>

#include "chatd/search/xts.h"

enum { INDEX_INTERIOR = 2, INDEX_LEAF = 10, TABLE_LEAF = 13, PAGE_BYTES_MIN = 512 };

/* Per-file state, stored right after the underlying VFS's own file struct. */
struct wiping {
    sqlite3_io_methods methods; /* The file's pMethods points here. */
    const sqlite3_io_methods *real;
};

struct layer {
    sqlite3_vfs vfs, below;
};

/* These are global because SQLite registers VFSs for the whole process. */
static struct layer plain_layer, encrypted_layer;

/* Whether a page is certainly a B-tree page with rows. `type` is the page's first byte.
 *
 * Overflow and freelist pages have no type byte, and start with a big-endian page number. In a file
 * of more than 100 GB, that number's first byte could look like a type. This function returns false
 * for such an ambiguous page, so the page is not wiped. auto_vacuum must stay off, because its
 * pointer map pages are ambiguous too. */
static bool has_rows(const struct wiping *wiping, sqlite3_file *file, uint8_t type, int page_bytes)
{
    sqlite3_int64 file_bytes;
    if (type != TABLE_LEAF && type != INDEX_LEAF && type != INDEX_INTERIOR) return false;
    return wiping->real->xFileSize(file, &file_bytes) == SQLITE_OK &&
           file_bytes / page_bytes < ((sqlite3_int64)type << 24) / 4 * 3;
}

static int wiping_write(sqlite3_file *file, const void *data, int bytes, sqlite3_int64 offset)
{
    const struct wiping *wiping = (const struct wiping *)file->pMethods;
    const uint8_t *page = data;
    if (bytes < PAGE_BYTES_MIN || offset % bytes != 0 || !has_rows(wiping, file, page[0], bytes))
        return wiping->real->xWrite(file, data, bytes, offset);
    int cells_count = page[3] << 8 | page[4], content_at = page[5] << 8 | page[6];
    int free_at = (page[0] == INDEX_INTERIOR ? 12 : 8) + 2 * cells_count;
    uint8_t *wiped = mem_copy(data, (size_t)bytes);
    if (free_at < content_at && content_at <= bytes)
        memset(wiped + free_at, 0, (size_t)(content_at - free_at));
    int rc = wiping->real->xWrite(file, wiped, bytes, offset);
    free(wiped);
    return rc;
}

static int wiping_open(sqlite3_vfs *self, const char *name, sqlite3_file *file, int flags, int *out)
{
    const sqlite3_vfs *below = &CONTAINER_OF(self, struct layer, vfs)->below;
    int rc = below->xOpen(self, name, file, flags, out);
    if (rc != SQLITE_OK || (flags & SQLITE_OPEN_MAIN_DB) == 0) return rc;
    struct wiping *wiping = (struct wiping *)((char *)file + below->szOsFile);
    *wiping = (struct wiping){*file->pMethods, file->pMethods};
    wiping->methods.xWrite = wiping_write;
    file->pMethods = &wiping->methods;
    return rc;
}

static void layer_register(struct layer *layer, const char *name)
{
    layer->vfs = layer->below;
    layer->vfs.zName = name;
    layer->vfs.szOsFile += (int)sizeof(struct wiping);
    layer->vfs.xOpen = wiping_open;
    CHECK(sqlite3_vfs_register(&layer->vfs, 0) == SQLITE_OK);
}

static void layers_register(void)
{
    const sqlite3_vfs *system = sqlite3_vfs_find(NULL);
    CHECK(system != NULL);
    plain_layer.below = *system;
    xts_vfs_init(&encrypted_layer.below);
    layer_register(&plain_layer, "parley-wipe");
    layer_register(&encrypted_layer, "parley-wipe-encrypted");
}

const char *wipe_vfs(bool encrypted)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    CHECK(pthread_once(&once, layers_register) == 0);
    return (encrypted ? encrypted_layer : plain_layer).vfs.zName;
}
