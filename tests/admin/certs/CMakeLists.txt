parley_test(authority_test process parley_raft
  ${CMAKE_SOURCE_DIR}/admin/certs/authority.c
  ${CMAKE_SOURCE_DIR}/admin/cli/output.c
  authority_test.c)
add_dependencies(authority_test parley)
target_compile_definitions(authority_test PRIVATE PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
kit_tests(certs_test encrypt_test renew_test revoke_test)
