/* admin/backup/repository/shared_lock.c -- see shared_lock.h.
 *
 * A machine claims the lock, and then looks for the claims of others. Its key is the same for all
 * its processes, so a new process does not wait for the claim of one that was killed. */
#include "admin/backup/repository/shared_lock.h"

#include <limits.h>
#include <unistd.h>

#include "chatd/db/cluster.h"
#include "chatd/db/schema.h"
#include "chatd/proto/json.h"
#include "log/base/pack.h"
#include "raft/program/small_file.h"

static struct slice stream_of(struct task *task, uint64_t id)
{
    return task_format(task, BACKUPS_STREAM "/lock/%016" PRIx64, id);
}

/* Cloned machines may have the same id, and containers have none, so the host name counts too. */
static struct slice machine_name(struct task *task)
{
    char host[HOST_NAME_MAX + 1] = "", memory[32];
    struct slice machine;
    (void)gethostname(host, HOST_NAME_MAX);
    if (!small_file_read("/etc/machine-id", memory, sizeof(memory), &machine))
        machine = slice_str("");
    return task_format(task, "%016" PRIx64, hash64_pair(slice_str(host), machine));
}

bool shared_lock_take(struct cli_link *link, uint64_t id)
{
    if (link->client == NULL) return true;
    struct task *task = link->task;
    const struct task_block *mark = task_mark(task);
    struct slice stream = stream_of(task, id), own = machine_name(task);
    client_claim(link->client, stream, own,
                 task_format(task, "{\"name\":\"%s\"}", (const char *)own.data));
    const json_t *claims = db_sessions(task, stream);
    bool taken = true;
    for (size_t i = 0; i < json_array_size(claims); i++)
        taken &= slice_equal(json_member_slice(json_array_get(claims, i), "name"), own);
    if (!taken) client_release(link->client, stream, own);
    task_free_since(task, mark);
    return taken;
}

void shared_lock_release(struct cli_link *link, uint64_t id)
{
    if (link->client == NULL) return;
    client_release(link->client, stream_of(link->task, id), machine_name(link->task));
    cli_sleep(link, 0); /* Send it now, because the process may be about to exit. */
}
