# tests/web/: the web client, by node's own test runner.
find_program(NODE node REQUIRED)
find_program(NPM npm REQUIRED)
find_program(CHROMIUM chromium REQUIRED)
# The same browser without its own windows, menus and bars: a page costs a third of the CPU.
find_program(HEADLESS chromium-headless-shell REQUIRED)

# The seed is for Math.random, which the client uses for jitter.
add_test(NAME web_logic_test
  COMMAND ${NODE} ${NODE_18} --random-seed=1 --test
    app/build.test.mjs
    app/links.test.mjs
    calls/calls.test.mjs
    calls/meeting.test.mjs
    calls/signaling.test.mjs
    composer/commands.test.mjs
    encryption/rows.test.mjs
    encryption/saved.test.mjs
    encryption/verification.test.mjs
    encryption/recovery_key.test.mjs
    files/media.test.mjs
    i18n/i18n.test.mjs
    markdown/markdown.test.mjs
    notifications/notices.test.mjs
    sdk/cache.test.mjs
    sdk/chat.test.mjs
    sdk/client.test.mjs
    sdk/encrypted_outbox.test.mjs
    sdk/fold.test.mjs
    sdk/history.test.mjs
    sdk/inbox.test.mjs
    sdk/losses.test.mjs
    sdk/outbox.test.mjs
    sdk/parley.test.mjs
    sdk/people.test.mjs
    sdk/session.test.mjs
    sdk/tabs.test.mjs
    sdk/words.test.mjs
    search/typed_filters.test.mjs
    sidebar/sections.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME translations_test
  COMMAND ${NODE} --test i18n/translations.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_layers_test
  COMMAND ${NODE} --test layers.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})

