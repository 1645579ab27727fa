# tests/web/: the web client, by node's own test runner.
find_program(NODE node REQUIRED)
find_program(NPM npm REQUIRED)
find_program(CHROMIUM chromium REQUIRED)
# The same browser without its own windows, menus and bars: a page costs a third of the CPU.
find_program(HEADLESS chromium-headless-shell REQUIRED)

add_test(NAME web_logic_test
  COMMAND ${NODE} --test
    build.test.mjs
    cache.test.mjs
    calls.test.mjs
    chat.test.mjs
    client.test.mjs
    commands.test.mjs
    fold.test.mjs
    i18n.test.mjs
    inbox.test.mjs
    links.test.mjs
    losses.test.mjs
    markdown.test.mjs
    media.test.mjs
    meeting.test.mjs
    notices.test.mjs
    outbox.test.mjs
    parley.test.mjs
    past.test.mjs
    people.test.mjs
    session.test.mjs
    tabs.test.mjs
    words.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME translations_test
  COMMAND ${NODE} --test translations.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})

# The browser's driver, the linters and other packages, as package-lock.json pins them.
add_test(NAME web_browser_driver
  COMMAND ${NPM} ci --no-progress --prefer-offline
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(web_browser_driver PROPERTIES FIXTURES_SETUP web_browser)
set_tests_properties(web_logic_test PROPERTIES FIXTURES_REQUIRED web_browser)

add_test(NAME web_lint_test
  COMMAND ${NODE} ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/eslint/bin/eslint.js
    --config tests/web/eslint.config.mjs chatd/js chatd/web tests
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
add_test(NAME web_types_test
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/.bin/tsc --project chatd/web
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
set_tests_properties(web_lint_test web_types_test PROPERTIES FIXTURES_REQUIRED web_browser)

# Against the programs of the release build (tests/run builds it first), as people run them.
add_test(NAME web_browser_test
  COMMAND ${NODE} --test two_people.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_team_test
  COMMAND ${NODE} --test team.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_status_test
  COMMAND ${NODE} --test status.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(web_browser_test web_team_test web_status_test PROPERTIES
  FIXTURES_REQUIRED web_browser
  ENVIRONMENT "PARLEY=${CMAKE_SOURCE_DIR}/build/parley;CHROMIUM=${HEADLESS}"
  TIMEOUT 600)

add_test(NAME web_access_test
  COMMAND ${NODE} --test access.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_account_test
  COMMAND ${NODE} --test account.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_call_test
  COMMAND ${NODE} --test call.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_files_test
  COMMAND ${NODE} --test files.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_join_test
  COMMAND ${NODE} --test join.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_library_test
  COMMAND ${NODE} --test library.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_oidc_test
  COMMAND ${NODE} --test oidc.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_talk_test
  COMMAND ${NODE} --test talk.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_https_test
  COMMAND ${NODE} --test https.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_shell_test
  COMMAND ${NODE} --test shell.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME web_day_test
  COMMAND ${NODE} --test day.test.mjs
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(web_access_test web_account_test web_call_test web_day_test web_files_test
  web_https_test web_join_test web_library_test web_oidc_test web_shell_test
  web_talk_test
  PROPERTIES
  FIXTURES_REQUIRED web_browser
  ENVIRONMENT "PARLEY=${CMAKE_SOURCE_DIR}/build/parley;CHROMIUM=${HEADLESS}"
  TIMEOUT 600)
# Only the whole browser installs pages.
set_property(TEST web_shell_test PROPERTY
  ENVIRONMENT "PARLEY=${CMAKE_SOURCE_DIR}/build/parley;CHROMIUM=${CHROMIUM}")

include(push.cmake)
