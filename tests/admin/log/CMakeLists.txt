parley_fuzz(remains_fuzz parley_chat 2000
  remains_fuzz.c)
