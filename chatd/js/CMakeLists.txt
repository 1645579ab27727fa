# The SDK. The web client bundles it, and `cmake --build build --target parley-client` packs it for npm.
find_program(NODE node REQUIRED)
find_program(NPM npm REQUIRED)

# npm_packages(TARGET): install the packages of the current folder whenever its lock file changes.
# All build trees share them, and installing them again would outdate the other trees.
function(npm_packages target)
  set(installed ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/.package-lock.json)
  add_custom_command(OUTPUT ${installed}
    COMMAND test ${installed} -nt package-lock.json || ${NPM} ci --silent --prefer-offline
    DEPENDS package-lock.json
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
    COMMENT "Installing the npm packages of ${CMAKE_CURRENT_SOURCE_DIR}")
  add_custom_target(${target} DEPENDS ${installed})
endfunction()

npm_packages(sdk_packages)
add_custom_target(parley-client
  COMMAND ${NODE} pack/build.mjs ${CMAKE_BINARY_DIR}/parley-client
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Packing the client library")
add_dependencies(parley-client sdk_packages)
