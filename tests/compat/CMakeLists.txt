# tests/compat/: every public name of a release still exists.
add_test(NAME compat_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/compat_test)
set_tests_properties(compat_test PROPERTIES TIMEOUT 300)
parley_needs(compat_test release)
