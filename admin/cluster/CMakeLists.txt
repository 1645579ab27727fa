# admin/cluster/: the commands of `parley` that look at a cluster's nodes, and change them.
target_sources(parley PRIVATE
  commands.c
  map.c
  move.c
  plan.c
  replace.c
  resize.c
  senders.c
  senders_since.c
  slow.c
  top.c
  upgrade.c
  upgrade_check.c)
target_sources(parley_status PRIVATE
  advice.c
  change.c
  status.c)
