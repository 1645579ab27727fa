# admin/data/: the commands that list, export, expire and erase what users wrote.
target_sources(parley PRIVATE
  file_transfer.c
  chat_archive.c
  chat_export.c
  chat_list.c
  chat_owner.c
  chat_post.c
  chat_tail.c
  deletion_preview.c
  expiry.c
  export.c
  export_events.c
  hold.c
  hot_rule.c
  in_bucket.c
  keep.c
  names.c
  org_retention.c
  outdir.c
  page.c
  personal_data.c
  s3_client.c
  user_erase.c
  user_export.c)
