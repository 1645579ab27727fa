target_sources(parley_chat PRIVATE
  bot.c
  command.c
  incoming.c
  membership.c
  op_bot.c
  op_command.c
  op_hook.c
  payload.c
  relay.c
  signature.c
  slack.c)
