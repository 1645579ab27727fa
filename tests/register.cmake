# tests/register.cmake -- the functions that register a test with ctest.

file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/stages stage_rows REGEX "^[a-z]")
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/times time_rows REGEX "^[a-z]")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
  ${CMAKE_CURRENT_LIST_DIR}/stages ${CMAKE_CURRENT_LIST_DIR}/times)
foreach(row IN LISTS stage_rows)
  string(REGEX MATCH "^([a-z-]+) +([a-z]+)" row "${row}")
  set(TIER_OF_${CMAKE_MATCH_1} ${CMAKE_MATCH_2})
endforeach()
foreach(row IN LISTS time_rows)
  string(REGEX MATCH "^([^ ]+) ([^ ]+)" row "${row}")
  set(SECONDS_OF_${CMAKE_MATCH_1} ${CMAKE_MATCH_2})
endforeach()

add_subdirectory(${CMAKE_CURRENT_LIST_DIR}/runner)

# parley_add_test(NAME STAGE COMMAND ARGUMENT... [NEEDS NEED...] [ENV NAME=VALUE...]
#                 [FIXTURES FIXTURE...] [DIRECTORY FOLDER] [TIMEOUT SECONDS])
# STAGE is a row of tests/stages. The command exits with 77 to skip the test. Without a TIMEOUT,
# tests/run allows 15 minutes, or an hour in the soak and under --stress.
function(parley_add_test name stage)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "DIRECTORY;TIMEOUT" "COMMAND;NEEDS;ENV;FIXTURES")
  if(NOT DEFINED TIER_OF_${stage})
    message(FATAL_ERROR "${name}: \"${stage}\" is not a stage in tests/stages")
  endif()
  get_property(taken GLOBAL PROPERTY TIER_OF_TEST_${name})
  if(taken) # ctest would merge the properties of both tests, stages included.
    message(FATAL_ERROR "two tests are named ${name}")
  endif()
  if(TIER_OF_${stage} STREQUAL "soak")
    list(APPEND arg_ENV PARLEY_SOAK=1)
  endif()
  # ctest starts the highest COST first. A test that has no recorded time may be long.
  set(cost 900)
  if(arg_TIMEOUT)
    set(cost ${arg_TIMEOUT})
  endif()
  if(DEFINED SECONDS_OF_${name})
    set(cost ${SECONDS_OF_${name}})
  endif()
  list(GET arg_COMMAND 0 program)
  if(TARGET ${program}) # list(POP_FRONT) would split the arguments that contain a semicolon.
    string(LENGTH ${program} length)
    string(SUBSTRING "${arg_COMMAND}" ${length} -1 arguments)
    set(arg_COMMAND "$<TARGET_FILE:${program}>${arguments}")
  endif()
  add_test(NAME ${name} COMMAND cpu_time ${CMAKE_BINARY_DIR}/Testing/cpu/${name} ${arg_COMMAND}
    WORKING_DIRECTORY "${arg_DIRECTORY}")
  set_tests_properties(${name} PROPERTIES
    LABELS stage:${stage}
    ENVIRONMENT "${arg_ENV}"
    FIXTURES_REQUIRED "${arg_FIXTURES}"
    COST ${cost}
    SKIP_RETURN_CODE 77
    # Criterion exits with 0 when a case leaks, or dies in its teardown.
    FAIL_REGULAR_EXPRESSION "Sanitizer;setup or teardown")
  if(arg_TIMEOUT)
    set_property(TEST ${name} PROPERTY TIMEOUT ${arg_TIMEOUT})
  endif()
  set_property(GLOBAL PROPERTY TIER_OF_TEST_${name} ${TIER_OF_${stage}})
  parley_needs(${name} cpu_time ${arg_NEEDS})
endfunction()

# parley_needs(TEST NEED...): what tests/run builds before it runs this test. A need is
#   release, sanitized, race   logd, chatd and parley in build/, build-test/ or build-race/
#   TARGET                     a target of this tree
#   TREE:TARGET                a target of another tree, such as build:all
function(parley_needs test)
  set(tree_release build)
  set(tree_sanitized build-test)
  set(tree_race build-race)
  set(labels "")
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

  get_property(tier GLOBAL PROPERTY TIER_OF_TEST_${test})
  list(FILTER labels EXCLUDE REGEX :build-test:)
  if(labels AND tier STREQUAL "default")
    message(FATAL_ERROR "${test} needs a second build tree, so it belongs in a stage of --full")
  endif()
