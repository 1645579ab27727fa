parley_add_test(container_soak soak-system COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/container_test.py)
parley_add_test(container_files_soak soak-system COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/files_test)
kit_tests(container_backups_test container_renew_test)
