# tests/compat/: each documented name of the last release still exists, or is in the changelog.
parley_add_test(compat_test process COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/compat_test NEEDS release)
parley_add_test(compat_documented_test unit COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/documented_test.py -v)
