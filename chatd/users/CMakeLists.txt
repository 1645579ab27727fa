target_sources(parley_chat PRIVATE
  op_block.c
  op_profile.c)
