target_sources(parley_chat PRIVATE
  bucket_request.c)
