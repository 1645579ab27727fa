# admin/config/: the settings that the cluster stores for all its machines.
target_sources(parley PRIVATE
  apply.c
  defaults.c
  files.c
  get.c
  import.c
  ini.c
  local.c
  merge.c
  replace_key.c
  set.c
  status.c
  stored.c
  update.c
  value.c
  vault.c
  vault_command.c)
