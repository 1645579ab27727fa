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
parley_test(sim_watchdog_test simulation parley_sim_trial
  sim_watchdog_test.c
  ../../jepsen/sim/runner.c)
parley_test(sim_stall_test simulation parley_sim_grid
  sim_stall_test.c
  ../raft/grid_rig.c)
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
parley_test(check_shared_test unit parley_check
  check_shared_test.c
  tale.c)
parley_test(check_chat_test unit parley_check
  check_chat_test.c
  tale.c)
parley_test(check_health_test unit parley_check
  check_health_test.c
  tale.c)
parley_test(check_report_test browser parley_check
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
parley_add_test(net_tap_test process COMMAND net_test -j1 ENV PARLEY_NET=tap NEEDS net_test)
parley_test(disk_test process parley_rig
  disk_test.c)
target_compile_definitions(disk_test PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")

set(smoke ${CMAKE_CURRENT_SOURCE_DIR}/smoke_test ${CMAKE_BINARY_DIR})
parley_add_test(smoke_test smoke COMMAND ${smoke} NEEDS sanitized parley-jepsen)
# It ends tests/run, and has the machine to itself.
set_property(TEST smoke_test PROPERTY DEPENDS command_smoke_test command_usage_test round_trip_test)
parley_add_test(smoke_keys_test process COMMAND ${smoke} --workload keys NEEDS sanitized parley-jepsen)
parley_add_test(smoke_retry_test process COMMAND ${smoke} --workload retry NEEDS sanitized parley-jepsen)
parley_add_test(smoke_streams_test process COMMAND ${smoke} --workload streams NEEDS sanitized parley-jepsen)
parley_add_test(harness_streams_soak soak NEEDS release build:parley-jepsen
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harness_test ${CMAKE_SOURCE_DIR}/build 3 23 100 --workload send,streams)

# The fault harness, as operators run it. It takes two minutes to get through all kinds of fault.
set(minutes 2)
set(seed 19)
target_compile_definitions(schedule_test PRIVATE HARNESS_MINUTES=${minutes} HARNESS_SEED=${seed})
parley_add_test(harness_test harness
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harness_test ${CMAKE_BINARY_DIR} ${minutes} ${seed} 150
    --alerts ${CMAKE_SOURCE_DIR}/admin/package/alerts.yml
  NEEDS sanitized parley-jepsen)
parley_add_test(harness_nine_test harness
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harness_test ${CMAKE_SOURCE_DIR}/build 0.3 2 200 --nodes 9
  NEEDS release build:parley-jepsen)
# With more patience, these faults would end before a write could be too late.
parley_add_test(harness_gray_test harness
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harness_test ${CMAKE_SOURCE_DIR}/build 0.8 1 200 --patience 1
    --schedule ${CMAKE_CURRENT_SOURCE_DIR}/gray.edn
  NEEDS release build:parley-jepsen)
parley_add_test(race_test race
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/harness_test ${CMAKE_SOURCE_DIR}/build-race 0.5 19 150
  NEEDS race build-race:parley-jepsen)
function(race_cases suite cases)
  parley_add_test(race_${suite}_test race NEEDS race sanitized ${suite}_test
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/race_cases_test ${CMAKE_SOURCE_DIR}/build-race
      $<TARGET_FILE:${suite}_test> -j1 --filter ${suite}/${cases})
endfunction()
race_cases(search *) # The index's thread.
race_cases(signin two_tabs_log_in*) # Password hashing.
race_cases(hooks a_slash_command_is_sent*) # Outgoing requests.
parley_add_test(year_test harness COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/year_test
  NEEDS release build:parley-jepsen)
parley_add_test(usage_test process
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/usage_test $<TARGET_FILE:parley-jepsen> $<TARGET_FILE:parley-sim>
  NEEDS sanitized parley-jepsen parley-sim)

# Whole clusters in virtual time. Each test requires the scenarios that its seeds are there for.
parley_add_test(sim_seeds_test simulation NEEDS parley-sim
  COMMAND parley-sim --seed 1 --seeds 4 --require upgrade,gray,outage,restore,firewall,keys,cold)

# A seed gives the same run without the sanitizers, ten times as fast, so the rest use that build.
set(FAST_SIM ${CMAKE_SOURCE_DIR}/build-sim/parley-sim)
function(sim_test name)
  parley_add_test(sim_${name}_test compute COMMAND ${FAST_SIM} ${ARGN} NEEDS build-sim:parley-sim)
endfunction()
sim_test(five --seed 7 --seeds 2 --nodes 5)
sim_test(single --seed 1 --seeds 4 --nodes 1 --require single,boot,restore)
sim_test(boot --seed 27 --seeds 2 --faults boot,future,kill,replace --require boot)
sim_test(costs --seed 10 --require costs)
sim_test(place --seed 17 --seeds 2 --require add,remove,place)
sim_test(groups --seed 43 --nodes 9 --require groups,add,remove)
sim_test(groups_gray --seed 106 --nodes 9 --require groups,gray)
sim_test(partitions --seed 1 --nodes 12 --partitions 288 --seconds 1 --faults kill,power --require groups)
sim_test(gray --seed 1 --seeds 6 --faults gray --seconds 1 --require gray)
sim_test(gray_resize --seed 1 --seeds 4 --faults gray,add,remove,place --seconds 2 --require gray,place)
sim_test(firewall --seed 1 --seeds 4 --faults firewall,outage,add,remove,place --seconds 1
  --require firewall,outage,place)
sim_test(region --seed 13 --require region)
sim_test(region_five --seed 1 --nodes 5 --faults region --seconds 1 --require region)
sim_test(region_resize --seed 1 --seeds 3 --faults region,add,remove,place --require add,remove)
sim_test(erasure --seed 1 --seeds 4 --faults repair,restore,place,add,remove,replace --seconds 3
  --require repair,restore)
sim_test(work --work --nodes 9 --partitions 36)
sim_test(selftest --selftest checks_skipped)
sim_test(selftest_gate --selftest GATE_F17)
parley_add_test(same_run_test compute COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/same_run_test ${FAST_SIM}
  NEEDS build-sim:parley-sim)

add_subdirectory(mutants)
