# admin/data/: the commands of `parley` that export and erase what people wrote, and what they
# share with admin/import/.
target_sources(parley PRIVATE
  bytes.c
  chat_list.c
  erase.c
  erase_chat.c
  export.c
  export_chat.c
  forget.c
  in_bucket.c
  names.c
  org_keep.c
  outdir.c
  page.c
  progress.c
  search.c
  sync.c
  user_export.c)
