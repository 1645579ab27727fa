# admin/: the operators' command. Sees raft/client/client.h and what chatd/ says of chats and tokens.
add_executable(parley
  parley.c
  restore_command.c)
target_link_libraries(parley PRIVATE
  parley_chat
  parley_status
  parley_version)

# What `parley status` concludes. The fault harness and the simulator check that very code.
add_library(parley_status STATIC)
target_link_libraries(parley_status PUBLIC
  parley_conditions
  parley_raft)

foreach(folder cli certs users cluster data cold import backup restore chat_restore log dev doctor config ldap namespaces jobs check bench docs)
  add_subdirectory(${folder})
endforeach()
