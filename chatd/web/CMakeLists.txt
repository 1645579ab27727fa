# The web client as browsers load it, in the build folder's web/. npm is asked only after the lock
# file has changed.
find_program(NODE node REQUIRED)
find_program(NPM npm REQUIRED)
set(PACKAGES ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/.package-lock.json)
set(PAGE ${CMAKE_BINARY_DIR}/web/index.html)

# All build trees share the packages, and installing them again would outdate the other trees.
add_custom_command(OUTPUT ${PACKAGES}
  COMMAND test ${PACKAGES} -nt package-lock.json || ${NPM} ci --silent --prefer-offline
  DEPENDS package-lock.json
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Fetching the packages of the web client")
add_custom_command(OUTPUT ${PAGE}
  COMMAND ${NODE} build.mjs ${CMAKE_BINARY_DIR}/web
  DEPENDS ${PACKAGES} build.mjs build_modules.mjs
  DEPFILE ${CMAKE_BINARY_DIR}/web.d
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Building the web client")
add_custom_target(web ALL DEPENDS ${PAGE})
