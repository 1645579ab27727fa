kit_test(dev_test upgrade dev_test FIXTURES release_0_1)
kit_tests(dev_demo_test dev_settings_test)
