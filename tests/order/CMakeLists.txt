# tests/order/: which tests run beside each other, so that the cores are busy from start to end.
#
# Left to itself ctest runs neighbours together: some that all wait for timers, then some that all
# compute. So long tests are sorted into three kinds. For every two cores, one computing test and
# two of each other kind run at a time, in the order of their lists, and all other tests take the slots
# that are left. A test that takes more than 10 s belongs in a list, unless it is of none of the kinds.

# They wait for processes and timers most of the time.
set(waiting
  rig_test
  quickstart_test
  model_test
  encryption_model_test
  transport_api_test
  move_test
  copy_test
  advice_test
  resize_test
  zones_test
  levels_test
  at_rest_test
  web_push_apps_test
  web_push_failover_test
  web_push_mail_test
  package_test
  transport_test
  certs_test
  call_test
  encrypt_test
  rates_test
  dev_test
  bench_test
  backup_test
  recover_test
  backup_damage_test
  cold_history_test
  alerts_test
  web_push_test
  smtp_test
  tls_conn_test
  transport_api_tls_test
  transport_http_tls_test)

# They keep a core busy. Those at the top run beside harness_test, so each of them is one process.
set(computing
  tidy
  web_lint_test
  web_format_test
  levels_build
  grid_full_test
  gate_chaos_test
  grid_place_test
  grid_replace_test
  sim_seeds_test
  grid_test
  grid_resize_test
  grid_load_test
  grid_merge_test
  count_test
  same_run_test
  selftest_test
  web_logic_test
  cluster_test
  fairness_test
  limits_test)

set(browsing
  robustness_test
  web_team_test
  web_access_test
  web_oidc_test
  web_browser_test
  web_talk_test
  web_account_test
  web_status_test
  web_files_test
  web_library_test
  web_shell_test
  web_join_test
  web_restore_test
  cold_chats_test
  web_https_test)

# These fit none of the kinds, and take too long to start late. `lint` runs at low priority, so in the
# computing list it would hold up the other tests while it waits for a core.
set(early
  lint
  command_test
  web_permit_test
  signin_test
  account_test
  thread_test
  status_test
  protocol_test
  files_test
  groups_test
  web_waiting_test)

# The names of all tests in a folder and below it are appended to `all`.
function(tests_find folder)
  get_directory_property(own DIRECTORY ${folder} TESTS)
  get_directory_property(below DIRECTORY ${folder} SUBDIRECTORIES)
  list(APPEND all ${own})
  foreach(one IN LISTS below)
    tests_find(${one})
  endforeach()
  set(all ${all} PARENT_SCOPE)
endfunction()
tests_find(${PROJECT_SOURCE_DIR}/tests)

# CMake sets properties of one folder's tests alone, ctest of all that it has read: this folder is
# the last. It begins with the highest COST, which is a test's last time in seconds unless it is set.
cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
set(cost 10000)
set(script "")
foreach(kind waiting computing browsing early)
  math(EXPR lanes "(${cores} + 1) / 2")
  if(NOT kind STREQUAL "computing")
    math(EXPR lanes "${lanes} * 2")
  endif()
  foreach(name IN LISTS ${kind})
    if(NOT name IN_LIST all)
      message(FATAL_ERROR "there is no test ${name}")
    endif()
    math(EXPR cost "${cost} - 1")
    math(EXPR lane "${cost} % ${lanes}")
    string(APPEND script "set_tests_properties(${name} PROPERTIES COST ${cost})\n")
    if(NOT kind STREQUAL "early")
      string(APPEND script "set_tests_properties(${name} PROPERTIES RESOURCE_LOCK ${kind}_${lane})\n")
    endif()
  endforeach()
endforeach()

# It checks that clients make progress, which a starved cluster cannot show, so it takes several slots.
# That many are free only at the start.
string(APPEND script "set_tests_properties(harness_test PROPERTIES COST 10000 PROCESSORS 3)\n")

# `tests/run --quick` runs the style checks and the unit tests that are in none of the lists above,
# except for these exhaustive ones, which take 3 to 10 s each.
set(exhaustive check_search_test check_test follower_test gate_live_test grid_keep_test
  grid_past_test grid_repair_test serve_test wal_crash_test wal_damage_test)
get_property(quick GLOBAL PROPERTY PARLEY_UNIT_TESTS)
list(REMOVE_ITEM quick ${waiting} ${computing} ${early} ${exhaustive})
list(JOIN quick " " quick)
string(APPEND script "set_tests_properties(${quick} docs_current_test docs_links_test
  tidy lint python_lint_test web_format_test web_layers_test web_lint_test web_types_test
  shell_lint_test PROPERTIES LABELS quick)\n")

file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/order.cmake "${script}")
set_directory_properties(PROPERTIES TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/order.cmake)
