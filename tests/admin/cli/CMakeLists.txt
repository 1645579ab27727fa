parley_test(named_test parley_chat
  ${CMAKE_SOURCE_DIR}/admin/cli/confirm.c
  ${CMAKE_SOURCE_DIR}/admin/cli/cli.c
  ${CMAKE_SOURCE_DIR}/admin/cli/survey.c
  named_test.c)
python_tests(command_test)
