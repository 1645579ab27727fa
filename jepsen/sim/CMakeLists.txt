# jepsen/sim/: a world in one process and virtual time; the second env.
add_library(parley_sim STATIC
  disk.c
  disk_file.c
  disk_name.c
  net.c
  net_conn.c
  sim_env.c
  storage/bucket.c
  world.c)
target_link_libraries(parley_sim PUBLIC
  parley_log)

# Whole nodes and one client of them.
add_library(parley_sim_grid STATIC
  grid.c
  grid_backup.c
  grid_move.c
  grid_resize.c
  region.c)
target_link_libraries(parley_sim_grid PUBLIC
  parley_sim
  parley_raft)

# A simulated raft group, and random faults over it.
add_library(parley_sim_raft STATIC
  raft_chaos.c
  raft_cluster.c
  raft_replica.c)
target_link_libraries(parley_sim_raft PUBLIC
  parley_sim
  parley_raft)

add_executable(raft_chaos
  raft_chaos_main.c)
target_link_libraries(raft_chaos PRIVATE
  parley_sim_raft)

# parley-sim: seeds, clients, faults, verdicts.
add_library(parley_sim_trial STATIC
  damage.c
  fault/clock.c
  fault/data.c
  fault/disk.c
  fault/membership.c
  fault/network.c
  fault/process.c
  faults.c
  firewall.c
  health.c
  liveness.c
  load.c
  load_ask.c
  load_client.c
  load_end.c
  load_feed.c
  load_heavy.c
  load_retry.c
  load_session.c
  load_signal.c
  load_tail.c
  load_write.c
  plan.c
  region_loss.c
  repair.c
  retention.c
  scenario.c
  storage/cold.c
  storage/keys.c
  storage/scene.c
  trace.c
  trial.c
  watch.c)
target_link_libraries(parley_sim_trial PUBLIC
  parley_check
  parley_sim_grid
  parley_status_probe)
# The checks of keys and nonces observe every call of these two functions.
target_link_options(parley_sim_trial INTERFACE
  LINKER:--wrap=cipher_seal,--wrap=cold_object_add,-u,__wrap_cipher_seal,-u,__wrap_cold_object_add)

add_executable(parley-sim
  parley_sim.c
  runner.c
  selftest.c
  work.c)
target_link_libraries(parley-sim PRIVATE
  parley_sim_raft
  parley_sim_trial
  parley_version)
