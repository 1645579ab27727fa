target_sources(parley_chat PRIVATE
  mail.c
  smtp.c)
