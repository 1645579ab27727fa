target_sources(parley_chat PRIVATE
  cold.c
  job.c
  kinds.c
  retry.c)
