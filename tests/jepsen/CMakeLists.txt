parley_test(sim_disk_test parley_sim
  sim_disk_test.c)
parley_test(sim_world_test parley_sim
  sim_world_test.c)
parley_test(sim_net_test parley_sim
  sim_net_test.c)
parley_test(sim_law_test parley_sim
  sim_law_test.c)
parley_test(sim_load_test parley_sim_trial
  sim_load_test.c)
parley_test(check_history_test parley_check
  check_history_test.c)
target_compile_definitions(check_history_test PRIVATE
  FORMAT_PAGE="${CMAKE_SOURCE_DIR}/jepsen/check/FORMAT.md")
parley_test(check_search_test parley_check
  check_search_test.c)
parley_test(check_test parley_check
  check_test.c
  ideal.c)
parley_test(check_small_test parley_check
  check_small_test.c
  tale.c)
parley_test(check_keys_test parley_check
  check_keys_test.c
  tale.c)
parley_test(check_chat_test parley_check
  check_chat_test.c
  tale.c)
parley_test(check_health_test parley_check
  check_health_test.c
  tale.c)
parley_test(check_report_test parley_check
  check_report_test.c
  ideal.c)
parley_fuzz(history_fuzz parley_check 3000
  history_fuzz.c)
parley_test(follower_test parley_load
  follower_test.c)
target_link_libraries(follower_test PRIVATE
  parley_sim)
parley_test(rig_test parley_rig
  rig_test.c)
parley_needs(rig_test sanitized)
target_compile_definitions(rig_test PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
parley_test(schedule_test parley_rig
  schedule_test.c)
parley_test(orders_test parley_rig
  orders_test.c
  ${CMAKE_SOURCE_DIR}/jepsen/orders.c)
target_link_libraries(orders_test PRIVATE parley_raft)
parley_test(net_test parley_rig
  net_test.c)
parley_test(disk_test parley_rig
  disk_test.c)
target_compile_definitions(disk_test PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")

# The fault harness, as operators run it. It takes two minutes to get through all kinds of fault.
add_test(NAME harness_test
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harness_test ${CMAKE_BINARY_DIR} 2 19 150)
set_tests_properties(harness_test PROPERTIES TIMEOUT 1200)
parley_needs(harness_test sanitized parley-jepsen)
add_test(NAME year_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/year_test)
set_tests_properties(year_test PROPERTIES TIMEOUT 900)
parley_needs(year_test release build:parley-jepsen)
parley_soak(year_test)
add_test(NAME usage_test
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/usage_test
    $<TARGET_FILE:parley-jepsen> $<TARGET_FILE:parley-sim>)
parley_needs(usage_test sanitized parley-jepsen parley-sim)
# Whole clusters in virtual time: what holds does so whatever else the machine does, so runs are
# bounded by seeds. Even seeds upgrade the cluster, 3 restores a backup, and 17 and 18 resize it.
add_test(NAME sim_seeds_test
  COMMAND parley-sim --seed 1 --seeds 4)
add_test(NAME selftest_test
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/selftest_test $<TARGET_FILE:parley-sim>
    sync_skipped checks_skipped)
foreach(name sim_seeds_test selftest_test)
  set_tests_properties(${name} PROPERTIES TIMEOUT 900)
  parley_needs(${name} parley-sim)
endforeach()
# A seed gives the same run without the sanitizers, ten times as fast, so the rest use that build.
set(fast_sim ${CMAKE_SOURCE_DIR}/build/parley-sim)
add_test(NAME same_run_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/same_run_test ${fast_sim})
add_test(NAME sim_place_test COMMAND ${fast_sim} --seed 17 --seeds 2)
add_test(NAME sim_region_test COMMAND ${fast_sim} --seed 13)
add_test(NAME sim_groups_test COMMAND ${fast_sim} --seed 43)
add_test(NAME sim_work_test COMMAND ${fast_sim} --work --nodes 9 --partitions 36)
add_test(NAME sim_five_test COMMAND ${fast_sim} --seed 7 --seeds 2 --nodes 5)
# Single seeds that something was found with.
add_test(NAME sim_seed_8102301_test COMMAND ${fast_sim} --seed 8102301)
add_test(NAME sim_seed_652511226350_test COMMAND ${fast_sim} --seed 652511226350)
add_test(NAME sim_seed_261831_test COMMAND ${fast_sim} --seed 261831)
foreach(name sim_groups sim_work
    same_run sim_place sim_region sim_five sim_seed_261831 sim_seed_8102301 sim_seed_652511226350)
  set_tests_properties(${name}_test PROPERTIES TIMEOUT 900)
  parley_needs(${name}_test build:parley-sim)
endforeach()
