parley_test(age_test process parley_raft
  age_test.c)
add_dependencies(age_test parley)
target_compile_definitions(age_test PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
kit_tests(bench_test bench_append_test bench_exit_test)
