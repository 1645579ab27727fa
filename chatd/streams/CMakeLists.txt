target_sources(parley_chat PRIVATE
  app_stream.c
  catalog.c
  consumer.c
  history.c
  namespace.c
  op_append.c
  op_history.c
  op_manage.c
  op_read.c
  record_json.c
  tenant.c
  tenant_streams.c
  usage.c)
