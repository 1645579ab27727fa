target_sources(parley_chat PRIVATE
  gather.c
  index.c
  look.c
  lookers.c
  remains.c
  shelf.c
  sift.c
  sql.c
  terms.c
  wipe.c)
