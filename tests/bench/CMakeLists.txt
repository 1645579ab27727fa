# tests/bench/: yardsticks that are no part of the product; see README.md here.
if(YARDSTICK)
  add_executable(rocksdb-age rocksdb_age.c)
  target_link_libraries(rocksdb-age PRIVATE parley_log rocksdb)
endif()

# Built by `others`, where librabbitmq-dev is installed.
add_executable(other-append EXCLUDE_FROM_ALL
  ${PROJECT_SOURCE_DIR}/admin/cli.c
  ${PROJECT_SOURCE_DIR}/admin/measure.c
  other_append.c)
target_link_libraries(other-append PRIVATE parley_raft rabbitmq)
