# admin/dev/: `parley dev`, which runs a whole cluster on this machine.
target_sources(parley PRIVATE
  cluster_certs.c
  demo.c
  demo_archive.c
  dev.c
  https.c
  process.c)
