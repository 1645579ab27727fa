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

# Each runs the whole default suite, which needs the machine to itself.
foreach(release 12 13)
  set(name debian_${release}_soak)
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/debian_test ${release})
  set_tests_properties(${name} PROPERTIES TIMEOUT 7200 SKIP_RETURN_CODE 77 RUN_SERIAL ON)
  parley_needs(${name})
  parley_soak(${name})
endforeach()

# The packages under a real systemd. The upgrade starts from the build of 0.2, where there is one.
add_test(NAME systemd_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systemd_test.py)
set_tests_properties(systemd_soak PROPERTIES TIMEOUT 3600 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED release_0_2)
parley_needs(systemd_soak build:all)
parley_soak(systemd_soak)
