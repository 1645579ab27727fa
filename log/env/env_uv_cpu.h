/* log/env/env_uv_cpu.h -- per-thread CPU time, for usage accounting. Thread: any. */
#ifndef LOG_ENV_ENV_UV_CPU_H_
#define LOG_ENV_ENV_UV_CPU_H_

#include <stdint.h>

uint64_t env_uv_thread_cpu_ns(void); /* The CPU time that the calling thread has used so far. */

#endif /* LOG_ENV_ENV_UV_CPU_H_ */
