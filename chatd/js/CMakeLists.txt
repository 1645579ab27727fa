# The client library for other people's programs, packed for npm: cmake --build build --target parley-client
set(PACKAGES ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/.package-lock.json)

add_custom_command(OUTPUT ${PACKAGES}
  COMMAND ${NPM} ci --silent --prefer-offline
  DEPENDS package-lock.json
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Fetching what packs the client library")
add_custom_target(parley-client
  COMMAND ${NODE} build.mjs ${CMAKE_BINARY_DIR}/parley-client
  DEPENDS ${PACKAGES}
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Packing the client library")
# It bundles modules of the web client, which need that folder's packages.
add_dependencies(parley-client web)
