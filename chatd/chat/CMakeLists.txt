target_sources(parley_chat PRIVATE
  events.c
  meeting.c
  members.c
  mine.c
  pace.c
  reactions.c
  replies.c
  room.c
  thread_reads.c)
