target_sources(parley_chat PRIVATE
  op_call.c
  op_turn.c
  turn.c)
