# raft/: the same streams on many disks. Knows no chat.
add_library(parley_raft STATIC
  program/cert.c
  program/cert_watch.c
  program/command_options.c
  program/commands.c
  program/typo.c
  program/data_key_file.c
  program/device.c
  program/drill.c
  program/logging.c
  program/ops.c
  program/process.c
  program/options.c
  program/report.c
  program/resources.c
  program/set_aside.c
  program/settings.c
  program/shared_settings.c
  program/small_file.c
  program/start.c
  program/table.c
  program/version.c
  tls/tls.c
  tls/tls_keys.c
  tls/tls_error.c
  wire/cut.c
  wire/deadline.c
  wire/denylist.c
  wire/frame.c
  wire/identity.c
  wire/links_msg.c
  wire/map_txn.c
  wire/placement.c
  wire/seed.c
  wire/supersedes.c
  wire/window.c
  wire/wire.c
  gate/gate.c
  gate/gate_defer.c
  gate/gate_follow.c
  gate/gate_in.c
  gate/gate_install.c
  gate/gate_io.c
  gate/gate_lead.c
  gate/gate_log.c
  gate/gate_members.c
  gate/gate_msg.c
  gate/gate_open.c
  gate/gate_out.c
  gate/gate_snapshot_send.c
  gate/gate_notify.c
  gate/gate_trim.c
  gate/gate_view.c
  gate/gate_vote.c
  client/assignment.c
  client/client.c
  client/client_answer.c
  client/client_backup.c
  client/client_bulk.c
  client/client_call.c
  client/client_choice.c
  client/client_claim.c
  client/client_cold.c
  client/client_conn.c
  client/client_cut.c
  client/client_feed.c
  client/client_hold.c
  client/client_lane.c
  client/client_meter.c
  client/client_relay.c
  client/client_replace.c
  client/client_resize.c
  client/client_route.c
  client/client_share.c
  client/client_tail.c
  client/feed_overlap.c
  client/isolation.c
  client/layout.c
  client/node_groups.c
  client/regions.c
  client/read_ahead.c
  client/resize.c
  client/resize_add.c
  client/status_poll.c
  client/spread.c
  part/confirm.c
  part/election_log.c
  part/history.c
  part/part.c
  part/part_apply.c
  part/part_boot.c
  part/part_clock.c
  part/part_disk.c
  part/part_install.c
  part/part_keep.c
  part/part_lead.c
  part/part_members.c
  part/part_move.c
  part/part_propose.c
  part/part_read.c
  part/part_stop.c
  part/rotation.c
  part/scheduler.c
  cold/monitor.c
  cold/mover.c
  cold/mover_commit.c
  cold/mover_peers.c
  cold/mover_scan.c
  cold/scrub.c
  serve/rights.c
  serve/serve.c
  serve/serve_cut.c
  serve/serve_relay.c
  serve/serve_request.c
  serve/serve_rows.c
  serve/sessions.c
  serve/tails.c
  serve/tails_point.c
  node/balance.c
  node/folder_keys.c
  node/install.c
  node/install_fetch.c
  node/install_source.c
  node/links.c
  node/links_in.c
  node/links_out.c
  node/links_queue.c
  node/links_send.c
  node/node.c
  node/node_clock.c
  node/node_cold.c
  node/node_disk.c
  node/node_bootstrap.c
  node/node_fence.c
  node/node_keys.c
  node/node_local.c
  node/node_map.c
  node/node_member.c
  node/node_past.c
  node/node_place.c
  node/node_restore.c
  node/node_stop.c
  node/node_turn.c
  node/offline.c
  node/overwritten.c
  node/seen.c
  node/status.c
  node/status_metrics.c
  node/timing.c
  config.c)
target_link_libraries(parley_raft PUBLIC
  parley_log
  PkgConfig::JANSSON
  PkgConfig::MHD
  PkgConfig::SSL
  m)
target_link_libraries(parley_raft PRIVATE
  parley::libraft)

# A project that includes this one may lack libcurl. It then gets the library above, but no logd.
pkg_check_modules(CURL IMPORTED_TARGET GLOBAL libcurl)
if(NOT CURL_FOUND AND PROJECT_IS_TOP_LEVEL)
  message(FATAL_ERROR "libcurl is missing: run `admin/install run`")
elseif(NOT CURL_FOUND)
  return()
endif()

# Outgoing HTTP requests and S3, for logd and chatd.
add_library(parley_s3 STATIC
  http/authorities.c
  http/network.c
  http/outbound_proxy.c
  http/url.c
  s3/bucket.c
  s3/credentials.c
  s3/lifecycle.c
  s3/operations.c
  s3/request.c
  s3/s3_store.c
  s3/xml.c)
target_link_libraries(parley_s3 PUBLIC
  parley_raft
  PkgConfig::CURL)

# The version and commit of a program (program/version.h).
set(version ${PROJECT_BINARY_DIR}/version)
add_custom_command(OUTPUT ${version}.c
  COMMAND ${PROJECT_SOURCE_DIR}/admin/version ${PROJECT_BINARY_DIR}
  DEPENDS ${PROJECT_SOURCE_DIR}/admin/version
  DEPFILE ${version}.d
  COMMENT "Checking the version"
  VERBATIM)
add_library(parley_version OBJECT
  ${version}.c)
target_link_libraries(parley_version PRIVATE
  parley_flags)

add_executable(logd
  logd.c)
target_link_libraries(logd PRIVATE
  parley_s3
  parley_version)
