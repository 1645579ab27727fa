/* chatd/health/offload.h -- file access for the health job. Thread: the worker's. */
#ifndef CHATD_HEALTH_OFFLOAD_H_
#define CHATD_HEALTH_OFFLOAD_H_

#include "chatd/worker.h"

/* Call work(arg) on a pool thread, and keep the worker from ending meanwhile. Does nothing if the
 * worker is already stopping. */
static inline void health_offload(struct task *task, struct worker *worker, void (*work)(void *arg),
                                  void *arg)
{
    if (worker->stop.under_way) return;
    worker->signins.open++;
    task_offload(task, NULL, ENV_CLASS_READ, work, arg);
    worker->signins.open--;
}

#endif /* CHATD_HEALTH_OFFLOAD_H_ */
