# Separate, because `parley status` uses the table too, also inside the simulator.
add_library(parley_conditions STATIC
  certificates.c
  conditions.c
  derived.c
  node_checks.c
  partitions.c
  service_checks.c)
target_link_libraries(parley_conditions PUBLIC
  parley_raft)

target_sources(parley_chat PRIVATE
  accounts.c
  announce.c
  facts.c
  front_end.c
  job.c
  namespaces.c
  op_health.c
  recipient_cache.c
  records.c
  site.c
  upgrade.c)
