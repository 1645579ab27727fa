# admin/namespaces/: `parley namespace` and `parley stream`, on top of chatd/streams/.
target_sources(parley PRIVATE
  namespace.c
  stream_append.c
  stream_consumers.c
  stream_delete.c
  stream_follow.c
  stream_info.c
  stream_output.c
  stream_read.c
  stream_target.c)
