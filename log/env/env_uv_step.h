/* log/env/env_uv_step.h -- run the loop from code that waits for a condition:
 *
 *     while (!done)
 *         env_uv_step(uv);
 *
 * Thread: the loop's. */
#ifndef LOG_ENV_ENV_UV_STEP_H_
#define LOG_ENV_ENV_UV_STEP_H_

#include "log/env/env_uv.h"

/* Run one loop iteration. Unlike UV_RUN_ONCE, this does not block for I/O after a timer or task has
 * run, because the caller's condition may already be true. The env's clock keeps running between
 * calls. */
void env_uv_step(struct env_uv *uv);

#endif /* LOG_ENV_ENV_UV_STEP_H_ */
