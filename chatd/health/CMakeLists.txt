# Separate, because `parley status` uses the table too, also inside the simulator.
add_library(parley_conditions STATIC
  certificates.c
  conditions.c
  nodes.c)
target_link_libraries(parley_conditions PUBLIC
  parley_raft)

target_sources(parley_chat PRIVATE
  announce.c
  facts.c
  job.c
  namespaces.c
  op_health.c
  records.c)
