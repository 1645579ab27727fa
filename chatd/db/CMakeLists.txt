target_sources(parley_chat PRIVATE
  access_rows.c
  audit.c
  directory.c
  followed.c
  lists.c
  picks.c
  rank.c)
