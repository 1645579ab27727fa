# tests/upgrade/: upgrades from released versions, which are built from the git history.

# A test that uses release 0.N requires the fixture release_0_N.
function(old_release minor stage)
  parley_add_test(release_0_${minor}_build ${stage} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/build_release 0.${minor}
    TIMEOUT 3600)
  set_tests_properties(release_0_${minor}_build PROPERTIES FIXTURES_SETUP release_0_${minor} RUN_SERIAL ON)
endfunction()
old_release(1 upgrade)
old_release(2 soak)
old_release(3 soak)
old_release(4 upgrade)
kit_test(build_release_test upgrade build_release_test)

function(rolling_upgrade name stage minor)
  web_test(${name} ${stage} rolling release env OLD_RELEASE=0.${minor})
  set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED release_0_${minor})
endfunction()
rolling_upgrade(upgrade_0_4_test upgrade 4)
rolling_upgrade(upgrade_0_3_soak soak 3)
kit_test(old_group_dm_soak soak old_group_dm_test FIXTURES release_0_3)

# The libraries against 0.4, and the tutorial's application from 0.4 on.
web_test(sdk_streams_0_4_test upgrade ../web/sdk/stream_recovery release env OLD_RELEASE=0.4)
set_tests_properties(sdk_streams_0_4_test PROPERTIES FIXTURES_REQUIRED release_0_4)
kit_test(order_service_test upgrade order_service_test FIXTURES release_0_4)
kit_test(order_service_soak soak order_service_test FIXTURES release_0_4)

# CI raises the cluster level from that of 0.1, which is the quickest to build.
kit_test(levels_test upgrade levels_test FIXTURES release_0_1)
foreach(minor 1 2)
  kit_test(levels_0_${minor}_soak soak levels_test ENV OLD_RELEASE=0.${minor} FIXTURES release_0_${minor})
endforeach()
