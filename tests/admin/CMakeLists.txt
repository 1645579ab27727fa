parley_test(noise_test parley_raft
  noise_test.c)

# script_test(NAME NEEDS...): the script NAME in the current folder. Most of them run the release
# build, which tests/run makes first.
function(script_test name)
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name})
  set_tests_properties(${name} PROPERTIES TIMEOUT 900)
  parley_needs(${name} ${ARGN})
endfunction()

# python_tests(NAME...): each NAME.py on a cluster of the release build, with this build's `parley`.
function(python_tests)
  cmake_path(GET CMAKE_CURRENT_SOURCE_DIR FILENAME folder)
  foreach(name ${ARGN})
    add_test(NAME ${name}
      COMMAND ${CMAKE_SOURCE_DIR}/tests/admin/run ${folder}/${name} $<TARGET_FILE:parley>)
    set_tests_properties(${name} PROPERTIES TIMEOUT 900)
    parley_needs(${name} release parley)
  endforeach()
endfunction()

# The commands of README.md.
script_test(quickstart_test build:all)
script_test(readme_test release)

foreach(folder cli certs users cluster data cold import backup log dev bench package container)
  add_subdirectory(${folder})
endforeach()
