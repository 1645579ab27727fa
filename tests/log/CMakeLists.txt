parley_test(bytes_test unit parley_log
  bytes_test.c)
parley_test(codec_test unit parley_log
  codec_test.c)
parley_test(pack_test unit parley_log
  pack_test.c)
parley_test(cache_test unit parley_log
  cache_test.c)
parley_test(sha_test unit parley_log
  sha_test.c)
parley_test(diag_test unit parley_log
  diag_test.c)
parley_test(timer_heap_test unit parley_log
  timer_heap_test.c)
# This tests glibc's allocator, which a sanitizer would replace, so it does not use parley_flags.
set(heap_sources base/base.c base/cost.c base/mutant.c env/env_uv_cpu.c env/env_uv_heap.c)
list(TRANSFORM heap_sources PREPEND ${PROJECT_SOURCE_DIR}/log/)
add_executable(heap_test ${heap_sources}
  heap_test.c)
target_compile_options(heap_test PRIVATE -Wall -Wextra -iquote ${PROJECT_SOURCE_DIR})
target_compile_definitions(heap_test PRIVATE _GNU_SOURCE PARLEY_MUTANTS)
target_link_libraries(heap_test PRIVATE PkgConfig::CRITERION PkgConfig::UV)
parley_add_test(heap_test unit COMMAND heap_test -j1 NEEDS heap_test)
parley_test(txn_test unit parley_log
  txn_test.c)
parley_test(entry_test unit parley_log
  entry_test.c)
parley_fuzz(txn_fuzz parley_log 120000
  txn_fuzz.c)
parley_test(env_uv_test process parley_log
  env_uv_test.c)
parley_test(env_uv_brief_test process parley_log
  env_uv_brief_test.c)
parley_test(env_uv_conn_test process parley_log
  env_uv_conn_test.c)
parley_test(env_uv_name_test process parley_log
  env_uv_name_test.c)
parley_test(env_uv_peer_uid_test process parley_log
  env_uv_peer_uid_test.c)
parley_test(env_uv_file_test unit parley_log
  env_uv_file_test.c)
parley_test(wal_test unit parley_test_lib
  wal_rig.c
  wal_test.c)
parley_test(row_test unit parley_log
  row_test.c)
parley_test(apply_test unit parley_sim
  apply_test.c
  store_rig.c)
parley_test(cost_test unit parley_sim
  cost_test.c
  store_rig.c)
parley_test(store_test unit parley_sim
  store_rig.c
  store_test.c)
parley_test(store_steps_test unit parley_sim
  store_rig.c
  store_steps_test.c)
parley_test(budget_test unit parley_sim
  budget_test.c
  store_rig.c)
parley_test(scrub_test unit parley_sim
  scrub_test.c
  store_rig.c)
parley_test(compact_test unit parley_sim
  compact_test.c
  store_rig.c)
parley_test(bulk_test unit parley_sim
  bulk_test.c
  store_rig.c)
parley_test(repartition_test unit parley_sim
  repartition_test.c
  store_rig.c)
parley_test(packed_test unit parley_sim
  packed_test.c
  store_rig.c)
parley_test(trim_test unit parley_sim
  store_rig.c
  trim_test.c)
parley_test(salt_test unit parley_sim
  salt_test.c
  store_rig.c)
parley_test(changed_test unit parley_sim
  store_rig.c
  changed_test.c)
parley_test(feed_test unit parley_sim
  store_rig.c
  feed_test.c)
parley_test(wal_busy_test simulation parley_sim
  wal_busy_test.c
  wal_rig.c
  wal_scene.c)
parley_test(wal_crash_test simulation parley_sim
  wal_crash_test.c
  wal_rig.c
  wal_scene.c)
parley_test(wal_damage_test simulation parley_sim
  wal_damage_test.c
  wal_rig.c
  wal_scene.c)
parley_fuzz(wal_fuzz parley_sim 3000
  wal_fuzz.c)
parley_test(env_uv_chaos_test process parley_log
  env_uv_chaos_test.c)
parley_test(store_model_test unit parley_sim
  cold_rig.c
  model.c
  store_model_test.c
  store_rig.c)
parley_test(memtable_test unit parley_log
  memtable_test.c)
parley_test(lookup_test unit parley_sim
  lookup_test.c)
parley_test(run_test unit parley_sim
  run_test.c)
parley_test(manifest_test unit parley_sim
  manifest_test.c)
parley_test(sealed_test unit parley_sim
  sealed_test.c)
parley_fuzz(store_fuzz parley_log 80000
  store_fuzz.c)
parley_test(store_crash_test unit parley_sim
  store_crash_test.c
  store_rig.c)
parley_test(store_uv_test unit parley_test_lib
  store_uv_test.c)
parley_test(erasure_test unit parley_sim
  cold_rig.c
  erasure_test.c
  store_rig.c)
parley_test(sweep_test unit parley_sim
  store_rig.c
  sweep_test.c)
parley_test(cold_test unit parley_sim
  cold_rig.c
  cold_test.c
  store_rig.c)
parley_fuzz(cold_fuzz parley_log 30000
  cold_fuzz.c)
parley_test(data_keys_test unit parley_sim
  data_keys_test.c)
parley_fuzz(data_keys_fuzz parley_log 5000
  data_keys_fuzz.c)
parley_test(store_keys_test unit parley_sim
  store_keys_test.c
  store_rig.c)
parley_fuzz(segment_fuzz parley_log 5000 segment_fuzz.c)
