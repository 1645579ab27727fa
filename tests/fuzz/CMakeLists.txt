# tests/fuzz/: the seed inputs and dictionaries of all fuzz targets, written to fuzz/ in the build tree.
get_property(targets GLOBAL PROPERTY PARLEY_FUZZ_TARGETS)
if(targets)
  add_executable(fuzz_encode encode.c)
  target_link_libraries(fuzz_encode PRIVATE parley_raft parley::libraft)
  file(GLOB seeds *.seeds)
  add_custom_command(OUTPUT generated
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/generate $<TARGET_FILE:fuzz_encode> fuzz ${targets}
    COMMAND ${CMAKE_COMMAND} -E touch ${CMAKE_CURRENT_BINARY_DIR}/generated
    DEPENDS generate fuzz_encode ${seeds} ${PROJECT_SOURCE_DIR}/chatd/REFERENCE.md
    WORKING_DIRECTORY ${CMAKE_BINARY_DIR}
    COMMENT "Writing the seeds of the fuzz targets")
  add_custom_target(fuzz_seeds ALL DEPENDS generated)
endif()
