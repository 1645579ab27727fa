target_sources(parley_chat PRIVATE
  ldap_login.c
  op_password.c
  password_reset.c
  route_login.c)
