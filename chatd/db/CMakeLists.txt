target_sources(parley_chat PRIVATE
  access_rows.c
  audit.c
  chat_codec.c
  directory.c
  followed.c
  lists.c
  picks.c
  rank.c
  user_codec.c)
