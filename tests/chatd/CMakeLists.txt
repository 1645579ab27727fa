# virtual_test(NAME LIBRARY FILE...): the test runs its cluster in one process, on virtual time.
function(virtual_test name library)
  parley_test(${name} chat "${library}" ${ARGN})
  target_link_libraries(${name} PRIVATE parley_test_virtual)
  set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT PARLEY_CLUSTER=virtual)
endfunction()

# chat_test(X_test LIBRARY FILE...): the same, and X_process_soak repeats all cases on real processes.
function(chat_test name library)
  virtual_test(${name} "${library}" ${ARGN})
  string(REGEX REPLACE "_test$" _process_soak twin ${name})
  parley_add_test(${twin} soak COMMAND ${name} -j1 NEEDS ${name} sanitized)
endfunction()

parley_test(ids_test unit parley_chat
  proto/ids_test.c)
parley_test(health_checks_test unit parley_chat
  health/health_checks_test.c)
parley_test(life_cycle_test unit parley_chat
  db/life_cycle_test.c)
target_compile_definitions(life_cycle_test PRIVATE PARLEY_SOURCE="${CMAKE_SOURCE_DIR}")
parley_test(position_test unit parley_chat
  proto/position_test.c)
parley_test(recurrence_test unit parley_chat
  proto/recurrence_test.c)
parley_test(chat_frame_test unit parley_chat
  proto/frame_test.c)
parley_test(front_config_test unit parley_chat
  config/config_test.c)
parley_test(metrics_test unit parley_chat
  metrics_test.c)
parley_test(chatd_test process parley_chat
  chatd_test.c)
add_dependencies(chatd_test chatd)
parley_test(https_test process parley_raft
  ${CMAKE_SOURCE_DIR}/admin/certs/authority.c
  ${CMAKE_SOURCE_DIR}/admin/cli/output.c
  net/https_test.c)
add_dependencies(https_test chatd)
target_link_libraries(https_test PRIVATE PkgConfig::SSL)
parley_test(cert_keeper_test unit parley_chat
  ${CMAKE_SOURCE_DIR}/admin/certs/authority.c
  ${CMAKE_SOURCE_DIR}/admin/cli/output.c
  config/cert_keeper_test.c)
target_link_libraries(cert_keeper_test PRIVATE parley_sim)
parley_test(args_test unit parley_chat
  proto/args_test.c)

parley_test(value_test unit parley_chat
  proto/value_same.c
  proto/value_test.c)
parley_test(mail_test unit parley_chat
  mail/mail_test.c)
parley_test(smtp_test process parley_chat
  mail/smtp_test.c)
target_compile_definitions(smtp_test PRIVATE PARLEY_SOURCE="${CMAKE_SOURCE_DIR}")
parley_fuzz(mail_fuzz parley_chat 3000
  mail/mail_fuzz.c)
parley_test(notify_test unit parley_chat
  notify/notify_test.c)
target_compile_definitions(notify_test PRIVATE PARLEY_SOURCE="${CMAKE_SOURCE_DIR}")
parley_test(egress_test unit parley_chat
  net/egress_test.c)
parley_test(outgoing_test process parley_chat
  net/outgoing_test.c)
parley_test(outbound_proxy_test process "parley_chat;PkgConfig::SSL"
  net/outbound_proxy_test.c
  net/tinyproxy.c)
parley_fuzz(chat_frame_fuzz parley_chat 15000
  proto/frame_fuzz.c
  proto/value_same.c)
parley_test(http_head_test unit parley_chat
  net/http_head_test.c)
parley_fuzz(http_head_fuzz parley_chat 60000
  net/http_head_fuzz.c)
parley_fuzz(http_chunks_fuzz parley_chat 10000
  net/http_chunks_fuzz.c)
parley_fuzz(s3_credentials_fuzz parley_chat 10000
  files/s3_credentials_fuzz.c)
parley_fuzz(compress_fuzz parley_chat 3000
  net/compress_fuzz.c)
parley_test(compress_test process parley_chat
  net/compress_test.c
  net/tls_proxy.c
  net/transport_fixture.c)
parley_test(transport_test process parley_chat
  net/tls_proxy.c
  net/transport_fixture.c
  net/transport_test.c)
parley_test(wss_test process parley_chat
  net/tls_proxy.c
  net/transport_fixture.c
  net/wss_test.c)
