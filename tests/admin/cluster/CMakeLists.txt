parley_test(status_test process parley_raft
  status_test.c)
parley_test(init_test process parley_raft
  init_test.c)
parley_test(slow_test unit parley_raft
  ${CMAKE_SOURCE_DIR}/admin/cluster/slow.c
  slow_test.c)
foreach(name init_test status_test)
  add_dependencies(${name} parley)
  target_compile_definitions(${name} PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
endforeach()

kit_test(replica_groups_test process groups_test)
kit_tests(advice_test at_rest_test bootstrap_test conditions_test copy_test early_clock_test
  clock_guard_test deployment_test inbox_cursor_test move_test resize_test zones_test)
kit_tests(connection_limit_test gaps_test plain_http_test)
kit_test(bootstrap_soak soak bootstrap_test -k random_moments)
kit_test(inbox_cursor_soak soak inbox_cursor_test)
kit_test(at_rest_one_node_test process at_rest_test ENV AT_REST_NODES=1)
