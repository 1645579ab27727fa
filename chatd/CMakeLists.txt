# chatd/: the chat front-end. README.md describes the folders.

# What a client of the protocol needs: who it is, and a connection.
add_library(parley_chat_client STATIC
  proto/audit_text.c
  proto/base64.c
  proto/ids.c
  proto/json.c
  proto/jwt.c
  proto/public_key.c
  client/auth.c
  client/ws_client.c)
target_link_libraries(parley_chat_client PUBLIC
  parley_log
  PkgConfig::JANSSON
  PkgConfig::SODIUM)

add_library(parley_chat STATIC
  front.c
  libraries.c
  metrics.c
  operations.c
  routes.c
  sweeps.c
  worker.c
  proto/actions.c
  proto/args.c
  proto/charset.c
  proto/error.c
  proto/frame.c
  proto/normalize.c
  proto/out.c
  proto/poll.c
  proto/position.c
  proto/posix_zone.c
  proto/recurrence.c
  proto/scan.c
  proto/secret.c
  proto/segment.c
  proto/time_zone.c
  proto/value.c
  proto/words.c)
# The other folders list their own files.
foreach(folder
    slack task net mail ldap s3 opensearch db config limits chat live rpc
    sync users accounts sso files groups messages calls moderation polls previews search notify bots
    admin health keys provision login timers usergroups streams erasure outbox doctor)
  add_subdirectory(${folder})
endforeach()
target_link_libraries(parley_chat PUBLIC
  parley_chat_client
  parley_conditions
  parley_emoji
  parley_s3
  PkgConfig::ICU
  PkgConfig::LDAP
  PkgConfig::MHD
  PkgConfig::LWS
  PkgConfig::SQLITE
  PkgConfig::SSL
  PkgConfig::XML
  PkgConfig::ZLIB
  stemmer
  unistring)

add_executable(chatd
  chatd.c)
target_link_libraries(chatd PRIVATE
  parley_chat
  parley_version)

add_subdirectory(js)
# What it serves: `parley dev` finds it beside the programs.
add_subdirectory(web)
add_dependencies(chatd web)

# `ninja protocol` regenerates REFERENCE.md below its introduction, and the security page's table of guards.
add_custom_target(protocol
  COMMAND sh -c "{ sed '/^## Operations$/q' REFERENCE.md && echo && \"$0\" --protocol; } >REFERENCE.new && mv REFERENCE.new REFERENCE.md"
    $<TARGET_FILE:chatd>
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  DEPENDS chatd
  VERBATIM)
