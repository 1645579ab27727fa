target_sources(parley_chat PRIVATE
  bucket.c
  bucket_request.c
  credentials.c)
