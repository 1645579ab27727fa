target_sources(parley_chat PRIVATE
  device.c
  fan_out.c
  one_time.c
  op_backup.c
  op_claim.c
  op_identity.c
  op_mine.c
  op_query.c
  op_queue.c
  op_sign.c
  op_upload.c
  request.c
  signatures.c)
