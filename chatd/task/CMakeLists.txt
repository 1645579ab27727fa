target_sources(parley_chat PRIVATE
  arena.c
  coroutine.c
  task.c)
