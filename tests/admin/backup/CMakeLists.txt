parley_fuzz(revocations_fuzz parley_chat 60000
  ${CMAKE_SOURCE_DIR}/admin/backup/revocations.c
  revocations_fuzz.c)
script_test(backup_test release)
script_test(quickstart_restore_test release)
add_test(NAME recover_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/recover_test $<TARGET_FILE:parley>)
set_tests_properties(recover_test PROPERTIES TIMEOUT 900)
parley_needs(recover_test release parley)
add_test(NAME restore_partitions_test
  COMMAND ${CMAKE_SOURCE_DIR}/tests/admin/run backup/repartition_test $<TARGET_FILE:parley> Small)
set_tests_properties(restore_partitions_test PROPERTIES TIMEOUT 900)
parley_needs(restore_partitions_test release parley)
python_tests(backup_damage_test backup_s3_test)
