# What a machine gets: by `cmake --install`, or as a Debian package for each role (admin/debs).
include(GNUInstallDirs)
set(UNITS lib/systemd/system)

# manual_page(PROGRAM SECTION WHAT COMPONENT): from the program's own --help.
function(manual_page program section what component)
  set(page ${CMAKE_CURRENT_BINARY_DIR}/${program}.${section})
  add_custom_command(OUTPUT ${page}.gz
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/manual $<TARGET_FILE:${program}> ${section} ${what} ${page}
    COMMAND gzip -9nf ${page}
    DEPENDS ${program} manual
    VERBATIM)
  add_custom_target(${program}_manual ALL DEPENDS ${page}.gz)
  install(FILES ${page}.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man${section} COMPONENT ${component})
endfunction()

foreach(daemon logd chatd)
  install(TARGETS ${daemon} RUNTIME COMPONENT ${daemon})
  install(FILES ${daemon}.service DESTINATION ${UNITS} COMPONENT ${daemon})
  # Two packages cannot have one file: each brings the user and the folder.
  install(FILES sysusers.conf DESTINATION lib/sysusers.d
    RENAME parley-${daemon}.conf COMPONENT ${daemon})
  install(FILES tmpfiles.conf DESTINATION lib/tmpfiles.d
    RENAME parley-${daemon}.conf COMPONENT ${daemon})
endforeach()
# logd@N.service runs node N on a machine with several nodes. It differs only in its paths.
file(READ logd.service unit)
string(REPLACE "log store" "log store, node %i" unit "${unit}")
string(REPLACE "logd.ini" "logd-%i.ini" unit "${unit}")
string(REPLACE "StateDirectory=parley" "StateDirectory=parley-%i" unit "${unit}")
file(GENERATE OUTPUT logd@.service CONTENT "${unit}")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS logd.service)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/logd@.service DESTINATION ${UNITS} COMPONENT logd)
manual_page(logd 8 "one node of Parley's log store" logd)
manual_page(chatd 8 "Parley's chat front-end" chatd)
install(DIRECTORY ${CMAKE_BINARY_DIR}/web/ DESTINATION ${CMAKE_INSTALL_DATADIR}/parley/web
  COMPONENT chatd)
install(FILES haproxy.cfg nginx.conf nginx-cache.conf
  DESTINATION ${CMAKE_INSTALL_DATADIR}/parley/proxy
  COMPONENT chatd)
install(TARGETS parley RUNTIME COMPONENT parley)
manual_page(parley 1 "manage a Parley cluster" parley)
install(FILES completion DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions
  RENAME parley COMPONENT parley)
install(FILES parley-backup-continuous.service parley-cert-renew.service parley-cert-renew.timer
  DESTINATION ${UNITS} COMPONENT parley)
install(FILES alerts.yml dashboard.json prometheus.yml
  DESTINATION ${CMAKE_INSTALL_DATADIR}/parley/watch COMPONENT parley)

install(PROGRAMS server/parley-server TYPE BIN COMPONENT server)
install(DIRECTORY server/parley_server DESTINATION share/parley COMPONENT server PATTERN __pycache__ EXCLUDE)
install(FILES server/parley-renew.service server/parley-renew.timer server/parley-agent.service
  server/parley-address.service DESTINATION ${UNITS} COMPONENT server)
set(page ${CMAKE_CURRENT_BINARY_DIR}/parley-server.8)
configure_file(server/parley-server.8 ${page} COPYONLY)
execute_process(COMMAND gzip -9nfk ${page} COMMAND_ERROR_IS_FATAL ANY)
install(FILES ${page}.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man8 COMPONENT server)

# The manual keeps the layout of the source tree, so that the links between its pages work.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/admin/docs DESTINATION ${CMAKE_INSTALL_DOCDIR}/admin
  COMPONENT parley FILES_MATCHING REGEX "\\.(md|png|svg|webp|jpg)$")
foreach(page
    README admin/README chatd/python/README
    chatd/ENCRYPTION chatd/PROTOCOL chatd/README chatd/REFERENCE chatd/files/README chatd/js/README chatd/web/README
    chatd/web/i18n/README jepsen/README jepsen/check/FORMAT log/FORMAT log/README raft/README raft/client/README
    tests/README tests/bench/README tests/lib/virtual/README tests/model/README tests/model/encryption/README)
  cmake_path(GET page PARENT_PATH folder)
  install(FILES ${PROJECT_SOURCE_DIR}/${page}.md DESTINATION ${CMAKE_INSTALL_DOCDIR}/${folder}
    COMPONENT parley)
endforeach()

# For other people's programs (raft/client/README.md): in no package, and installed when asked for.
set(LIBRARY COMPONENT library EXCLUDE_FROM_ALL)
install(TARGETS parley_log parley_raft ARCHIVE DESTINATION lib ${LIBRARY})
configure_file(parley.pc parley.pc @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/parley.pc DESTINATION lib/pkgconfig ${LIBRARY})
foreach(header
    log/base/base log/base/codec log/base/cost log/base/err log/base/level log/base/limits
    log/crypt/data_keys log/env/diag log/env/env log/env/env_uv
    log/store/store log/stream/entry log/stream/record log/stream/txn
    raft/client/client raft/program/cert raft/program/options raft/tls/tls raft/tls/tls_keys
    raft/wire/seed)
  cmake_path(GET header PARENT_PATH folder)
  install(FILES ${PROJECT_SOURCE_DIR}/${header}.h DESTINATION include/parley/${folder} ${LIBRARY})
endforeach()

include(debian.cmake)
