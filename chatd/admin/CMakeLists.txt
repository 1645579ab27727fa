target_sources(parley_chat PRIVATE
  expiry.c
  identity.c
  op_identity.c
  op_integrations.c
  op_owned.c
  op_retention.c
  op_settings.c
  op_silence.c
  op_user_count.c
  op_users.c
  op_welcome.c
  owned.c
  people.c
  retention.c
  settings.c
  user_state.c)
