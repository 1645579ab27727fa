/* log/env/env_uv_cpu.h -- CPU time, for charging work to whoever caused it. Thread: any. */
#ifndef LOG_ENV_ENV_UV_CPU_H_
#define LOG_ENV_ENV_UV_CPU_H_

#include <stdint.h>

uint64_t env_uv_thread_cpu_ns(void); /* What the calling thread has used since it started. */

#endif /* LOG_ENV_ENV_UV_CPU_H_ */
