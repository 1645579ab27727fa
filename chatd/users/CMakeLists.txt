target_sources(parley_chat PRIVATE
  op_block.c
  op_direct.c
  op_emoji.c
  op_org.c
  op_photo.c
  op_profile.c)
