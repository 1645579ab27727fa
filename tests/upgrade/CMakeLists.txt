# tests/upgrade/: upgrades from released versions.

# The data of every release, from its archive.
foreach(minor 1 2 3 4 5)
  kit_test(old_data_0_${minor}_test upgrade old_data_test Release_0_${minor} NEEDS test_packages
    ENV CHROMIUM=${HEADLESS})
endforeach()

# A rolling upgrade works only from the previous release, which is built from the git history.
parley_add_test(release_0_5_build upgrade COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/build_release 0.5 TIMEOUT 3600)
set_tests_properties(release_0_5_build PROPERTIES FIXTURES_SETUP release_0_5 RUN_SERIAL ON)
kit_test(build_release_test upgrade build_release_test)

web_test(rolling_upgrade_test upgrade rolling release)
web_test(sdk_streams_0_5_test upgrade ../web/sdk/stream_recovery release env USE_PREVIOUS_RELEASE=1)
set_tests_properties(rolling_upgrade_test sdk_streams_0_5_test PROPERTIES FIXTURES_REQUIRED release_0_5)
kit_test(order_service_test upgrade order_service_test FIXTURES release_0_5)
kit_test(order_service_soak soak order_service_test FIXTURES release_0_5)
