parley_test(bytes_test parley_log
  bytes_test.c)
parley_test(codec_test parley_log
  codec_test.c)
parley_test(pack_test parley_log
  pack_test.c)
parley_test(cache_test parley_log
  cache_test.c)
parley_test(sha_test parley_log
  sha_test.c)
parley_test(diag_test parley_log
  diag_test.c)
parley_test(timer_heap_test parley_log
  timer_heap_test.c)
parley_test(txn_test parley_log
  txn_test.c)
parley_test(entry_test parley_log
  entry_test.c)
parley_fuzz(txn_fuzz parley_log 120000
  txn_fuzz.c)
parley_test(env_uv_test parley_log
  env_uv_test.c)
parley_test(env_uv_brief_test parley_log
  env_uv_brief_test.c)
parley_test(env_uv_conn_test parley_log
  env_uv_conn_test.c)
parley_test(env_uv_name_test parley_log
  env_uv_name_test.c)
parley_test(env_uv_file_test parley_log
  env_uv_file_test.c)
parley_test(wal_test parley_test_lib
  wal_rig.c
  wal_test.c)
parley_test(row_test parley_log
  row_test.c)
parley_test(apply_test parley_sim
  apply_test.c
  store_rig.c)
parley_test(cost_test parley_sim
  cost_test.c
  store_rig.c)
parley_test(store_test parley_sim
  store_rig.c
  store_test.c)
parley_test(store_steps_test parley_sim
  store_rig.c
  store_steps_test.c)
parley_test(budget_test parley_sim
  budget_test.c
  store_rig.c)
parley_test(scrub_test parley_sim
  scrub_test.c
  store_rig.c)
parley_test(compact_test parley_sim
  compact_test.c
  store_rig.c)
parley_test(bulk_test parley_sim
  bulk_test.c
  store_rig.c)
parley_test(repartition_test parley_sim
  repartition_test.c
  store_rig.c)
parley_test(trim_test parley_sim
  store_rig.c
  trim_test.c)
parley_test(salt_test parley_sim
  salt_test.c
  store_rig.c)
parley_test(changed_test parley_sim
  store_rig.c
  changed_test.c)
parley_test(wal_crash_test parley_sim
  wal_crash_test.c
  wal_rig.c
  wal_scene.c)
parley_test(wal_damage_test parley_sim
  wal_damage_test.c
  wal_rig.c
  wal_scene.c)
parley_fuzz(wal_fuzz parley_sim 3000
  wal_fuzz.c)
parley_test(env_uv_chaos_test parley_log
  env_uv_chaos_test.c)
parley_test(store_model_test parley_sim
  cold_rig.c
  model.c
  store_model_test.c
  store_rig.c)
parley_test(memtable_test parley_log
  memtable_test.c)
parley_test(lookup_test parley_sim
  lookup_test.c)
parley_test(run_test parley_sim
  run_test.c)
parley_test(manifest_test parley_sim
  manifest_test.c)
parley_test(sealed_test parley_sim
  sealed_test.c)
parley_fuzz(store_fuzz parley_log 80000
  store_fuzz.c)
parley_test(store_crash_test parley_sim
  store_crash_test.c
  store_rig.c)
parley_test(store_uv_test parley_test_lib
  store_uv_test.c)
parley_test(erasure_test parley_sim
  cold_rig.c
  erasure_test.c
  store_rig.c)
parley_test(cold_test parley_sim
  cold_rig.c
  cold_test.c
  store_rig.c)
parley_fuzz(cold_fuzz parley_log 30000
  cold_fuzz.c)
parley_test(data_keys_test parley_sim
  data_keys_test.c)
parley_fuzz(data_keys_fuzz parley_log 5000
  data_keys_fuzz.c)
parley_test(store_keys_test parley_sim
  store_keys_test.c
  store_rig.c)
