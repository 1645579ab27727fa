target_sources(parley_chat PRIVATE
  group_sync.c
  job.c
  ldap_sync.c
  managed.c
  oidc_account_sync.c
  oidc_sync.c)
