target_sources(parley_chat PRIVATE
  erase.c
  erase_chat.c
  op_erase.c)
