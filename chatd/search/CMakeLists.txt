target_sources(parley_chat PRIVATE
  directory_backfill.c
  find_remote.c
  index.c
  indexer.c
  look.c
  lookers.c
  markup.c
  match.c
  op_directory.c
  op_search.c
  remains.c
  shelf.c
  sift.c
  sql.c
  terms.c
  wipe.c)
