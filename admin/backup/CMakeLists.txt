# admin/backup/: the commands of `parley` that make backups, look at them, and restore them.
target_sources(parley PRIVATE
  backup.c
  chain.c
  chain_pieces.c
  encryption.c
  feeds.c
  folder.c
  hush.c
  list.c
  recover.c
  remote.c
  repartition.c
  restore.c
  restore_seed.c
  revocations.c
  revocations_file.c
  revocations_note.c
  revocations_redo.c
  rollback.c
  survivor.c
  transfer.c
  verified.c
  verify.c)
