target_sources(parley_chat PRIVATE
  dispatch.c
  epoch.c
  guard.c
  ignored.c
  objects.c
  openapi.c
  outcome.c
  permission.c
  reading.c
  reference.c
  rpc.c
  rpc_route.c
  rpc_session.c
  rpc_state.c)
