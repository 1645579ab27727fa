# tests/: Criterion tests that mirror the tree, fuzz targets, and the scripts run by ctest.
pkg_check_modules(CRITERION REQUIRED IMPORTED_TARGET criterion)

# An S3 store, which admin/install brings where there is micromamba.
set(MINIO ${CMAKE_SOURCE_DIR}/build-tools/bin/minio)

# Each test case is a process of its own: it loads no library that it does not use.
add_link_options(LINKER:--as-needed)

# parley_needs(TEST NEED...): what tests/run builds before it runs this test. A need is
#   release, sanitized, race   logd, chatd and parley in build/, build-test/ or build-race/
#   TARGET                     a target of this tree
#   TREE:TARGET                a target of another tree, such as build:all
# A test that never calls this gets all three trees in full.
function(parley_needs test)
  set(tree_release build)
  set(tree_sanitized build-test)
  set(tree_race build-race)
  set(labels needs:)
  foreach(need IN LISTS ARGN)
    if(DEFINED tree_${need})
      foreach(program logd chatd parley)
        list(APPEND labels needs:${tree_${need}}:${program})
      endforeach()
    elseif(need MATCHES :)
      list(APPEND labels needs:${need})
    else()
      list(APPEND labels needs:build-test:${need})
    endif()
  endforeach()
  set_property(TEST ${test} APPEND PROPERTY LABELS ${labels})
endfunction()

# parley_soak(TEST...): only `tests/run --soak` runs these tests, with a fresh seed in PARLEY_SEED.
function(parley_soak)
  set_property(TEST ${ARGN} APPEND PROPERTY LABELS soak)
endfunction()

# parley_test(NAME LIBRARY FILE...): one Criterion program, one ctest.
function(parley_test name library)
  add_executable(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE
    ${library} parley_test_lib parley_test_start PkgConfig::CRITERION)
  add_test(NAME ${name} COMMAND ${name} -j1) # More jobs leak inside Criterion; ctest has its own.
  # Criterion ends with 0 when a test's process leaks, or dies in its tear-down.
  set_tests_properties(${name} PROPERTIES
    TIMEOUT 900
    FAIL_REGULAR_EXPRESSION "Sanitizer;setup or teardown")

  # A test that starts none of our programs is a unit test.
  set(starts "")
  foreach(source IN LISTS ARGN)
    file(STRINGS ${source} lines REGEX "cluster_set_up|PARLEY_PROGRAMS")
    string(APPEND starts "${lines}")
  endforeach()
  parley_needs(${name} ${name})
  if(starts MATCHES cluster_set_up)
    parley_needs(${name} sanitized)
  elseif(starts STREQUAL "")
    set_property(GLOBAL APPEND PROPERTY PARLEY_UNIT_TESTS ${name})
  endif()
endfunction()

# parley_skipped(NAME): a test that lacks a program here, and is counted as skipped.
function(parley_skipped name)
  add_test(NAME ${name} COMMAND sh -c "exit 77")
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77)
  parley_needs(${name})
endfunction()

# parley_fuzz(NAME LIBRARY RUNS FILE...): one libFuzzer target (clang only). It replays the seed inputs
# of tests/fuzz, then mutates them for RUNS runs from a fixed random seed, which should take about a
# second; tests/soak runs it longer.
set(FUZZ_OPTIONS "-rss_limit_mb=1024 -timeout=10 -print_final_stats=0 -verbosity=0")
function(parley_fuzz name library runs)
  if(CMAKE_C_COMPILER_ID MATCHES Clang AND SANITIZE MATCHES address)
    add_executable(${name} ${ARGN})
    target_link_libraries(${name} PRIVATE ${library})
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    separate_arguments(FUZZ_OPTIONS)
    # Compared values include addresses, so mutations that use them would differ from run to run.
    add_test(NAME ${name}
      COMMAND ${name} -seed=1 -runs=${runs} -use_cmp=0 ${FUZZ_OPTIONS}
        -seed_inputs=@fuzz/${name}/seeds -dict=fuzz/${name}/dictionary
      WORKING_DIRECTORY ${CMAKE_BINARY_DIR})
    set_property(GLOBAL APPEND PROPERTY PARLEY_FUZZ_TARGETS ${name})
    set_tests_properties(${name} PROPERTIES TIMEOUT 300)
    parley_needs(${name} ${name} fuzz_seeds)
  endif()
endfunction()

# Preloads the APIs that the JavaScript tests need and that Node 18 (Debian 12) lacks.
set(NODE_18 --import=${CMAKE_CURRENT_SOURCE_DIR}/web/lib/node18.mjs)

foreach(folder lib log raft chatd admin jepsen web model fairness robustness compat docs fuzz soak)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()

add_test(NAME library_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/library_test)
set_tests_properties(library_test PROPERTIES TIMEOUT 600)
parley_needs(library_test release)

# What each path costs on the release build, beside what was recorded.
add_test(NAME count_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/bench/count_test)
set_tests_properties(count_test PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
parley_needs(count_test release)

# The form of the source.
add_test(NAME tidy COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tidy)
set_tests_properties(tidy PROPERTIES TIMEOUT 600)
add_test(NAME lint COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint ${CMAKE_BINARY_DIR})
# It has a low priority, so with an empty cache it can take as long as the whole suite.
set_tests_properties(lint PROPERTIES TIMEOUT 3600 SKIP_RETURN_CODE 77)
add_test(NAME python_lint_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/style/check python)
add_test(NAME shell_lint_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/style/check shell)
foreach(name tidy lint python_lint_test shell_lint_test)
  parley_needs(${name})
endforeach()

# The folders of chatd/ and admin/, and the calls between their files.
set(objects "")
foreach(target parley_chat_client parley_chat chatd parley_status parley)
  string(APPEND objects "$<JOIN:$<TARGET_OBJECTS:${target}>,\n>\n")
endforeach()
file(GENERATE OUTPUT ${CMAKE_BINARY_DIR}/layers.objects CONTENT "${objects}")
add_test(NAME layers COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/layers ${CMAKE_BINARY_DIR})
parley_needs(layers chatd parley)

add_subdirectory(order) # Last: it names tests of all folders.
