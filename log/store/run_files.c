/* log/store/run_files.c -- see run_files.h. The files lie in an array by last use, the newest last:
 * moving some KiB costs little beside a read. */
#include "log/store/run_files.h"

#include <pthread.h>
#include <stdlib.h>

#include "log/base/limits.h"

struct run_files {
    pthread_mutex_t lock;
    unsigned count;
    struct open_file {
        const struct run *run;
        struct data_reader *file;
    } open[RUN_FILES_MAX];
};

struct run_files *run_files_create(void)
{
    struct run_files *files = mem_zero(sizeof(*files));
    CHECK(pthread_mutex_init(&files->lock, NULL) == 0);
    return files;
}

void run_files_destroy(struct run_files *files)
{
    CHECK(files->count == 0);
    CHECK(pthread_mutex_destroy(&files->lock) == 0);
    free(files);
}

static struct data_reader *remove_at(struct run_files *files, unsigned i)
{
    struct data_reader *file = files->open[i].file;
    files->count--;
    memmove(files->open + i, files->open + i + 1, (files->count - i) * sizeof(files->open[0]));
    return file;
}

struct data_reader *run_files_take(struct run_files *files, const struct run *run)
{
    struct data_reader *file = NULL;
    pthread_mutex_lock(&files->lock);
    for (unsigned i = files->count; i-- > 0 && file == NULL;)
        if (files->open[i].run == run) file = remove_at(files, i);
    pthread_mutex_unlock(&files->lock);
    return file;
}

void run_files_put(struct run_files *files, const struct run *run, struct data_reader *file)
{
    struct data_reader *oldest = NULL;
    pthread_mutex_lock(&files->lock);
    if (files->count == RUN_FILES_MAX) oldest = remove_at(files, 0);
    files->open[files->count++] = (struct open_file){run, file};
    pthread_mutex_unlock(&files->lock);
    data_reader_close(oldest);
}

void run_files_drop(struct run_files *files, const struct run *run)
{
    struct data_reader *file;
    while ((file = run_files_take(files, run)) != NULL)
        data_reader_close(file);
}

void run_files_abandon(struct run_files *files)
{
    while (files->count > 0)
        data_reader_abandon(files->open[--files->count].file);
}
