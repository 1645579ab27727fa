# admin/backup/: the commands of `parley` that make backups and look after them.
target_sources(parley PRIVATE
  backup.c
  chain.c
  chain_pieces.c
  folder.c
  forget.c
  lineage.c
  list.c
  remote.c
  revocations.c
  revocations_command.c
  revocations_file.c
  revocations_note.c
  revocations_redo.c
  rollback.c
  series.c
  settings.c
  thinning.c
  transfer.c
  tree.c
  verified.c
  verify.c)