# Two independent JOSE libraries make the tokens that these tests verify, and verify ours.
pkg_check_modules(CJOSE REQUIRED IMPORTED_TARGET cjose)
pkg_check_modules(JWT REQUIRED IMPORTED_TARGET libjwt)
parley_test(jwt_test unit "parley_chat;PkgConfig::CJOSE;PkgConfig::JWT"
  proto/jwt_test.c)
parley_test(auth_test unit "parley_chat;PkgConfig::JWT"
  client/auth_test.c)
parley_fuzz(auth_fuzz parley_chat 20000
  client/auth_fuzz.c)
parley_test(oidc_token_test unit "parley_chat;PkgConfig::CJOSE"
  sso/oidc_token_test.c)
parley_fuzz(oidc_fuzz parley_chat 12000
  sso/oidc_fuzz.c)
parley_test(transport_http_test process parley_chat
  net/tls_proxy.c
  net/transport_fixture.c
  net/transport_http_test.c)
parley_test(transport_api_test process parley_chat
  net/tls_proxy.c
  net/transport_api_test.c
  net/transport_fixture.c)
parley_test(ws_client_test process parley_chat
  net/tls_proxy.c
  net/transport_fixture.c
  client/ws_client_test.c)
target_link_libraries(ws_client_test PRIVATE parley_sim)
parley_test(proxy_test process parley_chat
  net/proxy_test.c
  net/tls_proxy.c
  net/transport_fixture.c)
parley_test(transport_chaos_test process parley_chat
  net/tls_proxy.c
  net/transport_chaos_test.c
  net/transport_fixture.c)
# The same over TLS. Left out: what a proxy that reads ahead takes away from a slow reader.
# Of the plain WebSockets what happens to their frames.
set(tls_transport "*/@(a_message_in*|frames_may*|a_client_that_does*|a_close_of*|a_large*|a_drain*|a_text*)")
set(tls_transport_http "*/!(a_slow*|a_stream_that*)")
set(tls_transport_api ${tls_transport_http})
set(tls_transport_chaos ${tls_transport_http})
set(tls_compress "*/@(large_messages*|every_form*)")
foreach(name compress transport transport_http transport_api transport_chaos)
  parley_add_test(${name}_tls_test process COMMAND ${name}_test -j1 --filter ${tls_${name}}
    ENV PARLEY_TLS=1 NEEDS ${name}_test)
endforeach()
chat_test(protocol_test parley_chat
  lib/people.c
  protocol_test.c)
chat_test(about_test parley_chat
  messages/about_test.c
  lib/people.c)
chat_test(block_test parley_chat
  users/block_test.c
  lib/people.c)
chat_test(device_test parley_chat
  accounts/device_test.c
  lib/people.c)
chat_test(keys_test parley_chat
  keys/keys_test.c
  lib/browser.c
  lib/people.c)
parley_fuzz(chat_keys_fuzz parley_chat 3000
  keys/signatures_fuzz.c)
chat_test(me_test parley_chat
  users/me_test.c
  lib/people.c)
chat_test(call_test parley_chat
  calls/call_test.c
  lib/people.c)
chat_test(note_test parley_chat
  sync/note_test.c
  lib/people.c)
chat_test(inputs_test parley_chat
  rpc/inputs_test.c
  lib/people.c)
chat_test(groups_test parley_chat
  groups/groups_test.c
  lib/people.c)
chat_test(encryption_test parley_chat
  groups/encryption_test.c
  lib/browser.c
  lib/people.c)
chat_test(edit_privacy_test parley_chat
  messages/edit_privacy_test.c
  lib/people.c)
chat_test(fold_test parley_chat
  messages/fold_test.c
  lib/people.c)
chat_test(forward_test parley_chat
  messages/forward_test.c
  lib/people.c)
chat_test(thread_test parley_chat
  lib/people.c
  messages/thread_test.c)
chat_test(hist_test parley_chat
  messages/hist_test.c
  lib/people.c)
# Plays the client library and the connection: named before the libraries that have them.
parley_test(room_test unit parley_chat
  chat/room_test.c)
target_link_libraries(room_test PRIVATE parley_sim)
# The operations also link the HTTP routes, and with them the real connection. The test's comes first.
target_link_options(room_test PRIVATE LINKER:--allow-multiple-definition,--wrap=summary_create)
parley_test(response_test unit parley_chat
  opensearch/response_test.c)
