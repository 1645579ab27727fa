# tests/soak/: longer runs of the randomized tests, from a fresh seed (`tests/run --soak`).

# soak(NAME STAGE COMMAND NEED...): COMMAND is a shell command that runs in the build tree, with the
# seed in $seed.
function(soak name stage command)
  parley_add_test(${name}_soak ${stage}
    COMMAND sh -ec "export PARLEY_SEED=\${PARLEY_SEED:-1}; seed=$PARLEY_SEED; ${command}"
    DIRECTORY ${CMAKE_BINARY_DIR}
    NEEDS ${ARGN})
endfunction()

set(tests ${PROJECT_SOURCE_DIR}/tests)

# The log store.
soak(wal_crash soak-compute "WAL_SEEDS=$seed,1000 ./wal_crash_test -j1 --filter '*/random_*'" wal_crash_test)
soak(store_model soak-compute "for s in $(seq $seed $((seed + 99))); do PARLEY_SEED=$s ./store_model_test -j1; done"
  store_model_test)
soak(throughput soak-compute "./throughput_test -j1" throughput_test)
soak(query soak-compute "./query_test -j1" query_test)
soak(erasure soak-compute "./erasure_test -j1 && ./index_test -j1 --filter '*/no_history_*'" erasure_test index_test)
soak(gate_three soak-compute "./raft_chaos --nodes 3 --steps 30 $seed 60" raft_chaos)
soak(gate_five soak-compute "./raft_chaos --nodes 5 --steps 30 $seed 30" raft_chaos)
soak(gate_members soak-compute "./raft_chaos --nodes 5 --steps 30 --members $seed 30" raft_chaos)
soak(grid_tail soak-compute "GRID_SEED=$seed GRID_SEEDS=30 ./grid_tail_test -j1" grid_tail_test)
soak(grid_regions soak-compute "./grid_regions_test -j1" grid_regions_test)
foreach(name grid_place grid_replace grid_resize) # More crash points, with their own seeds.
  soak(${name} soak-compute "./${name}_test -j1" ${name}_test)
endforeach()

# Whole clusters, simulated and real, and the checker of their histories.
soak(sim_seeds soak-compute "./parley-sim --seed $seed --seeds 60" parley-sim)
soak(sim_five soak-compute "./parley-sim --seed $seed --seeds 20 --nodes 5" parley-sim)
soak(sim_single soak-compute "./parley-sim --seed $seed --seeds 40 --nodes 1" parley-sim)
soak(sim_boot soak-compute "./parley-sim --seed $seed --seeds 20 --faults boot,future,kill,replace" parley-sim)
soak(sim_groups soak-compute "${PROJECT_SOURCE_DIR}/build-sim/parley-sim --seed $seed --seeds 30 --nodes 9"
  build-sim:parley-sim)
soak(sim_63_nodes soak-compute "${PROJECT_SOURCE_DIR}/build-sim/parley-sim --seed $seed --nodes 63 --partitions 1024 \
  --seconds 30" build-sim:parley-sim)
soak(sim_work soak-compute "./parley-sim --work --seed $seed --nodes 63 --partitions 1024" parley-sim)
soak(sim_gray soak-compute "./parley-sim --seed $seed --seeds 60 --faults gray --seconds 1" parley-sim)
soak(sim_gray_resize soak-compute "./parley-sim --seed $seed --seeds 20 --faults gray,add,remove,place --seconds 2"
  parley-sim)
soak(sim_firewall soak-compute "./parley-sim --seed $seed --seeds 20 --faults firewall,outage,add,remove,place \
  --seconds 1" parley-sim)
soak(sim_regions soak-compute "./parley-sim --seed $seed --seeds 20 --faults region,kill,power,cut,isolate,halves,deaf,\
lossy,transfer,restart,replace,client && ./parley-sim --seed $seed --seeds 10 --nodes 5 --faults region \
  --seconds 1 && ./parley-sim --seed $seed --seeds 10 --faults region,add,remove,place" parley-sim)
soak(regions soak-system "${tests}/bench/regions --quiet-seconds 60" release build:parley-jepsen)
soak(sim_erasure soak-compute "./parley-sim --seed $seed --seeds 20 --faults repair,restore,place,add,remove,replace \
  --seconds 3" parley-sim)
soak(harness_gray soak-system "${PROJECT_SOURCE_DIR}/build/parley-jepsen run --faults slowkill,crawl --minutes 6 \
  --rate 100 --seed $seed --out jepsen-gray && rm -r jepsen-gray" release build:parley-jepsen)
soak(harness_nine soak-system "${tests}/jepsen/harness_test ${PROJECT_SOURCE_DIR}/build 5 $seed 200 --nodes 9"
  release build:parley-jepsen)
soak(availability soak-system "${tests}/jepsen/availability_test 10 $seed" release build:parley-jepsen)
soak(harness soak-system "${tests}/jepsen/harness_test $PWD 10 $seed 300 \
  --alerts ${PROJECT_SOURCE_DIR}/admin/package/alerts.yml" sanitized parley-jepsen)
soak(race soak-system "${tests}/jepsen/harness_test ${PROJECT_SOURCE_DIR}/build-race 3 $seed 300"
  race build-race:parley-jepsen)
soak(check_search soak-compute "PARLEY_SEARCH_RUNS=1000000 ./check_search_test -j1" check_search_test)

# The chat layer and the web client.
foreach(name challenge directory grid_feed)
  soak(${name} soak-compute "GRID_SEED=$seed ./${name}_test -j1" ${name}_test)
endforeach()
soak(repair soak "GRID_SEED=$seed ./repair_test -j1" repair_test sanitized)
soak(counts soak "COUNTS_SEED=$seed COUNTS_SEEDS=5 ./counts_test -j1" counts_test sanitized)
soak(ops_chaos soak "PARLEY_CHAOS_SEED=$seed PARLEY_CHAOS_REQUESTS=20000 ./ops_chaos_test -j1"
  ops_chaos_test sanitized)
soak(transport_chaos soak "PARLEY_CHAOS_SEED=$seed PARLEY_CHAOS_CLIENTS=10000 ./transport_chaos_test -j1"
  transport_chaos_test)
soak(slack soak-compute "./slack_test -j1 && CONVERT=./convert_lines ROUNDS=10000 \
  ${NODE} ${tests}/chatd/slack/property.test.mjs" slack_test convert_lines)
soak(connections soak-system "PROGRAMS=${PROJECT_SOURCE_DIR}/build ${tests}/bench/connections" release)
soak(web_losses soak-compute "SEED=$seed SEEDS=$((seed + 499)) ${NODE} --test --test-reporter=tap ${tests}/web/sdk/losses.test.mjs" web test_packages)

get_property(fuzz_targets GLOBAL PROPERTY PARLEY_FUZZ_TARGETS)
foreach(name IN LISTS fuzz_targets)
  soak(${name} soak-compute "./${name} -seed=$seed -max_total_time=30 ${FUZZ_OPTIONS} \
    -seed_inputs=@fuzz/${name}/seeds -dict=fuzz/${name}/dictionary" ${name} fuzz_seeds)
endforeach()
