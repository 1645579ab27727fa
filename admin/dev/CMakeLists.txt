# admin/dev/: `parley dev`, which runs a whole cluster on this machine.
target_sources(parley PRIVATE
  cluster_certs.c
  demo.c
  demo_archive.c
  demo_unread.c
  dev.c
  dev_banner.c
  dev_folder.c
  dev_spawn.c
  dev_start.c
  dev_supervise.c
  drill.c
  https.c
  process.c)
