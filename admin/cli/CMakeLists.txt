# admin/cli/: what all commands share: options, output, and the connection to the cluster.
target_sources(parley PRIVATE
  audit.c
  cli.c
  cold_options.c
  confirm.c
  dates.c
  find_chat.c
  installed.c
  machine.c
  memory_file.c
  key_option.c
  link.c
  output.c
  prompt.c
  removed_flags.c
  replace_file.c
  output_table.c
  survey_ask.c
  sync.c)
target_sources(parley_status PRIVATE
  survey.c)

include(GNUInstallDirs)
file(RELATIVE_PATH web_from_bin
  ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_DATADIR}/parley/web)
set_source_files_properties(installed.c TARGET_DIRECTORY parley PROPERTIES
  COMPILE_DEFINITIONS WEB_FROM_BIN="${web_from_bin}")
