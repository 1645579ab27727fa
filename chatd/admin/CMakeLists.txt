target_sources(parley_chat PRIVATE
  expiry.c
  op_integrations.c
  op_retention.c
  op_settings.c
  op_users.c
  people.c
  retention.c
  settings.c
  user_state.c)
