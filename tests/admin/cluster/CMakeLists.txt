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

foreach(name advice_test bootstrap_test copy_test groups_test levels_test move_test resize_test zones_test)
  script_test(${name} release)
endforeach()
add_test(NAME advice_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/advice_test soak)
parley_needs(advice_soak release)
parley_soak(advice_soak)
add_test(NAME bootstrap_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/bootstrap_test soak)
set_tests_properties(bootstrap_soak PROPERTIES TIMEOUT 900)
parley_needs(bootstrap_soak release)
parley_soak(bootstrap_soak)
add_test(NAME groups_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/groups_test soak)
set_tests_properties(groups_soak PROPERTIES TIMEOUT 900)
parley_needs(groups_soak release)
parley_soak(groups_soak)

# An earlier release beside today's: built once from the history; skipped where that is missing.
add_test(NAME levels_build COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/levels_test build)
set_tests_properties(levels_build PROPERTIES
  TIMEOUT 900 SKIP_RETURN_CODE 77 FIXTURES_SETUP release)
parley_needs(levels_build)
set_tests_properties(levels_test PROPERTIES SKIP_RETURN_CODE 77 FIXTURES_REQUIRED release)

# The same from release 0.2. Its build includes a web client, which ccache cannot speed up.
foreach(step build test)
  add_test(NAME levels_0_2_${step} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/levels_test ${step} 0.2)
  set_tests_properties(levels_0_2_${step} PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
  parley_needs(levels_0_2_${step} release)
  parley_soak(levels_0_2_${step})
endforeach()
set_tests_properties(levels_0_2_build PROPERTIES FIXTURES_SETUP release_0_2)
set_tests_properties(levels_0_2_test PROPERTIES FIXTURES_REQUIRED release_0_2)

# Both releases under load, and their clients at the limits of their cluster size.
foreach(version 1 2)
  add_test(NAME levels_0_${version}_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/levels_test soak 0.${version})
  set_tests_properties(levels_0_${version}_soak PROPERTIES TIMEOUT 1800 SKIP_RETURN_CODE 77)
  parley_needs(levels_0_${version}_soak release)
  parley_soak(levels_0_${version}_soak)
endforeach()
set_tests_properties(levels_0_1_soak PROPERTIES FIXTURES_REQUIRED release)
set_tests_properties(levels_0_2_soak PROPERTIES FIXTURES_REQUIRED release_0_2)

python_tests(at_rest_test)
add_test(NAME at_rest_soak
  COMMAND ${CMAKE_SOURCE_DIR}/tests/admin/run cluster/at_rest_test $<TARGET_FILE:parley>)
set_tests_properties(at_rest_soak PROPERTIES TIMEOUT 900 ENVIRONMENT AT_REST_NODES=3)
parley_needs(at_rest_soak release parley)
parley_soak(at_rest_soak)
