parley_fuzz(revocations_fuzz parley_chat 60000
  ${CMAKE_SOURCE_DIR}/admin/backup/revocations.c
  revocations_fuzz.c)
parley_fuzz(inventory_fuzz parley_log 60000
  ${CMAKE_SOURCE_DIR}/admin/backup/objects/inventory.c
  inventory_fuzz.c)
kit_tests(backup_objects_test continuous_test backup_schedule_test repository_head_test)
script_test(quickstart_restore_test process release)
kit_tests(backup_test backup_damage_test backup_s3_test backup_strict_s3_test rollback_test series_test)
kit_tests(backup_manual_test cut_test encrypted_copies_test repository_test)
kit_tests(adopted_bot_test expired_revocations_test narrowed_access_test)
kit_tests(cold_edits_test)
web_tests(process release restore)

kit_test(backup_damage_soak soak backup_damage_test)
kit_test(seaweedfs_soak soak seaweedfs_test NEEDS chatd)
