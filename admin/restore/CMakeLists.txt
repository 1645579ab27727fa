# admin/restore/: the commands of `parley` that bring data back from backups and stopped nodes.
target_sources(parley PRIVATE
  confirm.c
  encryption.c
  feeds.c
  layout.c
  old_cluster.c
  recover.c
  reinstate.c
  repartition.c
  replication.c
  restore.c
  restore_seed.c
  result.c
  returned.c
  rolled_back.c
  skip_notifications.c
  space.c
  streams.c
  survivor.c
  timers.c)
