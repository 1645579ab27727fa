# admin/data/: the commands that list, export, expire and erase what people wrote.
target_sources(parley PRIVATE
  bytes.c
  chat.c
  chat_list.c
  erase.c
  erase_chat.c
  export.c
  export_events.c
  forget.c
  in_bucket.c
  keep.c
  names.c
  org_keep.c
  outdir.c
  page.c
  user_export.c)
