target_sources(parley_chat PRIVATE
  oidc.c
  oidc_account.c
  oidc_call.c
  oidc_claims.c
  oidc_enter.c
  oidc_groups.c
  oidc_issuers.c
  oidc_keys.c
  oidc_lease.c
  oidc_link.c
  oidc_login.c
  oidc_rule.c
  oidc_session.c
  oidc_provider.c)
