parley_test(status_test parley_raft
  status_test.c)
parley_test(init_test parley_raft
  init_test.c)
parley_test(slow_test parley_raft
  ${CMAKE_SOURCE_DIR}/admin/cluster/slow.c
  slow_test.c)
foreach(name init_test status_test)
  add_dependencies(${name} parley)
  target_compile_definitions(${name} PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
endforeach()

foreach(name advice_test copy_test levels_test move_test resize_test)
  script_test(${name} release)
endforeach()
add_test(NAME advice_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/advice_test soak)
parley_needs(advice_soak release)
parley_soak(advice_soak)

# An earlier release beside today's: built once from the history; skipped where that is missing.
add_test(NAME levels_build COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/levels_test build)
set_tests_properties(levels_build PROPERTIES
  TIMEOUT 900 SKIP_RETURN_CODE 77 FIXTURES_SETUP release)
parley_needs(levels_build)
set_tests_properties(levels_test PROPERTIES SKIP_RETURN_CODE 77 FIXTURES_REQUIRED release)
