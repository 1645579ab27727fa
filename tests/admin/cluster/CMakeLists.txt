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

foreach(name advice_test bootstrap_test copy_test groups_test move_test resize_test zones_test)
  script_test(${name} process release)
endforeach()
foreach(name advice bootstrap groups)
  parley_add_test(${name}_soak soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test soak NEEDS release)
endforeach()

python_tests(at_rest_test)
python_test(at_rest_soak soak at_rest_test ENV AT_REST_NODES=3)
