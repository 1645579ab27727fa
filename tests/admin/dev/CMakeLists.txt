script_test(dev_test release)
set_tests_properties(dev_test PROPERTIES SKIP_RETURN_CODE 77 FIXTURES_REQUIRED release)
script_test(dev_settings_test release)
script_test(dev_demo_test release)
