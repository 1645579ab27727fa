# admin/restore/: the commands of `parley` that bring data back from backups and stopped nodes.
target_sources(parley PRIVATE
  encryption.c
  feeds.c
  hush.c
  recover.c
  repartition.c
  restore.c
  restore_seed.c
  survivor.c)