# The browser's driver, the linters and other packages, as package-lock.json pins them.
add_test(NAME web_browser_driver
  COMMAND sh -c "test node_modules/.package-lock.json -nt package-lock.json ||
    ${NPM} ci --no-progress --prefer-offline --no-audit --no-fund"
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(web_browser_driver PROPERTIES FIXTURES_SETUP web_browser)
set_tests_properties(web_logic_test PROPERTIES FIXTURES_REQUIRED web_browser)

add_test(NAME web_lint_test
  COMMAND ${NODE} ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/eslint/bin/eslint.js
    --cache --cache-strategy content --cache-location ${CMAKE_CURRENT_BINARY_DIR}/eslint.cache
    --no-error-on-unmatched-pattern --config tests/web/eslint.config.mjs admin chatd tests
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
add_test(NAME web_format_test
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/.bin/prettier --check
    --cache --cache-strategy content --cache-location ${CMAKE_CURRENT_BINARY_DIR}/prettier.cache
    {admin,chatd,tests}/**/*.{js,mjs,ts}
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
add_test(NAME web_types_test COMMAND ${CMAKE_SOURCE_DIR}/tests/style/check javascript)
set_tests_properties(web_format_test web_lint_test web_types_test PROPERTIES
  FIXTURES_REQUIRED web_browser)
foreach(name web_browser_driver web_format_test web_lint_test)
  parley_needs(${name})
endforeach()
foreach(name translations_test web_layers_test web_logic_test web_types_test)
  parley_needs(${name} web) # That target installs the packages that the client imports.
endforeach()
parley_needs(web_types_test pack_packages)

# web_test(NAME FILE PROGRAMS [WRAPPER...]): run FILE.test.mjs against the `release` or `sanitized`
# programs.
function(web_test name file programs)
  set(tree_release ${CMAKE_SOURCE_DIR}/build)
  set(tree_sanitized ${CMAKE_BINARY_DIR})
  if(file STREQUAL sdk/library)
    set(NODE_18 "") # The packed library must run in Node 18 without help.
  endif()
  add_test(NAME ${name}
    COMMAND ${ARGN} ${NODE} ${NODE_18} --test ${file}.test.mjs
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES
    FIXTURES_REQUIRED web_browser
    ENVIRONMENT "PARLEY=${tree_${programs}}/parley;CHROMIUM=${HEADLESS}"
    TIMEOUT 600)
  parley_needs(${name} ${programs})
endfunction()

web_test(web_browser_test e2e/two_people release)
foreach(file admin/roles app/https app/modules app/shell auth/account auth/join calls/call calls/talk
    e2e/access e2e/status e2e/team files/files messages/messages sdk/library server/restore)
  get_filename_component(name ${file} NAME)
  web_test(web_${name}_test ${file} release)
endforeach()
web_test(web_call_recovery_soak calls/recovery release)
parley_soak(web_call_recovery_soak)
web_test(web_day_soak e2e/day release)
parley_soak(web_day_soak)
web_test(web_content_policy_soak app/content_policy release)
parley_soak(web_content_policy_soak)
web_test(web_workspace_soak app/workspace release)
parley_soak(web_workspace_soak)
web_test(web_join_soak auth/join release)
parley_soak(web_join_soak)
web_test(web_activity_soak activity/activity release)
parley_soak(web_activity_soak)
web_test(web_console_soak admin/console release)
parley_soak(web_console_soak)
web_test(web_keys_test encryption/keys release)
web_test(web_second_factor_soak auth/second_factor release)
parley_soak(web_second_factor_soak)
web_test(web_keys_soak encryption/keys release)
parley_soak(web_keys_soak)
web_test(sdk_encryption_test encryption/client release)
web_test(sdk_encryption_soak encryption/interruptions release)
set_property(TEST sdk_encryption_soak APPEND PROPERTY FIXTURES_REQUIRED release_0_2)
parley_needs(sdk_encryption_soak pack_packages)
parley_soak(sdk_encryption_soak)
web_test(sdk_lying_server_test encryption/lying_server release)
web_test(sdk_lying_server_soak encryption/lying_server release)
parley_soak(sdk_lying_server_soak)
web_test(engine_messages_test encryption/messages release)
web_test(engine_failures_test encryption/failures release)
web_test(engine_devices_soak encryption/devices release)
web_test(engine_restore_soak encryption/restore release)
web_test(engine_files_soak encryption/files release)
parley_soak(engine_devices_soak engine_restore_soak engine_files_soak)
web_test(web_access_soak e2e/access release)
parley_soak(web_access_soak)
web_test(web_encrypted_chats_test encryption/chats release)
web_test(web_encrypted_chats_soak encryption/chats release)
parley_soak(web_encrypted_chats_soak)
# Firefox runs in a network namespace that has only loopback, together with the cluster.
# Its calls find no ICE candidates without a default route and an address other than 127.0.0.1.
set(isolated unshare --map-root-user --net sh -c "ip link set lo up &&
  ip address add 192.0.2.1 dev lo && ip route add default dev lo && exec \"$@\"" sh)
web_test(web_firefox_soak encryption/firefox release ${isolated})
web_test(web_day_firefox_soak e2e/day release ${isolated} env BROWSER_NAME=firefox)
parley_soak(web_firefox_soak web_day_firefox_soak)
# No C test covers push delivery or the OIDC flow, so these run under ASan and UBSan.
foreach(file auth/oidc notifications/push notifications/push_apps notifications/push_mail
    notifications/push_failover server/bolt server/permit server/waiting)
  get_filename_component(name ${file} NAME)
  web_test(web_${name}_test ${file} sanitized)
endforeach()
web_test(web_oidc_soak auth/oidc release)
parley_soak(web_oidc_soak)
web_test(inbox_test server/inbox sanitized)
web_test(compression_test server/compression sanitized)
web_test(web_push_failover_soak notifications/push_failover sanitized)
set_property(TEST web_push_failover_soak APPEND PROPERTY FIXTURES_REQUIRED release_0_2)
parley_soak(web_push_failover_soak)
parley_needs(web_bolt_test build:chatd)
web_test(cold_chats_test server/cold release)
web_test(cold_chats_soak server/cold sanitized)
web_test(web_cold_soak messages/cold release)
web_test(sdk_encryption_cold_soak encryption/cold release)
parley_soak(cold_chats_soak web_cold_soak sdk_encryption_cold_soak)
web_test(web_tus_test files/tus sanitized)
web_test(doctor_test doctor/doctor sanitized)
web_test(doctor_soak doctor/doctor sanitized)
parley_soak(doctor_soak)
# Only the whole browser installs pages.
set_property(TEST web_shell_test APPEND PROPERTY ENVIRONMENT CHROMIUM=${CHROMIUM})
