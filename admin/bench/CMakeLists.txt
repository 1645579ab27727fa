# admin/bench/: the benchmarks (admin/docs/benchmarks.md).
target_sources(parley PRIVATE
  age.c
  append.c
  bench.c
  chat.c
  company.c
  count.c
  count_paths.c
  failover.c
  fan.c
  files.c
  floor.c
  free_space.c
  kill_target.c
  load_clients.c
  login.c
  measure.c
  online.c
  raw_sockets.c
  search.c
  web_page.c)
