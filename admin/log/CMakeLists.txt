# admin/log/: the commands that read the data directory of a stopped node.
target_sources(parley PRIVATE
  dump.c
  inspect.c
  search.c)