parley_fuzz(response_fuzz parley_chat 3000
  opensearch/response_fuzz.c)
parley_test(index_test unit parley_chat
  search/index_test.c)
parley_test(indexer_test simulation parley_chat
  search/indexer_test.c)
target_link_libraries(indexer_test PRIVATE parley_sim_grid)
parley_test(query_test unit parley_chat
  search/query_test.c)
parley_fuzz(query_fuzz parley_chat 3000
  search/query_fuzz.c)
virtual_test(search_test parley_chat
  lib/people.c
  search/search_test.c)
chat_test(seen_test parley_chat
  lib/people.c
  messages/seen_test.c)
chat_test(account_test parley_chat
  accounts/account_test.c
  lib/browser.c
  lib/people.c)
chat_test(console_test parley_chat
  admin/console_test.c
  lib/browser.c
  lib/people.c
  lib/receiver.c)
chat_test(audit_log_test parley_chat
  moderation/audit_log_test.c
  lib/browser.c
  lib/people.c)
# Plays the client library.
parley_test(audit_test unit parley_chat
  db/audit_test.c)
target_link_options(audit_test PRIVATE LINKER:--allow-multiple-definition)
parley_test(challenge_test unit parley_sim_grid
  accounts/challenge_test.c)
target_link_libraries(challenge_test PRIVATE parley_chat)
chat_test(passkey_test parley_chat
  lib/authenticator.c
  lib/browser.c
  accounts/passkey_test.c
  lib/people.c)
target_link_libraries(passkey_test PRIVATE PkgConfig::CRYPTO)
target_link_options(passkey_test PRIVATE LINKER:--wrap=browser_log_in)
parley_fuzz(passkey_fuzz parley_chat 12000
  accounts/passkey_fuzz.c)
parley_test(totp_test unit parley_chat
  accounts/totp_test.c
  lib/oathtool.c)
parley_fuzz(totp_fuzz parley_chat 5000
  accounts/totp_fuzz.c)
chat_test(second_factor_test parley_chat
  accounts/second_factor_test.c
  lib/authenticator.c
  lib/browser.c
  lib/oathtool.c
  lib/people.c)
target_link_libraries(second_factor_test PRIVATE PkgConfig::CRYPTO)
virtual_test(qr_login_test parley_chat
  accounts/qr_login_test.c
  lib/browser.c
  lib/oathtool.c
  lib/people.c)
virtual_test(signin_test parley_chat
  lib/browser.c
  lib/people.c
  accounts/signin_test.c)
chat_test(welcome_test parley_chat
  lib/browser.c
  lib/people.c
  accounts/welcome_test.c)
chat_test(visibility_test parley_chat
  lib/browser.c
  lib/people.c
  live/visibility_test.c)
parley_test(sends_test unit parley_chat
  live/sends_test.c)
virtual_test(repair_test parley_sim_grid
  groups/repair_test.c
  lib/people.c)
target_link_libraries(repair_test PRIVATE parley_chat)
virtual_test(group_channels_test parley_chat
  lib/authenticator.c
  lib/browser.c
  lib/examples.c
  lib/people.c
  lib/receiver.c
  outbox/writes.c
  usergroups/group_channels_test.c)
target_link_libraries(group_channels_test PRIVATE PkgConfig::CRYPTO)
target_link_options(group_channels_test PRIVATE LINKER:--wrap=client_txn)
foreach(name consistency_test interruption_test outbox_test)
  virtual_test(${name} parley_chat
    lib/authenticator.c
    lib/browser.c
    lib/examples.c
    lib/people.c
    lib/receiver.c
    outbox/${name}.c
    outbox/writes.c)
  target_link_libraries(${name} PRIVATE PkgConfig::CRYPTO)
  target_link_options(${name} PRIVATE LINKER:--wrap=client_txn)
endforeach()
parley_test(throughput_test simulation parley_sim_grid
  ${PROJECT_SOURCE_DIR}/admin/backup/transfer.c
  ../raft/grid_rig.c
  throughput_test.c)
target_link_libraries(throughput_test PRIVATE parley_chat)
parley_test(task_test unit parley_chat
  task/task_test.c)
parley_test(db_test unit parley_sim_grid
  db/db_test.c)
target_link_libraries(db_test PRIVATE parley_chat)
parley_test(directory_test unit parley_sim_grid
  db/directory_test.c)
