kit_tests(import_test reimport_test sources_test)
parley_fuzz(import_fuzz "parley_chat;BZip2::BZip2;PkgConfig::ZLIB" 10000
  ${CMAKE_SOURCE_DIR}/admin/import/csv.c
  ${CMAKE_SOURCE_DIR}/admin/import/json_split.c
  ${CMAKE_SOURCE_DIR}/admin/import/zip.c
  import_fuzz.c)

# Version 0.2 makes the first imports.
kit_test(reimport_soak soak reimport_test FIXTURES release_0_2
  ENV FIRST_IMPORTER=${CMAKE_SOURCE_DIR}/build/594cd2a)
