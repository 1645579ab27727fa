# admin/check/: parley check, which compares derived data with its source.
target_sources(parley PRIVATE
  chat_rules.c
  check.c
  checker.c
  org_rules.c
  user_rules.c)
