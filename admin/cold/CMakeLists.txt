# admin/cold/: the commands for old history in object storage, and reading it from the bucket.
target_sources(parley PRIVATE
  check.c
  objects.c
  pieces.c
  reader.c
  recall.c
  status.c
  sweep.c
  verify.c)
