kit_test(ldap_test process ldap_test NEEDS sanitized release test_packages)
kit_test(untidy_ldap_test process untidy_test NEEDS sanitized test_packages)
kit_test(ds389_soak soak ds389_test NEEDS sanitized)
kit_test(active_directory_soak soak active_directory_test NEEDS sanitized)
