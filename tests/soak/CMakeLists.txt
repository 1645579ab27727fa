# tests/soak/: longer runs of the randomized tests, from a fresh seed (`tests/run --soak`).

# soak(NAME COMMAND NEED...): COMMAND is a shell command that runs in the build tree, with the seed
# in $seed.
function(soak name command)
  add_test(NAME ${name}_soak
    COMMAND sh -ec "export PARLEY_SEED=\${PARLEY_SEED:-1}; seed=$PARLEY_SEED; ${command}"
    WORKING_DIRECTORY ${CMAKE_BINARY_DIR})
  set_tests_properties(${name}_soak PROPERTIES
    TIMEOUT 3600
    FAIL_REGULAR_EXPRESSION "Sanitizer;setup or teardown")
  parley_needs(${name}_soak ${ARGN})
  parley_soak(${name}_soak)
endfunction()

set(tests ${PROJECT_SOURCE_DIR}/tests)

# The log store.
soak(wal_crash "WAL_SEEDS=$seed,1000 ./wal_crash_test -j1 --filter '*/random_*'" wal_crash_test)
soak(store_model "for s in $(seq $seed $((seed + 99))); do PARLEY_SEED=$s ./store_model_test -j1; done"
  store_model_test)
soak(throughput "./throughput_test -j1" throughput_test)
soak(indexer "./indexer_test -j1" indexer_test)
soak(query "./query_test -j1" query_test)
soak(erasure "./erasure_test -j1 && ./index_test -j1 --filter '*/no_history_*'" erasure_test index_test)
soak(gate_three "./raft_chaos --nodes 3 --steps 30 $seed 60" raft_chaos)
soak(gate_five "./raft_chaos --nodes 5 --steps 30 $seed 30" raft_chaos)
soak(gate_members "./raft_chaos --nodes 5 --steps 30 --members $seed 30" raft_chaos)
soak(grid_tail "GRID_SEED=$seed GRID_SEEDS=30 ./grid_tail_test -j1" grid_tail_test)
soak(grid_regions "./grid_regions_test -j1" grid_regions_test)
foreach(name grid_place grid_replace grid_resize) # More crash points, with their own seeds.
  soak(${name} "./${name}_test -j1" ${name}_test)
endforeach()

# Accounts.
soak(second_factor "./second_factor_test -j1" second_factor_test sanitized)

# Whole clusters, simulated and real, and the checker of their histories.
soak(sim_seeds "./parley-sim --seed $seed --seeds 60" parley-sim)
soak(sim_five "./parley-sim --seed $seed --seeds 20 --nodes 5" parley-sim)
soak(sim_groups "${PROJECT_SOURCE_DIR}/build/parley-sim --seed $seed --seeds 30 --nodes 9"
  build:parley-sim)
soak(sim_split_votes "${PROJECT_SOURCE_DIR}/build/parley-sim --seed 106 --nodes 9" build:parley-sim)
soak(sim_63_nodes "${PROJECT_SOURCE_DIR}/build/parley-sim --seed $seed --nodes 63 --partitions 1024 \
  --seconds 30" build:parley-sim)
soak(sim_work "./parley-sim --work --seed $seed --nodes 63 --partitions 1024" parley-sim)
soak(selftest "${tests}/jepsen/selftest_test ./parley-sim duplicate_admitted cursor_last_wins \
  apply_unstable resume_skips GATE_F17" parley-sim)
soak(selftest_keys "for bug in claim_unchecked claimed_revived enqueued_twice fence_skipped \
  roster_unchecked; do ./parley-jepsen selftest $bug --out jepsen-keys; done; rm -r jepsen-keys"
  sanitized parley-jepsen)
soak(sim_gray "./parley-sim --seed $seed --seeds 60 --faults gray --seconds 1" parley-sim)
soak(sim_gray_resize "./parley-sim --seed $seed --seeds 20 --faults gray,add,remove,place --seconds 2"
  parley-sim)
soak(selftest_gray "for bug in late_votes_lost election_interrupted timeouts_fixed slow_disk_stalled \
  handover_unapplied map_saved_on_loop; do \
  ./parley-sim --selftest --mutant $bug --faults gray --seconds 1; done" parley-sim)
soak(sim_firewall "./parley-sim --seed $seed --seeds 20 --faults firewall,outage,add,remove,place \
  --seconds 1 && ./parley-sim --selftest --mutant relay_off --faults firewall" parley-sim)
soak(sim_regions "./parley-sim --seed $seed --seeds 20 --faults region,kill,power,cut,isolate,halves,deaf,\
lossy,transfer,restart,replace,client && ./parley-sim --seed $seed --seeds 10 --nodes 5 --faults region \
  --seconds 1 && ./parley-sim --seed $seed --seeds 10 --faults region,add,remove,place" parley-sim)
