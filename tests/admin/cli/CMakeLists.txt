parley_test(named_test unit parley_chat
  ${CMAKE_SOURCE_DIR}/admin/cli/audit.c
  ${CMAKE_SOURCE_DIR}/admin/cli/confirm.c
  ${CMAKE_SOURCE_DIR}/admin/cli/cli.c
  ${CMAKE_SOURCE_DIR}/admin/cli/link.c
  ${CMAKE_SOURCE_DIR}/admin/cli/output.c
  ${CMAKE_SOURCE_DIR}/admin/cli/survey_ask.c
  named_test.c)
target_link_libraries(named_test PRIVATE parley_status)
parley_test(output_test unit parley_chat
  ${CMAKE_SOURCE_DIR}/admin/cli/output.c
  ${CMAKE_SOURCE_DIR}/admin/cli/output_table.c
  output_test.c)
kit_test(command_usage_test smoke command_test Every)
kit_test(command_smoke_test smoke command_test OnACluster LoneNode)
kit_test(round_trip_test smoke round_trip_test)
kit_test(command_test process command_test Slow)
