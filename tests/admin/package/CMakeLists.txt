script_test(alerts_test release)
script_test(hardening_test release)
script_test(package_test build:all)
set_tests_properties(package_test PROPERTIES SKIP_RETURN_CODE 77)
script_test(install_test build:all)
script_test(version_test release)
script_test(system_test)
python_tests(cdn_test samples_test server_test)

script_test(git_url_test)
set_tests_properties(git_url_test PROPERTIES TIMEOUT 3600 SKIP_RETURN_CODE 77)
parley_soak(git_url_test)

# It runs the whole default suite, which needs the machine to itself.
add_test(NAME debian_13_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/debian_test 13)
set_tests_properties(debian_13_soak PROPERTIES TIMEOUT 7200 SKIP_RETURN_CODE 77 RUN_SERIAL ON)
parley_needs(debian_13_soak)
parley_soak(debian_13_soak)

# The packages under a real systemd. The upgrade starts from the build of 0.2, where there is one.
add_test(NAME systemd_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systemd_test.py)
set_tests_properties(systemd_soak PROPERTIES TIMEOUT 3600 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED release_0_2)
parley_needs(systemd_soak build:all)
parley_soak(systemd_soak)
