parley_test(sim_disk_test unit parley_sim
  sim_disk_test.c)
parley_test(sim_world_test unit parley_sim
  sim_world_test.c)
parley_test(sim_net_test unit parley_sim
  sim_net_test.c)
parley_test(sim_law_test unit parley_sim
  sim_law_test.c)
parley_test(sim_load_test unit parley_sim_trial
  sim_load_test.c)
parley_test(check_history_test unit parley_check
  check_history_test.c)
target_compile_definitions(check_history_test PRIVATE
  FORMAT_PAGE="${CMAKE_SOURCE_DIR}/jepsen/check/FORMAT.md")
parley_test(check_search_test simulation parley_check
  check_search_test.c)
parley_test(check_test simulation parley_check
  check_test.c
  ideal.c)
parley_test(check_small_test unit parley_check
  check_small_test.c
  tale.c)
parley_test(check_keys_test unit parley_check
  check_keys_test.c
  tale.c)
parley_test(check_chat_test unit parley_check
  check_chat_test.c
  tale.c)
parley_test(check_health_test unit parley_check
  check_health_test.c
  tale.c)
parley_test(check_report_test unit parley_check
  check_report_test.c
  ideal.c)
parley_fuzz(history_fuzz parley_check 3000
  history_fuzz.c)
parley_test(follower_test simulation parley_load
  follower_test.c)
target_link_libraries(follower_test PRIVATE
  parley_sim)
parley_test(rig_test process parley_rig
  rig_test.c)
parley_needs(rig_test sanitized)
target_compile_definitions(rig_test PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
parley_test(schedule_test unit parley_rig
  schedule_test.c)
parley_test(orders_test unit parley_rig
  orders_test.c
  ${CMAKE_SOURCE_DIR}/jepsen/orders.c)
target_link_libraries(orders_test PRIVATE parley_raft)
parley_test(net_test process parley_rig
  net_test.c)
parley_test(disk_test process parley_rig
  disk_test.c)
target_compile_definitions(disk_test PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")

# The fault harness, as operators run it. It takes two minutes to get through all kinds of fault.
parley_add_test(harness_test harness
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harness_test ${CMAKE_BINARY_DIR} 2 19 150
  NEEDS sanitized parley-jepsen)
parley_add_test(race_test race
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harness_test ${CMAKE_SOURCE_DIR}/build-race 1 19 150
  NEEDS race build-race:parley-jepsen)
parley_add_test(year_test harness COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/year_test
  NEEDS release build:parley-jepsen)
parley_add_test(usage_test process
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/usage_test $<TARGET_FILE:parley-jepsen> $<TARGET_FILE:parley-sim>
  NEEDS sanitized parley-jepsen parley-sim)
# Whole clusters in virtual time: what holds does so whatever else the machine does, so runs are
# bounded by seeds. Even seeds upgrade the cluster, 3 restores a backup, and 17 and 18 resize it.
parley_add_test(sim_seeds_test simulation COMMAND parley-sim --seed 1 --seeds 4 NEEDS parley-sim)
parley_add_test(selftest_test mutants
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/selftest_test $<TARGET_FILE:parley-sim> sync_skipped checks_skipped
  NEEDS parley-sim)
# A seed gives the same run without the sanitizers, ten times as fast, so the rest use that build.
set(fast_sim ${CMAKE_SOURCE_DIR}/build/parley-sim)
parley_add_test(same_run_test compute COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/same_run_test ${fast_sim} NEEDS build:parley-sim)
parley_add_test(sim_place_test compute COMMAND ${fast_sim} --seed 17 --seeds 2 NEEDS build:parley-sim)
parley_add_test(sim_region_test compute COMMAND ${fast_sim} --seed 13 NEEDS build:parley-sim)
parley_add_test(sim_groups_test compute COMMAND ${fast_sim} --seed 43 NEEDS build:parley-sim)
parley_add_test(sim_work_test compute COMMAND ${fast_sim} --work --nodes 9 --partitions 36 NEEDS build:parley-sim)
parley_add_test(sim_five_test compute COMMAND ${fast_sim} --seed 7 --seeds 2 --nodes 5 NEEDS build:parley-sim)
# Single seeds that something was found with.
parley_add_test(sim_seed_8102301_test compute COMMAND ${fast_sim} --seed 8102301 NEEDS build:parley-sim)
parley_add_test(sim_seed_652511226350_test compute COMMAND ${fast_sim} --seed 652511226350 NEEDS build:parley-sim)
parley_add_test(sim_seed_261831_test compute COMMAND ${fast_sim} --seed 261831 NEEDS build:parley-sim)
