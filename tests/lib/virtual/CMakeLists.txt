# tests/lib/virtual/: logd, chatd and parley inside a test's process. See README.md.
set(mains raft/logd.c chatd/chatd.c admin/parley.c)
list(TRANSFORM mains PREPEND ${PROJECT_SOURCE_DIR}/)
foreach(main IN LISTS mains)
  cmake_path(GET main STEM program)
  set_source_files_properties(${main} PROPERTIES
    COMPILE_OPTIONS "-Dmain=${program}_main;-Wno-missing-prototypes")
endforeach()
add_library(parley_test_programs STATIC
  ${mains}
  "$<FILTER:$<TARGET_OBJECTS:parley>,EXCLUDE,/parley\\.c\\.o$>")
target_link_libraries(parley_test_programs PUBLIC parley_chat parley_status parley_version BZip2::BZip2)

# An object library, so that its definitions always take precedence over those of shared libraries.
add_library(parley_test_virtual OBJECT
  blocking.c
  clock.c
  disk.c
  programs.c
  secrets.c
  sockets.c
  threads.c)
target_link_libraries(parley_test_virtual PUBLIC parley_test_programs)
target_link_options(parley_test_virtual INTERFACE
  LINKER:--wrap=process_spawn,--wrap=process_running,--wrap=process_succeeds,--wrap=process_stop
  LINKER:--wrap=check_failed)

# What the front-ends serve instead of the web client.
file(WRITE ${CMAKE_BINARY_DIR}/web-blank/index.html "<!doctype html>\n")
