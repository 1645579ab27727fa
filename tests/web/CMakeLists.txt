# tests/web/: the web client, by node's own test runner.
find_program(CHROMIUM chromium)
# The same browser without its own windows, menus and bars: a page costs a third of the CPU.
find_program(HEADLESS chromium-headless-shell)

# tests/package.json has the few packages that the unit tests and tests/lib need. This folder adds
# the browser drivers, the linters and the mock servers.
npm_packages(unit_packages ${PROJECT_SOURCE_DIR}/tests)
npm_packages(test_packages ${CMAKE_CURRENT_SOURCE_DIR})
add_dependencies(test_packages unit_packages)

# The seed is for Math.random, which the client uses for jitter.
parley_add_test(web_logic_test unit NEEDS web unit_packages
  COMMAND ${NODE} --random-seed=1 --test --test-reporter=tap
    app/links.test.mjs
    calls/calls.test.mjs
    calls/meeting.test.mjs
    calls/meeting_bar.test.mjs
    calls/signaling.test.mjs
    composer/commands.test.mjs
    composer/typing.test.mjs
    editor/formatting.test.mjs
    encryption/rows.test.mjs
    encryption/saved.test.mjs
    encryption/verification.test.mjs
    encryption/recovery_key.test.mjs
    files/media.test.mjs
    files/text.test.mjs
    i18n/i18n.test.mjs
    markdown/commonmark.test.mjs
    markdown/markdown.test.mjs
    messages/join_runs.test.mjs
    messages/polls.test.mjs
    notifications/actions.test.mjs
    notifications/notices.test.mjs
    notifications/sound.test.mjs
    paste/convert.test.mjs
    sdk/cache.test.mjs
    sdk/chat.test.mjs
    sdk/client.test.mjs
    sdk/draft_sync.test.mjs
    sdk/encrypted_outbox.test.mjs
    sdk/fold.test.mjs
    sdk/history.test.mjs
    sdk/inbox.test.mjs
    sdk/keywords.test.mjs
    sdk/losses.test.mjs
    sdk/outbox.test.mjs
    sdk/parley.test.mjs
    sdk/people.test.mjs
    sdk/prefs.test.mjs
    sdk/session.test.mjs
    sdk/tabs.test.mjs
    sdk/words.test.mjs
    search/typed_filters.test.mjs
    sidebar/sections.test.mjs
    timers/recurrence.test.mjs
    timers/reminder_text.test.mjs
  DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
parley_add_test(web_build_test compute NEEDS build:web
  COMMAND ${NODE} --test --test-reporter=tap app/build.test.mjs
  DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
parley_add_test(audit_text_test unit NEEDS web
  COMMAND ${NODE} --test --test-reporter=tap admin/audit_text.test.mjs
  DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
parley_add_test(translations_test unit NEEDS web
  COMMAND ${NODE} --test --test-reporter=tap i18n/translations.test.mjs
  DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
parley_add_test(web_layers_test lint NEEDS web
  COMMAND ${NODE} --test --test-reporter=tap layers.test.mjs
  DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})

parley_add_test(web_lint_test lint NEEDS test_packages
  COMMAND ${NODE} ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/eslint/bin/eslint.js
    --cache --cache-strategy content --cache-location ${CMAKE_CURRENT_BINARY_DIR}/eslint.cache
    --no-error-on-unmatched-pattern --config tests/web/eslint.config.mjs admin chatd tests
  DIRECTORY ${CMAKE_SOURCE_DIR})
parley_add_test(web_format_test lint NEEDS test_packages
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/.bin/prettier --check
    --cache --cache-strategy content --cache-location ${CMAKE_CURRENT_BINARY_DIR}/prettier.cache
    {admin,chatd,tests}/**/*.{js,mjs,ts}
  DIRECTORY ${CMAKE_SOURCE_DIR})
parley_add_test(web_types_test lint COMMAND ${CMAKE_SOURCE_DIR}/tests/style/check javascript
  NEEDS web test_packages pack_packages)

# web_test(NAME STAGE FILE PROGRAMS [WRAPPER...]): run FILE.test.mjs against the `release` or
# `sanitized` programs.
function(web_test name stage file programs)
  set(tree_release ${CMAKE_SOURCE_DIR}/build)
  set(tree_sanitized ${CMAKE_BINARY_DIR})
  parley_add_test(${name} ${stage}
    COMMAND ${ARGN} ${NODE} --test --test-reporter=tap ${file}.test.mjs
    DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    ENV PARLEY=${tree_${programs}}/parley CHROMIUM=${HEADLESS}
    NEEDS ${programs} test_packages)
endfunction()

# web_tests(STAGE PROGRAMS FILE...): a test web_NAME_test for each FOLDER/NAME.
function(web_tests stage programs)
  foreach(file IN LISTS ARGN)
    get_filename_component(name ${file} NAME)
    web_test(web_${name}_test ${stage} ${file} ${programs})
  endforeach()
endfunction()

web_tests(browser release
  activity/activity admin/console admin/roles app/audience app/content_policy app/https app/shell
  app/workspace auth/account auth/join auth/second_factor calls/call calls/talk e2e/access e2e/day
  e2e/status e2e/team encryption/keys files/files messages/cold messages/messages sdk/library
  paste/paste threads/threads timers/timers)
web_tests(browser release notifications/alerts)
web_tests(browser release messages/interactive)
web_tests(browser release app/share auth/phone_setup)
web_tests(browser release app/phone e2e/webkit)
web_tests(browser release composer/drafts composer/draft_sync)
web_test(web_inbox_page_test browser inbox/inbox release)
web_test(web_walk_test browser inbox/walk release)
web_test(web_browser_test browser e2e/two_people release)
web_test(web_attention_test browser activity/attention release)
web_test(web_viewer_test browser files/viewer release)
web_test(web_editor_test browser editor/editor release)
web_test(web_call_recovery_test browser calls/recovery release)
web_test(web_push_actions_test browser notifications/push_actions release)
web_test(web_push_browser_test browser notifications/push_browser release)
web_test(web_encrypted_chats_test browser encryption/chats release)
# Only the whole browser installs pages.
set_property(TEST web_shell_test APPEND PROPERTY ENVIRONMENT CHROMIUM=${CHROMIUM})

web_test(timers_failover_test process timers/failover release)
web_test(sdk_encryption_test process encryption/client release)
web_test(sdk_encryption_cold_test process encryption/cold release)
web_test(sdk_interruptions_test process encryption/interruptions release)
web_test(sdk_revise_test process sdk/revise release)
web_test(sdk_views_test process messages/views release)
web_test(sdk_failures_test process sdk/failures release)
web_test(sdk_retries_test process e2e/retries release)
web_test(sdk_defaults_test process e2e/defaults release)
web_test(sdk_streams_test process sdk/streams release)
web_test(sdk_consumers_test process sdk/consumers release)
web_test(sdk_stream_recovery_test process sdk/stream_recovery release)
web_test(openapi_test process sdk/openapi release)
parley_needs(openapi_test pack_packages)
web_test(sdk_restore_test process sdk/restore release)
web_test(sdk_lying_server_test process encryption/lying_server release)
parley_needs(sdk_interruptions_test build:parley-client)
parley_needs(web_library_test build:parley-client)
foreach(name devices failures files messages restore restore_edits)
  web_test(engine_${name}_test process encryption/${name} release)
endforeach()

# No C test covers every push service or the OIDC flow, so these run under ASan and UBSan.
web_tests(browser sanitized auth/oidc notifications/push notifications/push_mail)
web_tests(process sanitized files/tus notifications/push_apps notifications/push_failover)
web_tests(process sanitized auth/admission auth/identity)
web_test(web_oidc_sync_test process auth/oidc_sync release)
web_tests(process release notifications/push_large)
web_test(web_slow_phone_test browser app/slow_phone release)
web_test(web_user_groups_test browser admin/user_groups release)
web_test(web_custom_emoji_test browser admin/emoji release)
web_test(attention_test process activity/guarantee release)
web_test(doctor_test process doctor/doctor sanitized)

web_test(web_access_soak soak e2e/access release)
web_test(web_walk_soak soak inbox/walk release)
web_test(web_push_large_soak soak notifications/push_large release)
# This adds the case that needs release 0.5.
web_test(web_push_failover_soak soak notifications/push_failover sanitized)
set_property(TEST web_push_failover_soak PROPERTY FIXTURES_REQUIRED release_0_5)

# Firefox runs in a network namespace that has only loopback, together with the cluster.
# Its calls find no ICE candidates without a default route and an address other than 127.0.0.1.
set(isolated unshare --map-root-user --net sh -c "ip link set lo up &&
  ip address add 192.0.2.1 dev lo && ip route add default dev lo && exec \"$@\"" sh)
web_test(web_firefox_soak soak-system encryption/firefox release ${isolated})
web_test(web_day_firefox_soak soak-system e2e/day release ${isolated} env BROWSER_NAME=firefox)
