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

# On the release build, which tests/run makes first.
add_test(NAME resize_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/resize_test)
set_tests_properties(resize_test PROPERTIES TIMEOUT 900)
parley_needs(resize_test release)
