target_sources(parley_chat PRIVATE
  op_link.c
  page.c)
