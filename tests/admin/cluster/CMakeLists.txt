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

# Earlier releases are built once from the git history, and skipped where that is missing.
set(levels ${CMAKE_CURRENT_SOURCE_DIR}/levels_test)
parley_add_test(levels_build upgrade COMMAND ${levels} build)
parley_add_test(levels_0_2_build soak COMMAND ${levels} build 0.2 NEEDS release)
set_tests_properties(levels_build PROPERTIES FIXTURES_SETUP release)
set_tests_properties(levels_0_2_build PROPERTIES FIXTURES_SETUP release_0_2)
parley_add_test(levels_test upgrade COMMAND ${levels} NEEDS release FIXTURES release)
parley_add_test(levels_0_2_test soak COMMAND ${levels} test 0.2 NEEDS release FIXTURES release_0_2)

# Both releases under load, and their clients at the limits of their cluster size.
parley_add_test(levels_0_1_soak soak COMMAND ${levels} soak 0.1 NEEDS release FIXTURES release)
parley_add_test(levels_0_2_soak soak COMMAND ${levels} soak 0.2 NEEDS release FIXTURES release_0_2)

python_tests(at_rest_test)
python_test(at_rest_soak soak at_rest_test ENV AT_REST_NODES=3)
