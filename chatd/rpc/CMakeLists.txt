target_sources(parley_chat PRIVATE
  admin_call.c
  anonymous.c
  dispatch.c
  form.c
  objects.c
  ops.c
  reading.c
  rights.c
  rows_groups.c
  rows_notices.c
  rows_org.c
  rows_talk.c
  rows_user.c)
