target_sources(parley_chat PRIVATE
  connection.c
  groups.c
  request.c
  search.c
  settings.c)
