# admin/cluster/: the commands that create a cluster, show its state, and change its nodes.
target_sources(parley PRIVATE
  backup_report.c
  backups/progress.c
  bootstrap.c
  bootstrap_command.c
  certs/list.c
  certs/revoke.c
  cold_nodes.c
  conditions.c
  data_key.c
  gaps.c
  group_report.c
  init.c
  key_report.c
  map.c
  move.c
  partitions.c
  plan.c
  region_report.c
  regions.c
  replace.c
  resize.c
  search.c
  senders.c
  setup.c
  slow.c
  status.c
  top.c
  upgrade.c
  upgrade_check.c)
target_sources(parley_status PRIVATE
  advice.c
  change.c
  health.c)
