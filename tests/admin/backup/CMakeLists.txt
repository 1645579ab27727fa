parley_fuzz(revocations_fuzz parley_chat 60000
  ${CMAKE_SOURCE_DIR}/admin/backup/revocations.c
  revocations_fuzz.c)
script_test(backup_test process release)
script_test(quickstart_restore_test process release)
parley_add_test(recover_test process
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/recover_test $<TARGET_FILE:parley> NEEDS release parley)
python_test(restore_partitions_test process repartition_test Small)
python_tests(backup_damage_test backup_s3_test)
