parley_test(age_test parley_raft
  age_test.c)
add_dependencies(age_test parley)
target_compile_definitions(age_test PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
parley_test(noise_test parley_raft
  noise_test.c)
parley_test(named_test parley_chat
  ${CMAKE_SOURCE_DIR}/admin/acts.c
  ${CMAKE_SOURCE_DIR}/admin/cli.c
  ${CMAKE_SOURCE_DIR}/admin/survey.c
  named_test.c)
parley_test(authority_test parley_raft
  ${CMAKE_SOURCE_DIR}/admin/authority.c
  ${CMAKE_SOURCE_DIR}/admin/cli.c
  authority_test.c)
add_dependencies(authority_test parley)
target_compile_definitions(authority_test PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
parley_fuzz(revocations_fuzz parley_chat 60000
  ${CMAKE_SOURCE_DIR}/admin/backup/revocations.c
  revocations_fuzz.c)
parley_fuzz(remains_fuzz parley_chat 2000
  remains_fuzz.c)
add_subdirectory(cluster)

# The commands of README on the release build, which tests/run makes first.
add_test(NAME quickstart_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/quickstart_test)
set_tests_properties(quickstart_test PROPERTIES TIMEOUT 900)
add_test(NAME readme_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/readme_test)
set_tests_properties(readme_test PROPERTIES TIMEOUT 900)
add_test(NAME move_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/move_test)
set_tests_properties(move_test PROPERTIES TIMEOUT 900)
add_test(NAME copy_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/copy_test)
set_tests_properties(copy_test PROPERTIES TIMEOUT 900)
add_test(NAME backup_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/backup_test)
set_tests_properties(backup_test PROPERTIES TIMEOUT 900)
add_test(NAME recover_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/recover_test $<TARGET_FILE:parley>)
set_tests_properties(recover_test PROPERTIES TIMEOUT 900)
parley_needs(recover_test release parley)
add_test(NAME certs_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/certs_test)
set_tests_properties(certs_test PROPERTIES TIMEOUT 900)
add_test(NAME encrypt_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/encrypt_test)
set_tests_properties(encrypt_test PROPERTIES TIMEOUT 900)
add_test(NAME alerts_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/alerts_test)
set_tests_properties(alerts_test PROPERTIES TIMEOUT 900)

add_test(NAME package_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package_test)
set_tests_properties(package_test PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)

# An earlier release beside today's: built once from the history; skipped where that is missing.
add_test(NAME levels_build COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/levels_test build)
set_tests_properties(levels_build PROPERTIES
  TIMEOUT 900 SKIP_RETURN_CODE 77 FIXTURES_SETUP release)
add_test(NAME levels_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/levels_test)
set_tests_properties(levels_test PROPERTIES
  TIMEOUT 900 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED release)
add_test(NAME dev_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/dev_test)
set_tests_properties(dev_test PROPERTIES
  TIMEOUT 900 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED release)

foreach(name alerts_test backup_test certs_test copy_test dev_test encrypt_test levels_test move_test
    readme_test)
  parley_needs(${name} release)
endforeach()
parley_needs(levels_build)
parley_needs(package_test build:all)
add_test(NAME install_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/install_test)
parley_needs(install_test build:all)
add_test(NAME advice_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/advice_test)
parley_needs(advice_test release)
add_test(NAME advice_soak COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/advice_test soak)
parley_needs(advice_soak release)
parley_soak(advice_soak)
parley_needs(quickstart_test build:all)
add_subdirectory(data)
