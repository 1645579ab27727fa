target_sources(parley_chat PRIVATE
  cert_keeper.c
  config.c
  config_notices.c
  values.c)
