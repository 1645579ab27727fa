target_sources(parley_chat PRIVATE
  check_ldap.c
  check_oidc.c
  check_opensearch.c
  check_proxy.c
  check_push.c
  check_s3.c
  check_smtp.c
  check_turn.c
  doctor.c
  probe.c
  op_push_check.c
  report.c
  route_connection.c
  stun.c
  tcp_probe.c)
