# tests/model/: random operations against a real cluster, compared with a reference model.
# It runs the release build, because ASan does not work with the preloaded libfaketime.
add_test(NAME model_test
  COMMAND ${NODE} ${NODE_18} main.mjs --seed 1 --steps 2000 --kills 0.001 --coverage
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME model_soak
  COMMAND ${NODE} ${NODE_18} main.mjs --minutes 60 --kills 0.003 --coverage
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(model_test model_soak PROPERTIES
  FIXTURES_REQUIRED web_browser
  ENVIRONMENT "PARLEY=${CMAKE_SOURCE_DIR}/build/parley"
  TIMEOUT 600)
parley_needs(model_test release)
parley_needs(model_soak release)
parley_soak(model_soak)
set_tests_properties(model_soak PROPERTIES TIMEOUT 4500)

# End-to-end encryption. Without the flag, V8 spends seconds of CPU on optimizing the library.
add_test(NAME encryption_model_test
  COMMAND ${NODE} ${NODE_18} --liftoff-only encryption/main.mjs --seed 1 --short
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME encryption_model_soak
  COMMAND ${NODE} ${NODE_18} encryption/main.mjs --minutes 60
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(encryption_model_test encryption_model_soak PROPERTIES
  FIXTURES_REQUIRED web_browser
  ENVIRONMENT "PARLEY=${CMAKE_SOURCE_DIR}/build/parley"
  TIMEOUT 600)
parley_needs(encryption_model_test release build:parley-jepsen)
parley_needs(encryption_model_soak release build:parley-jepsen)
parley_soak(encryption_model_soak)
set_tests_properties(encryption_model_soak PROPERTIES TIMEOUT 4500)
