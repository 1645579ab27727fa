target_sources(parley_chat PRIVATE
  access_rows.c
  audit.c
  chat_codec.c
  db.c
  directory.c
  followed.c
  keys.c
  lists.c
  message_ref.c
  org_profile.c
  photo.c
  picks.c
  rank.c
  roster.c
  rows.c
  user_codec.c
  watch.c)
