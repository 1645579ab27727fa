# The tests of the gate build libraft's messages.
include_directories(SYSTEM ${LIBRAFT_DIR}/include)

parley_test(frame_test unit parley_raft
  frame_test.c)
parley_fuzz(frame_fuzz parley_raft 100000
  frame_fuzz.c)
parley_test(options_test unit parley_raft
  options_test.c)
parley_test(report_test process parley_raft
  report_test.c)
parley_test(encrypted_test unit parley_raft
  encrypted_test.c)
parley_test(data_key_file_test unit parley_raft
  data_key_file_test.c)
parley_test(resources_test unit parley_raft
  resources_test.c)
parley_test(start_test unit parley_raft
  start_test.c)
parley_test(settings_test unit parley_raft
  settings_test.c)
parley_fuzz(settings_fuzz parley_raft 60000
  settings_fuzz.c)
# The operators' command makes certificates.
parley_test(cert_test unit parley_raft
  ${CMAKE_SOURCE_DIR}/admin/certs/authority.c
  ${CMAKE_SOURCE_DIR}/admin/cli/output.c
  cert_test.c)
parley_test(cert_watch_test unit parley_sim
  cert_watch_test.c)
target_link_libraries(cert_watch_test PRIVATE parley_raft)
# What env_uv_conn_test asks of plain connections, asked of encrypted ones.
parley_test(tls_conn_test process parley_raft
  ${CMAKE_SOURCE_DIR}/admin/certs/authority.c
  ${CMAKE_SOURCE_DIR}/admin/cli/output.c
  ../log/env_uv_conn_test.c
  tls_rig.c)
target_compile_definitions(tls_conn_test PRIVATE OVER_TLS)
parley_test(serve_rights_test unit parley_raft
  serve_rights_test.c)
parley_test(links_cert_test process parley_raft
  ${CMAKE_SOURCE_DIR}/admin/certs/authority.c
  ${CMAKE_SOURCE_DIR}/admin/cli/output.c
  links_cert_test.c
  tls_rig.c)
parley_test(tls_test process parley_raft
  ${CMAKE_SOURCE_DIR}/admin/certs/authority.c
  ${CMAKE_SOURCE_DIR}/admin/cli/output.c
  tls_rig.c
  tls_test.c)
parley_test(identity_test unit parley_raft
  identity_test.c)
parley_test(map_test unit parley_sim_grid
  map_test.c
  ${CMAKE_SOURCE_DIR}/tests/log/store_rig.c)
parley_test(wire_test unit parley_raft
  wire_test.c)
parley_fuzz(wire_fuzz parley_raft 100000
  wire_fuzz.c)
# Fake partitions in place of raft's: named before the library, so that they are the ones linked.
foreach(name client_test client_chaos_test client_form_test client_noise_test serve_test tails_test)
  parley_test(${name} unit parley_raft
    ${name}.c
    fake_part.c
    served.c)
  target_link_libraries(${name} PRIVATE parley_sim)
endforeach()
parley_test(gate_chaos_test compute parley_sim_raft
  gate_chaos_test.c)
parley_test(gate_safety_test unit parley_sim_raft
  gate_safety_test.c
  gate_rig.c)
parley_test(gate_live_test simulation parley_sim_raft
  gate_live_test.c
  gate_rig.c)
parley_fuzz(gate_fuzz parley_raft 100000
  gate_fuzz.c)
parley_test(grid_test simulation parley_sim_grid
  grid_test.c
  grid_rig.c)
parley_test(grid_cut_test simulation parley_sim_grid
  grid_cut_test.c
  grid_rig.c)
parley_test(grid_fence_test simulation parley_sim_grid
  grid_fence_test.c
  grid_rig.c)
parley_test(grid_past_test simulation parley_sim_grid
  grid_past_test.c
  grid_rig.c)
parley_test(grid_budget_test simulation parley_sim_grid
  grid_budget_test.c
  grid_rig.c)
parley_test(grid_full_test compute parley_sim_grid
  grid_full_test.c
  grid_rig.c)
parley_test(grid_repair_test simulation parley_sim_grid
  grid_repair_test.c
  grid_rig.c)
parley_test(grid_data_key_test simulation parley_sim_grid
  grid_data_key_test.c
  grid_rig.c)
