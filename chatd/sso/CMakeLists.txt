target_sources(parley_chat PRIVATE
  oidc.c
  oidc_claims.c
  oidc_keys.c
  oidc_link.c
  oidc_session.c
  oidc_signin.c
  oidc_talk.c)
