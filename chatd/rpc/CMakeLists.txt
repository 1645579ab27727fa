target_sources(parley_chat PRIVATE
  admin_call.c
  anonymous.c
  dispatch.c
  form.c
  objects.c
  permission.c
  reading.c
  reference.c
  rights.c
  rpc.c
  rpc_route.c
  rpc_session.c)
