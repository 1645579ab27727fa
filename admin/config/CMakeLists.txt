# admin/config/: the settings that the cluster stores for all its machines.
target_sources(parley PRIVATE
  vault.c
  vault_command.c)
