target_sources(parley_chat PRIVATE
  change.c
  encrypted.c
  group_txn.c
  op_archive.c
  op_ban.c
  op_chat.c
  op_encrypt.c
  op_info.c
  op_join.c
  op_members.c
  op_owner.c
  op_undelete.c
  unique_title.c)
