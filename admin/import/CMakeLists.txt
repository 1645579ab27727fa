# admin/import/: `parley import`. Begin with import.h.
target_sources(parley PRIVATE
  accounts.c
  archive.c
  chats.c
  csv.c
  email_columns.c
  emails.c
  emoji.c
  erased.c
  events.c
  followers.c
  from_mattermost.c
  from_slack.c
  import.c
  json_split.c
  later/account_access.c
  later/chat_access.c
  later/usernames.c
  locate.c
  markup.c
  members.c
  name_conflict.c
  original_times.c
  owners.c
  slack_messages.c
  plan.c
  provided.c
  recognize.c
  replace.c
  report.c
  stage.c
  stored.c
  values.c
  zip.c)
target_link_libraries(parley PRIVATE
  BZip2::BZip2 PkgConfig::ZLIB)
