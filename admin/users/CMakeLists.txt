# admin/users/: the commands for users, bots, invitations, organization settings and the audit log.
target_sources(parley PRIVATE
  audit.c
  audit_text.c
  bot.c
  invite.c
  org.c
  people.c
  trace.c
  user.c
  user_link.c
  user_list.c)