target_link_libraries(directory_test PRIVATE parley_chat)
virtual_test(hooks_test parley_chat
  lib/browser.c
  bots/hooks_test.c
  lib/people.c
  lib/receiver.c)
target_compile_definitions(hooks_test PRIVATE PARLEY_SOURCE="${CMAKE_SOURCE_DIR}")
virtual_test(actions_test parley_chat
  bots/actions_test.c
  lib/people.c)
chat_test(preview_test parley_chat
  lib/people.c
  previews/preview_test.c
  lib/receiver.c)
parley_fuzz(page_fuzz parley_chat 9000
  previews/page_fuzz.c)
chat_test(trace_test parley_chat
  lib/people.c
  live/trace_test.c)
chat_test(files_test parley_chat
  files/files_rig.c
  files/files_test.c
  lib/people.c
  lib/receiver.c)
target_compile_definitions(files_test PRIVATE
  PARLEY_SOURCE="${CMAKE_SOURCE_DIR}"
  PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
virtual_test(file_lifecycle_test parley_chat
  files/file_lifecycle_test.c
  files/files_rig.c
  lib/people.c)
target_link_options(file_lifecycle_test PRIVATE
  LINKER:--wrap=db_commit,--wrap=db_query,--wrap=quota_take,--wrap=s3_upload_step)
if(EXISTS ${MINIO})
  parley_test(s3_test process parley_chat
    files/files_rig.c
    lib/people.c
    files/s3_test.c)
  target_compile_definitions(s3_test PRIVATE MINIO="${MINIO}")
else()
  parley_add_test(s3_test process COMMAND sh -c "echo needs MinIO && exit 77")
endif()
virtual_test(deletion_faults_test parley_chat
  files/files_rig.c
  lib/people.c
  messages/deletion_faults_test.c)
target_link_options(deletion_faults_test PRIVATE LINKER:--wrap=db_get,--wrap=call_read_chat)
chat_test(http_test parley_chat
  rpc/http_test.c
  lib/people.c)
target_compile_definitions(http_test PRIVATE
  PARLEY_SOURCE="${CMAKE_SOURCE_DIR}"
  PARLEY_PROGRAMS="${CMAKE_BINARY_DIR}")
virtual_test(rates_test parley_chat
  lib/people.c
  limits/rates_test.c)
virtual_test(ops_chaos_test parley_chat
  ops_chaos_test.c)
virtual_test(chaos_test parley_chat
  chaos_person.c
  chaos_test.c
  lib/people.c)
virtual_test(counts_test parley_chat
  live/counts_device.c
  live/counts_model.c
  live/counts_test.c)
chat_test(reference_test parley_chat
  lib/authenticator.c
  lib/browser.c
  lib/examples.c
  lib/people.c
  lib/receiver.c
  lib/store_walk.c
  rpc/reference_test.c)
target_link_libraries(reference_test PRIVATE PkgConfig::CRYPTO)
target_compile_definitions(reference_test PRIVATE PARLEY_SOURCE="${CMAKE_SOURCE_DIR}")
chat_test(reports_test parley_chat
  lib/people.c
  moderation/reports_test.c)
virtual_test(rpc_test parley_chat
  lib/people.c
  rpc/rpc_test.c)
chat_test(guards_test parley_chat
  lib/browser.c
  lib/people.c
  lib/receiver.c
  rpc/guards_test.c)
add_executable(guard_table
  rpc/guard_table.c)
target_link_libraries(guard_table PRIVATE parley_chat)
parley_add_test(guard_table_test unit
  COMMAND guard_table check ${CMAKE_SOURCE_DIR}/admin/docs/security.md NEEDS guard_table)
add_custom_target(security_page
  COMMAND guard_table write ${CMAKE_SOURCE_DIR}/admin/docs/security.md)
add_executable(print_openapi EXCLUDE_FROM_ALL
  rpc/print_openapi.c)
target_link_libraries(print_openapi PRIVATE parley_chat)
add_custom_target(openapi
  COMMAND print_openapi > ${CMAKE_SOURCE_DIR}/chatd/openapi.json)
add_dependencies(protocol security_page openapi)
chat_test(rights_test parley_chat
  lib/people.c
  rpc/rights_test.c)
parley_test(slack_test unit parley_chat
  bots/slack_event_test.c
  bots/slack_test.c
  slack/convert_test.c)
target_link_options(slack_test PRIVATE LINKER:--wrap=db_query)
add_executable(convert_lines
  slack/convert_lines.c)
target_link_libraries(convert_lines PRIVATE parley_chat)
parley_add_test(slack_property_test unit
  COMMAND ${NODE} ${CMAKE_CURRENT_SOURCE_DIR}/slack/property.test.mjs
  ENV CONVERT=$<TARGET_FILE:convert_lines> NEEDS convert_lines)
parley_fuzz(slack_fuzz parley_chat 3000
  bots/slack_fuzz.c)
parley_fuzz(retry_fuzz parley_chat 10000
  notify/retry_fuzz.c)
parley_fuzz(stun_fuzz parley_chat 20000
  doctor/stun_fuzz.c)
parley_test(words_test unit parley_chat
  proto/words_test.c)
target_compile_definitions(words_test PRIVATE PARLEY_SOURCE="${CMAKE_SOURCE_DIR}")
chat_test(silence_test parley_chat
  lib/people.c
  moderation/silence_test.c)
virtual_test(slow_reader_test parley_chat
  live/slow_reader_test.c)
parley_add_test(python_client_test unit
  COMMAND python3 -W ignore ${CMAKE_CURRENT_SOURCE_DIR}/python_client_test.py -v)
virtual_test(hist_batch_test parley_chat
  lib/browser.c
  lib/people.c
  messages/hist_batch_test.c
  timing/scene.c)
virtual_test(burst_test parley_chat
  lib/browser.c
  lib/people.c
  timing/burst_test.c
  timing/scene.c)
virtual_test(spare_test parley_chat
  lib/browser.c
  lib/people.c
  timing/scene.c
  timing/spare_test.c)
virtual_test(invitation_test parley_chat
  lib/browser.c
  lib/people.c
  timing/invitation_test.c
  timing/scene.c)
virtual_test(expiry_test parley_chat
  lib/browser.c
  lib/people.c
  timing/expiry_test.c
  timing/scene.c)
target_link_options(expiry_test PRIVATE LINKER:--wrap=fgets,--wrap=isatty,--wrap=tcgetpgrp)
virtual_test(health_test parley_chat
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/health_test.c
  timing/scene.c)
target_link_options(health_test PRIVATE LINKER:--wrap=db_commit)
virtual_test(outage_test parley_chat
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/outage_test.c
  timing/scene.c)
target_link_options(outage_test PRIVATE LINKER:--wrap=db_commit,--wrap=client_claim)
virtual_test(upgrade_test parley_chat
  lib/browser.c
  lib/people.c
  timing/scene.c
  timing/upgrade_test.c)
target_link_options(upgrade_test PRIVATE LINKER:--wrap=survey_all_know,--wrap=client_claim,--wrap=record_write)
virtual_test(edit_level_test parley_chat
  lib/browser.c
  lib/people.c
  timing/edit_level_test.c
  timing/scene.c)
target_link_options(edit_level_test PRIVATE LINKER:--wrap=survey_all_know)
virtual_test(namespaces_test parley_chat
  lib/browser.c
  lib/people.c
  streams/namespaces_test.c)
target_link_options(namespaces_test PRIVATE LINKER:--wrap=client_query,--wrap=worker_create)
virtual_test(oidc_refresh_test "parley_chat;PkgConfig::CJOSE"
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/oidc_refresh_test.c
  timing/scene.c)
virtual_test(interleaving_test parley_chat
  lib/browser.c
  lib/people.c
  timing/interleaving_test.c
  timing/scene.c)
virtual_test(receipts_test parley_chat
  lib/browser.c
  lib/people.c
  timing/receipts_test.c
  timing/scene.c)
virtual_test(reaction_list_test parley_chat
  lib/browser.c
  lib/people.c
  timing/reaction_list_test.c
  timing/scene.c)
target_link_options(reaction_list_test PRIVATE LINKER:--wrap=client_query)
virtual_test(unread_test parley_chat
  lib/browser.c
  lib/people.c
  timing/scene.c
  timing/unread_test.c)
target_link_options(unread_test PRIVATE LINKER:--wrap=client_query)
virtual_test(propagation_test parley_chat
  lib/browser.c
  lib/people.c
  timing/propagation_test.c
  timing/scene.c)
virtual_test(push_call_test parley_chat
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/push_call_test.c
  timing/scene.c)
target_link_options(push_call_test PRIVATE LINKER:--wrap=webpush_encrypt)
virtual_test(grants_test parley_chat
  lib/authenticator.c
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/grants_test.c
  timing/scene.c)
target_link_options(grants_test PRIVATE LINKER:--wrap=webpush_encrypt,--wrap=client_level)
virtual_test(push_retry_test parley_chat
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/push_retry_test.c
  timing/scene.c)
virtual_test(push_fanout_test parley_chat
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/push_fanout_test.c
  timing/scene.c)
target_link_options(push_fanout_test PRIVATE
  LINKER:--wrap=client_query,--wrap=db_watch_start,--wrap=deliveries_have_capacity,--wrap=webpush_encrypt)
virtual_test(group_mentions_test parley_chat
  lib/browser.c
  lib/people.c
  timing/group_mentions_test.c
  timing/scene.c)
virtual_test(large_thread_test parley_chat
  lib/browser.c
  lib/people.c
  timing/large_thread_test.c
  timing/scene.c)
target_link_options(large_thread_test PRIVATE
  LINKER:--wrap=client_query,--wrap=client_txn,--wrap=survey_all_know)
virtual_test(mention_list_test parley_chat
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/mention_list_test.c
  timing/scene.c)
virtual_test(pins_test parley_chat
  lib/browser.c
  lib/people.c
  timing/pins_test.c
  timing/scene.c)
target_link_options(pins_test PRIVATE LINKER:--wrap=send_check_pins,--wrap=rpc_read_chat)
virtual_test(stream_follow_test parley_chat
  lib/browser.c
  lib/people.c
  streams/follow_test.c)
target_link_options(stream_follow_test PRIVATE LINKER:--wrap=client_query)
parley_fuzz(prefix_position_fuzz parley_chat 10000
  streams/position_fuzz.c)
virtual_test(stream_lifetime_test parley_chat
  lib/browser.c
  lib/people.c
  streams/stream_lifetime_test.c)
target_link_options(stream_lifetime_test PRIVATE LINKER:--wrap=db_expiry_ms)
virtual_test(pipelining_test parley_chat
  lib/browser.c
  lib/people.c
  streams/pipelining_test.c)
virtual_test(streams_test parley_chat
  lib/browser.c
  lib/people.c
  streams/streams_test.c)
target_link_options(streams_test PRIVATE LINKER:--wrap=client_query,--wrap=client_txn)
virtual_test(retry_test parley_chat
  lib/browser.c
  lib/people.c
  rpc/retry_test.c
  timing/scene.c)
target_link_options(retry_test PRIVATE LINKER:--wrap=client_txn)
virtual_test(unknown_test parley_chat
  lib/browser.c
  lib/people.c
  rpc/unknown_test.c)
target_link_options(unknown_test PRIVATE LINKER:--wrap=client_cluster)
virtual_test(timers_test parley_chat
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/scene.c
  timing/timers_test.c)
target_link_options(timers_test PRIVATE LINKER:--wrap=client_query,--wrap=db_commit,--wrap=timers_wake)
virtual_test(hidden_groups_test parley_chat
  lib/browser.c
  lib/people.c
  lib/receiver.c
  timing/hidden_groups_test.c
  timing/scene.c)
target_link_options(hidden_groups_test PRIVATE LINKER:--wrap=db_expiry_ms,--wrap=client_query)
virtual_test(retention_week_test parley_chat
  lib/browser.c
  lib/people.c
  timing/retention_week_test.c
  timing/scene.c)
virtual_test(repeating_test parley_chat
  lib/browser.c
  lib/people.c
  timing/repeating_test.c
  timing/scene.c)
target_link_options(repeating_test PRIVATE LINKER:--wrap=db_commit)

# These tests are in JavaScript, and run on real processes.
web_tests(process sanitized bots/approvals bots/bolt bots/slack_apps limits/waiting live/permit)
parley_needs(web_bolt_test build:chatd)
web_test(compression_test browser net/compression sanitized)
web_test(drafts_test process sync/drafts sanitized)
web_test(inbox_test process sync/inbox sanitized)
web_test(lean_test process sync/lean sanitized)
web_test(lean_soak soak sync/lean sanitized)
web_test(usergroups_test process usergroups/usergroups sanitized)
web_test(custom_emoji_test process users/emoji sanitized)

include(real_processes.cmake)
