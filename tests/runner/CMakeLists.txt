# Every test runs under this program. It has no sanitizers, which would slow down each start.
add_executable(cpu_time
  cpu_time.c)
