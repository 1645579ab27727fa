# tests/bench/: benchmarks that are not part of the product; see README.md here.
# Built by `table`. It needs librabbitmq-dev.
add_executable(other-append EXCLUDE_FROM_ALL
  ${PROJECT_SOURCE_DIR}/admin/cli/cli.c
  ${PROJECT_SOURCE_DIR}/admin/cli/output.c
  ${PROJECT_SOURCE_DIR}/admin/dev/process.c
  ${PROJECT_SOURCE_DIR}/admin/bench/measure.c
  other_append.c)
target_link_libraries(other-append PRIVATE parley_raft rabbitmq)

# Built by `tails`.
add_executable(tail-load EXCLUDE_FROM_ALL
  tail_load.c)
target_link_libraries(tail-load PRIVATE parley_raft)

# Built by `table`.
add_library(turn-times MODULE EXCLUDE_FROM_ALL
  turn_times.c)
target_link_libraries(turn-times PRIVATE parley_flags)

# Built by `storage`.
add_executable(history-load EXCLUDE_FROM_ALL
  history_load.c)
target_link_libraries(history-load PRIVATE parley_chat m)
