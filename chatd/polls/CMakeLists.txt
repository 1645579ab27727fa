target_sources(parley_chat PRIVATE
  op_poll.c
  result.c)
