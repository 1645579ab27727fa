kit_test(stored_settings_test process stored_settings_test NEEDS sanitized)
kit_tests(vault_test)
