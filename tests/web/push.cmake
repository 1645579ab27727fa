# Notices to people who are away, against stand-ins for the providers.
foreach(name push push_apps push_mail restore)
  add_test(NAME web_${name}_test
    COMMAND ${NODE} --test ${name}.test.mjs
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(web_${name}_test PROPERTIES
    FIXTURES_REQUIRED web_browser
    ENVIRONMENT "PARLEY=${CMAKE_SOURCE_DIR}/build/parley;CHROMIUM=${HEADLESS}"
    TIMEOUT 600)
endforeach()
