# jepsen/check/: histories, and the checkers that judge them.
add_library(parley_check STATIC
  availability.c
  book.c
  check.c
  check_cursor.c
  check_enough.c
  check_follow.c
  check_health.c
  check_inbox.c
  check_keys.c
  check_member.c
  check_once.c
  check_online.c
  check_order.c
  check_progress.c
  check_records.c
  check_replicas.c
  check_shared.c
  check_version.c
  check_works.c
  describe.c
  edn.c
  history.c
  history_read.c
  line.c
  map.c
  report.c
  report_findings.c
  report_series.c
  sweep.c)
target_link_libraries(parley_check PUBLIC
  parley_log
  PkgConfig::JANSSON)

# Separate, because it needs the client library and a part of `parley`.
add_library(parley_status_probe STATIC
  status_probe.c)
target_link_libraries(parley_status_probe PUBLIC
  parley_status)

# The page is part of the program.
set(page ${CMAKE_CURRENT_SOURCE_DIR}/report.html)
# In depend mode, ccache does not notice .incbin, so the command must change with the page.
file(MD5 ${page} page_hash)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${page})
set_property(SOURCE report.c PROPERTY
  COMPILE_DEFINITIONS REPORT_PAGE="${page}" REPORT_PAGE_HASH=${page_hash})
