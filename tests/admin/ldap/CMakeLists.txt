kit_test(ldap_test process ldap_test NEEDS sanitized test_packages)
kit_test(active_directory_soak soak active_directory_test NEEDS sanitized)
