# The web client as browsers load it, in web/ of the build folder.
set(PAGE ${CMAKE_BINARY_DIR}/web/index.html)

# Only builds that are installed need the best compression, which takes most of the time.
set(quick $<$<CONFIG:Quick>:--quick>)
if(SANITIZE)
  set(quick --quick)
endif()

npm_packages(web_packages ${CMAKE_CURRENT_SOURCE_DIR})
add_custom_command(OUTPUT ${PAGE}
  COMMAND ${NODE} build.mjs ${CMAKE_BINARY_DIR}/web ${quick}
  DEPENDS build.mjs build_emoji.mjs build_on_demand.mjs checksums.mjs
    build_guide.mjs build_viewer.mjs ../js/pack/licenses.mjs package-lock.json ../js/package-lock.json
  DEPFILE ${CMAKE_BINARY_DIR}/web.d
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Building the web client"
  COMMAND_EXPAND_LISTS)
add_custom_target(web ALL DEPENDS ${PAGE})
add_dependencies(web sdk_packages web_packages)
