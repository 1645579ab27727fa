script_test(hardening_test process release)
script_test(package_test process build:all)
set_property(TEST package_test PROPERTY RESOURCE_LOCK release_tree) # It runs Ninja there.
script_test(install_test process build:all)
script_test(version_test process release)
script_test(system_test process)
kit_tests(alerts_test cdn_test preinst_test samples_test server_test)
parley_add_test(join_test process COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/join_test.py NEEDS release TIMEOUT 900)

parley_add_test(failover_soak soak-system COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/failover_test.py
  NEEDS release test_packages)
kit_test(arm64_soak soak-system arm64_test)
parley_add_test(release_soak soak-system COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/release_test TIMEOUT 3600)
foreach(release 12 13)
  parley_add_test(debian_${release}_soak soak-system
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/debian_test ${release} TIMEOUT 7200)
endforeach()

# The packages under a real systemd. The upgrades start from the build of 0.5, if there is one.
parley_add_test(systemd_soak soak-system COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systemd_test.py
  NEEDS build:all FIXTURES release_0_5 TIMEOUT 7200)