soak(regions "${tests}/bench/regions --quiet-seconds 60" release build:parley-jepsen)
soak(sim_erasure "./parley-sim --seed $seed --seeds 20 --faults repair,restore,place,add,remove,replace \
  --seconds 3 && for bug in erased_stays erased_first_only; do \
  ./parley-sim --selftest --mutant $bug --faults repair --seconds 1; done" parley-sim)
soak(selftest_storage "for bug in salt_reused delta_plain wrong_key_damage; do \
  ./parley-sim --selftest --mutant $bug --faults keys,wrongkey,replace; done && \
  for bug in cold_erase_lost cold_key_kept cold_unverified; do \
  ./parley-sim --selftest --mutant $bug --faults cold; done" parley-sim)
soak(harness_gray "${PROJECT_SOURCE_DIR}/build/parley-jepsen run --faults slowkill,crawl --minutes 6 \
  --rate 100 --seed $seed --out jepsen-gray && rm -r jepsen-gray" release build:parley-jepsen)
soak(harness_nine "${tests}/jepsen/harness_test ${PROJECT_SOURCE_DIR}/build 5 $seed 200 --nodes 9"
  release build:parley-jepsen)
soak(availability "${tests}/jepsen/availability_test 10 $seed" release build:parley-jepsen)
soak(harness "${tests}/jepsen/harness_test $PWD 10 $seed 300 \
  --alerts ${PROJECT_SOURCE_DIR}/admin/package/alerts.yml" sanitized parley-jepsen)
soak(race "${tests}/jepsen/harness_test ${PROJECT_SOURCE_DIR}/build-race 3 $seed 300"
  race build-race:parley-jepsen)
# They check progress, too.
set_tests_properties(availability_soak harness_soak harness_gray_soak race_soak
  PROPERTIES RUN_SERIAL ON)
soak(check_search "PARLEY_SEARCH_RUNS=1000000 ./check_search_test -j1" check_search_test)
soak(backup_damage "BACKUP_SEED=$seed ${tests}/admin/run backup/backup_damage_test $PWD/parley"
  release parley)
foreach(scenario Feeds Large Groups)
  string(TOLOWER ${scenario} name)
  soak(restore_${name} "${tests}/admin/run backup/repartition_test $PWD/parley ${scenario}" release parley)
endforeach()
soak(seaweedfs "${tests}/admin/run backup/seaweedfs_test $PWD/parley" release parley chatd)

# The chat layer and the web client.
foreach(name challenge directory grid_feed)
  soak(${name} "GRID_SEED=$seed ./${name}_test -j1" ${name}_test)
endforeach()
soak(repair "GRID_SEED=$seed ./repair_test -j1" repair_test sanitized)
soak(counts "COUNTS_SEED=$seed COUNTS_SEEDS=5 ./counts_test -j1" counts_test sanitized)
soak(ops_chaos "PARLEY_CHAOS_SEED=$seed PARLEY_CHAOS_REQUESTS=20000 ./ops_chaos_test -j1"
  ops_chaos_test sanitized)
soak(transport_chaos "PARLEY_CHAOS_SEED=$seed PARLEY_CHAOS_CLIENTS=10000 ./transport_chaos_test -j1"
  transport_chaos_test)
soak(slack "./slack_test -j1 && CONVERT=./convert_lines ROUNDS=10000 \
  ${NODE} ${tests}/chatd/slack/property.test.mjs" slack_test convert_lines)
soak(inbox_cursor "PARTITIONS=1024 ${tests}/admin/run cluster/inbox_cursor_test $PWD/parley"
  release parley)
soak(directory_scale "${tests}/admin/run users/directory_scale_test $PWD/parley" release parley)
soak(connections "PROGRAMS=${PROJECT_SOURCE_DIR}/build ${tests}/bench/connections" release)
set_tests_properties(connections_soak PROPERTIES RUN_SERIAL ON)
soak(web_losses "SEED=$seed SEEDS=$((seed + 499)) ${NODE} ${NODE_18} --test ${tests}/web/sdk/losses.test.mjs" web)
set_tests_properties(web_losses_soak PROPERTIES FIXTURES_REQUIRED web_browser)

get_property(fuzz_targets GLOBAL PROPERTY PARLEY_FUZZ_TARGETS)
foreach(name IN LISTS fuzz_targets)
  soak(${name} "./${name} -seed=$seed -max_total_time=30 ${FUZZ_OPTIONS} \
    -seed_inputs=@fuzz/${name}/seeds -dict=fuzz/${name}/dictionary" ${name} fuzz_seeds)
endforeach()

# Cold history in MinIO, as an operator uses it.
foreach(scenario Cluster Erasure Losses Restores Repartitions Sweeps Uploads)
  string(TOLOWER ${scenario} name)
  soak(cold_${name} "${tests}/admin/run cold/cold_history_test $PWD/parley ${scenario}" release sanitized parley)
endforeach()
