# The SDK. The web client bundles it, and `cmake --build build --target parley-client` packs it for npm.
find_program(NODE node REQUIRED)
find_program(NPM npm REQUIRED)

# npm_packages(TARGET FOLDER): install the packages of FOLDER whenever its lock file changes.
# All build trees share them, and installing them again would outdate the other trees.
function(npm_packages target folder)
  set(installed ${folder}/node_modules/.package-lock.json)
  add_custom_command(OUTPUT ${installed}
    COMMAND test ${installed} -nt package-lock.json || ${NPM} ci --silent --prefer-offline --no-audit
    DEPENDS ${folder}/package-lock.json
    WORKING_DIRECTORY ${folder}
    COMMENT "Installing the npm packages of ${folder}")
  add_custom_target(${target} DEPENDS ${installed})
endfunction()

npm_packages(sdk_packages ${CMAKE_CURRENT_SOURCE_DIR})
npm_packages(pack_packages ${CMAKE_CURRENT_SOURCE_DIR}/pack)
add_custom_target(parley-client
  COMMAND ${NODE} pack/build.mjs ${CMAKE_BINARY_DIR}/parley-client
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Packing the client library")
add_dependencies(parley-client sdk_packages pack_packages)
