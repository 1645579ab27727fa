# admin/: the operators' command. Sees raft/client/client.h and what chatd/ says of chats and tokens.
add_executable(parley
  act_words.c
  acts.c
  audit.c
  authority.c
  bare.c
  bench_age.c
  bench_append.c
  bench_back.c
  bench_chat.c
  bench_company.c
  bench_count.c
  bench_failover.c
  bench_fan.c
  bench_files.c
  bench_search.c
  bot.c
  ca.c
  chat.c
  count.c
  crowd.c
  dev.c
  dev_certs.c
  dev_https.c
  form.c
  installed.c
  invite.c
  keep.c
  log.c
  log_dump.c
  measure.c
  org.c
  parley.c
  people.c
  record.c
  setup.c
  table.c
  terminal.c
  trace.c
  user.c
  user_link.c
  user_list.c
  victim.c)
target_link_libraries(parley PRIVATE
  parley_chat
  parley_status)

# What `parley status` concludes. The fault harness and the simulator check that very code.
add_library(parley_status STATIC
  cli.c
  survey.c)
target_link_libraries(parley_status PUBLIC
  parley_raft)

include(GNUInstallDirs)
file(RELATIVE_PATH web_from_bin
  ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_DATADIR}/parley/web)
set_source_files_properties(installed.c PROPERTIES
  COMPILE_DEFINITIONS WEB_FROM_BIN="${web_from_bin}")
add_subdirectory(backup)
add_subdirectory(cluster)
add_subdirectory(data)
add_subdirectory(import)
