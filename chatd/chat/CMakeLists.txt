target_sources(parley_chat PRIVATE
  audience.c
  edit_privacy.c
  events.c
  kept.c
  meeting.c
  members.c
  chat_prefs.c
  old_dm.c
  slow_mode.c
  pending.c
  reactions.c
  receipts.c
  replies.c
  room.c
  seen_ranges.c
  summary.c
  thread_reads.c)
