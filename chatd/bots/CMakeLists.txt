target_sources(parley_chat PRIVATE
  app_reply.c
  bot.c
  command.c
  incoming.c
  membership.c
  op_bot.c
  op_command.c
  op_hook.c
  payload.c
  relay.c
  response_url.c
  signature.c
  slack_api.c
  slack_event.c
  slack.c)
