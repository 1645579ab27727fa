# tests/compat/: every public name of a release still exists.
parley_add_test(compat_test process COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/compat_test NEEDS release)