parley_test(grid_level_test simulation parley_sim_grid
  grid_level_test.c
  grid_rig.c)
parley_test(grid_regions_test simulation parley_sim_grid
  grid_regions_test.c
  grid_rig.c)
parley_test(regions_test unit parley_raft
  regions_test.c)
parley_test(grid_slow_test simulation parley_sim_grid
  grid_slow_test.c
  grid_rig.c)
parley_test(grid_tail_test simulation parley_sim_grid
  grid_tail_test.c)
parley_test(part_apply_test unit parley_raft
  part_apply_test.c)
parley_test(history_test unit parley_raft
  history_test.c)
parley_test(config_test unit parley_raft
  config_test.c)
parley_test(confirm_test unit parley_sim
  confirm_test.c)
target_link_libraries(confirm_test PRIVATE parley_raft)
parley_test(links_test unit parley_sim
  links_test.c)
target_link_libraries(links_test PRIVATE parley_raft)
parley_fuzz(links_fuzz parley_raft 100000
  links_fuzz.c)
parley_test(cluster_test process parley_raft
  cluster_test.c)
add_dependencies(cluster_test chatd logd parley)
parley_test(logd_test process parley_raft
  logd_test.c)
add_dependencies(logd_test logd)
parley_fuzz(items_fuzz parley_raft 10000
  items_fuzz.c)
if(TARGET items_fuzz)
  target_link_libraries(items_fuzz PRIVATE parley_sim parley_raft)
endif()
parley_fuzz(identity_fuzz parley_raft 50000
  identity_fuzz.c)
parley_fuzz(gate_peer_fuzz parley_sim_raft 200
  gate_peer_fuzz.c
  gate_rig.c)
parley_test(grid_health_test simulation parley_sim_grid
  grid_health_test.c
  grid_rig.c)
target_link_libraries(grid_health_test PRIVATE parley_status)
parley_test(grid_form_test simulation parley_sim_grid
  grid_form_test.c)
parley_test(trusted_time_test unit parley_sim_grid
  trusted_time_test.c)
parley_test(window_test unit parley_sim_grid
  window_test.c)
parley_test(grid_assignment_test simulation parley_sim_grid
  grid_assignment_test.c)
parley_test(grid_feed_test simulation parley_sim_grid
  grid_feed_test.c)
parley_test(gate_open_test unit parley_sim_raft
  gate_open_test.c)
parley_test(grid_replace_test compute parley_sim_grid
  grid_replace_test.c
  grid_rig.c)
parley_test(grid_resize_test compute parley_sim_grid
  grid_resize_test.c
  grid_rig.c)
parley_test(grid_place_test compute parley_sim_grid
  grid_place_test.c
  grid_rig.c)
parley_test(spread_test unit parley_raft
  spread_test.c)
parley_test(layout_test unit parley_raft
  layout_test.c)
parley_test(grid_sparse_test simulation parley_sim_grid
  grid_sparse_test.c
  grid_rig.c)
parley_test(grid_keep_test simulation parley_sim_grid
  grid_keep_test.c
  grid_rig.c)
parley_test(grid_cold_test simulation parley_sim_grid
  grid_cold_test.c
  grid_rig.c)
parley_test(s3_store_test process parley_s3
  s3_store_test.c)
parley_test(s3_request_test unit parley_s3
  s3_request_test.c)
parley_fuzz(s3_response_fuzz parley_s3 3000
  s3_response_fuzz.c)
parley_test(grid_relay_test simulation parley_sim_grid
  grid_relay_test.c
  grid_rig.c)
parley_test(grid_move_test simulation parley_sim_grid
  grid_move_test.c)
parley_test(grid_merge_test compute parley_sim_grid
  grid_merge_test.c
  grid_rig.c)
parley_test(grid_load_test compute parley_sim_grid
  grid_load_test.c
  grid_rig.c)
parley_test(grid_schedule_test compute parley_sim_grid
  grid_schedule_test.c
  grid_rig.c)
parley_test(grid_handover_test simulation parley_sim_grid
  grid_handover_test.c
  grid_rig.c)
parley_test(grid_quiet_test simulation parley_sim_grid
  grid_quiet_test.c
  grid_rig.c)
parley_test(grid_time_test simulation parley_sim_grid
  grid_time_test.c
  grid_rig.c)
