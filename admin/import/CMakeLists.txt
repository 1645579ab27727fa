# admin/import/: `parley import`. Begin with import.h.
target_sources(parley PRIVATE
  accounts.c
  archive.c
  chats.c
  csv.c
  download.c
  email_columns.c
  emails.c
  emoji.c
  erased.c
  events.c
  fields.c
  followers.c
  import.c
  json_split.c
  later/account_access.c
  later/chat_access.c
  later/usernames.c
  links.c
  locate.c
  members.c
  name_conflict.c
  original_times.c
  owners.c
  photos.c
  plan.c
  preferences.c
  provided.c
  replace.c
  report.c
  sources/from_mattermost.c
  sources/from_slack.c
  sources/markup.c
  sources/recognize.c
  sources/slack_messages.c
  stage.c
  stored.c
  values.c
  zip.c)
target_link_libraries(parley PRIVATE
  BZip2::BZip2 PkgConfig::ZLIB)
# fields.c notes which fields of an archive are read.
target_link_options(parley PRIVATE LINKER:--wrap=json_object_get)
