parley_add_test(container_soak soak-system COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/container_test.py)
parley_add_test(container_files_soak soak-system COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/files_test)
kit_test(container_backups_test process container_backups_test Backups Continuous)
kit_test(container_upgrade_test upgrade container_backups_test Release FIXTURES release_0_4)
