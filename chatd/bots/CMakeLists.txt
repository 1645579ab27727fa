target_sources(parley_chat PRIVATE
  bot.c
  command.c
  incoming.c
  op_adopt.c
  op_bot.c
  op_command.c
  op_hook.c
  place.c
  relay.c
  signed.c
  slack.c)
