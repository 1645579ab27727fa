kit_tests(import_test later_access_test reimport_test sources_test)
parley_fuzz(import_fuzz "parley_chat;BZip2::BZip2;PkgConfig::ZLIB" 10000
  ${CMAKE_SOURCE_DIR}/admin/import/csv.c
  ${CMAKE_SOURCE_DIR}/admin/import/json_split.c
  ${CMAKE_SOURCE_DIR}/admin/import/zip.c
  import_fuzz.c)
