# Each on a cluster of the release build, with this build's `parley`.
foreach(name backup_damage_test backup_s3_test command_test erase_test export_test import_test
    samples_test traces_test)
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run ${name} $<TARGET_FILE:parley>)
  set_tests_properties(${name} PROPERTIES TIMEOUT 900)
  parley_needs(${name} release parley)
endforeach()
