# jepsen/load/: clients of a cluster, and what they do there.
add_library(parley_load STATIC
  device.c
  direct.c
  follow.c
  follower.c
  health.c
  hist.c
  host.c
  inbox.c
  keys.c
  load.c
  mark.c
  member.c
  page.c
  presence.c
  retry.c
  rooms.c
  sender.c
  settings.c
  stream_feeds.c
  streams.c
  txn.c
  visitor.c
  watch.c
  workload.c)
target_link_libraries(parley_load PUBLIC
  parley_chat_client
  parley_check
  parley_raft
  parley_status_probe)
