# admin/users/: the commands for users, bots, invitations, organization settings and the audit log.
target_sources(parley PRIVATE
  audit.c
  bot_add.c
  bot_list.c
  bot_setup.c
  bot_token.c
  bot_actions.c
  command_add.c
  hook_add.c
  invite.c
  org.c
  org_profile.c
  page_url.c
  people.c
  sso.c
  token.c
  trace.c
  user_activate.c
  user_change.c
  user_format.c
  user_identity.c
  user_list.c
  user_reset.c
  user_role.c
  user_show.c
  user_silence.c
  usergroup.c)
