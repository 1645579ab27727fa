target_sources(parley_chat PRIVATE
  transport.c)
