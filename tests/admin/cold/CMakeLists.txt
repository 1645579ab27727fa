# The default suite runs one short scenario on the release build, and --soak runs all of them on
# this build's daemons.
add_test(NAME cold_history_test
  COMMAND ${CMAKE_SOURCE_DIR}/tests/admin/run cold/cold_history_test $<TARGET_FILE:parley> Short)
set_tests_properties(cold_history_test PROPERTIES TIMEOUT 900)
parley_needs(cold_history_test release parley)
