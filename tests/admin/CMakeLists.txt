parley_test(noise_test process parley_raft
  noise_test.c)

# script_test(NAME STAGE NEED...): the script NAME in the current folder.
function(script_test name stage)
  parley_add_test(${name} ${stage} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name} NEEDS ${ARGN})
endfunction()

# kit_test(NAME STAGE FILE [CASE...] [OPTION OF parley_add_test...]): FILE.py in the current folder, on
# tests/lib/kit. Clusters use the release build, except in stage smoke; the `parley` under test is sanitized.
function(kit_test name stage file)
  set(programs NEEDS release parley ENV PARLEY_BUILD=${CMAKE_SOURCE_DIR}/build)
  if(stage STREQUAL "smoke")
    set(programs NEEDS sanitized ENV PARLEY_BUILD=${CMAKE_BINARY_DIR})
  endif()
  parley_add_test(${name} ${stage} ${programs}
    ENV PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/lib PARLEY_TESTED=${CMAKE_BINARY_DIR}
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${file}.py ${ARGN})
endfunction()

# kit_test_per_class(PREFIX STAGE FILE [OPTION...]): one test for each subclass of Scenario, named
# PREFIX_CLASS_test in stage process and PREFIX_CLASS_soak in stage soak.
function(kit_test_per_class prefix stage file)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file}.py)
  file(STRINGS ${file}.py classes REGEX "^class .*\\(Scenario\\)")
  list(TRANSFORM classes REPLACE "class (.*)\\(.*" "\\1")
  string(REPLACE process test suffix ${stage})
  foreach(class IN LISTS classes)
    string(TOLOWER ${prefix}_${class}_${suffix} name)
    kit_test(${name} ${stage} ${file} ${class} ${ARGN})
  endforeach()
endfunction()

function(kit_tests)
  foreach(name ${ARGN})
    kit_test(${name} process ${name})
  endforeach()
endfunction()

# The commands of README.md.
script_test(quickstart_test process build:all)
set_property(TEST quickstart_test PROPERTY RESOURCE_LOCK release_tree) # It runs Ninja there.
script_test(readme_test process release)

foreach(folder cli certs config users cluster data cold import backup restore disaster chat_restore log dev ldap
    namespaces bench package container)
  add_subdirectory(${folder})
endforeach()
