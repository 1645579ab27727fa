target_sources(parley_chat PRIVATE
  features.c
  op_activity.c
  op_drafts.c
  op_follow.c
  op_hello.c
  op_hist_batch.c
  op_inbox.c
  op_mine.c
  op_note.c
  op_presence.c
  op_saved.c
  reaction_list.c
  recent_chats.c)
