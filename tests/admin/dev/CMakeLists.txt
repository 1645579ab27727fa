script_test(dev_test upgrade release)
set_tests_properties(dev_test PROPERTIES FIXTURES_REQUIRED release_0_1)
script_test(dev_settings_test process release)
script_test(dev_demo_test process release)