endfunction()

# parley_sources(PROGRAM LIBRARY FILE...): each file is compiled once, however many programs use it.
function(parley_sources program library)
  foreach(source IN LISTS ARGN)
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE path)
    string(MAKE_C_IDENTIFIER ${path} fixture)
    if(path MATCHES "_(test|fuzz)\\.c$")
      target_sources(${program} PRIVATE ${source})
    elseif(path MATCHES "^(admin|jepsen/sim|jepsen)/(.*)")
      set(objects_admin "$<TARGET_OBJECTS:parley>$<SEMICOLON>$<TARGET_OBJECTS:parley_status>")
      set(objects_jepsen/sim $<TARGET_OBJECTS:parley-sim>)
      set(objects_jepsen $<TARGET_OBJECTS:parley-jepsen>)
      target_sources(${program} PRIVATE "$<FILTER:${objects_${CMAKE_MATCH_1}},INCLUDE,/${CMAKE_MATCH_2}.o$>")
    else()
      if(NOT TARGET ${fixture})
        add_library(${fixture} OBJECT ${source})
        target_link_libraries(${fixture} PRIVATE ${library} parley_test_lib PkgConfig::CRITERION)
      endif()
      target_sources(${program} PRIVATE $<TARGET_OBJECTS:${fixture}>)
    endif()
  endforeach()
endfunction()

# parley_test(NAME STAGE LIBRARY FILE...): one Criterion program, and one test that runs it.
function(parley_test name stage library)
  add_executable(${name})
  target_link_libraries(${name} PRIVATE
    ${library} parley_test_lib parley_test_start PkgConfig::CRITERION)
  # Criterion's assertions expand to so much code that optimizing them quadruples the compile time.
  target_compile_options(${name} PRIVATE -O0)
  # With more jobs, Criterion itself leaks.
  parley_add_test(${name} ${stage} COMMAND ${name} -j1 NEEDS ${name})

  foreach(source IN LISTS ARGN)
    file(STRINGS ${source} starts_cluster REGEX cluster_set_up)
    if(starts_cluster)
      parley_needs(${name} sanitized)
    endif()
  endforeach()
  parley_sources(${name} "${library}" ${ARGN})
endfunction()

# parley_fuzz(NAME LIBRARY RUNS FILE...): one libFuzzer target (clang only). It replays the seed inputs
# of tests/fuzz, then mutates them for RUNS runs from a fixed random seed, which should take about a
# second; tests/soak runs it longer. By default, a crash exits with 77, which ctest would count as a skip.
set(FUZZ_OPTIONS "-error_exitcode=1 -rss_limit_mb=1024 -timeout=10 -print_final_stats=0 -verbosity=0")
function(parley_fuzz name library runs)
  if(CMAKE_C_COMPILER_ID MATCHES Clang AND SANITIZE MATCHES address)
    add_executable(${name})
    parley_sources(${name} "${library}" ${ARGN})
    target_link_libraries(${name} PRIVATE ${library})
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    separate_arguments(FUZZ_OPTIONS)
    # Compared values include addresses, so mutations that use them would differ from run to run.
    parley_add_test(${name} simulation
      COMMAND ${name} -seed=1 -runs=${runs} -use_cmp=0 ${FUZZ_OPTIONS}
        -seed_inputs=@fuzz/${name}/seeds -dict=fuzz/${name}/dictionary
      DIRECTORY ${CMAKE_BINARY_DIR}
      NEEDS ${name} fuzz_seeds)
    set_property(GLOBAL APPEND PROPERTY PARLEY_FUZZ_TARGETS ${name})
  endif()
endfunction()

# Fails if a test in FOLDER or below it has no stage, because nothing would run that test.
function(parley_check_stages folder)
  get_directory_property(tests DIRECTORY ${folder} TESTS)
  foreach(test IN LISTS tests)
    get_property(tier GLOBAL PROPERTY TIER_OF_TEST_${test})
    if(NOT tier)
      message(FATAL_ERROR "${test} has no stage; register it with parley_add_test")
    endif()
  endforeach()
  get_directory_property(subfolders DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(subfolder IN LISTS subfolders)
    parley_check_stages(${subfolder})
  endforeach()
endfunction()
