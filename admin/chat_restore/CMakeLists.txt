# admin/chat_restore/: `parley chat restore`. Begin with chat_restore.h.
target_sources(parley PRIVATE
  attachments.c
  chat_restore.c
  copy.c
  edits.c
  extract.c
  filter.c
  hidden.c
  replay.c
  search.c)
