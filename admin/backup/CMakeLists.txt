# admin/backup/: the commands of `parley` that make backups, look at them, and restore them.
target_sources(parley PRIVATE
  backup.c
  folder.c
  inspect.c
  restore.c)
