python_tests(import_test sources_test)
parley_fuzz(import_fuzz parley_chat 10000
  ${CMAKE_SOURCE_DIR}/admin/import/csv.c
  ${CMAKE_SOURCE_DIR}/admin/import/json_split.c
  import_fuzz.c)
