# `ninja docs` regenerates all generated pages: cli.md, configuration.md and the protocol reference.
add_custom_target(docs
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/generate.py ${PROJECT_BINARY_DIR}
  VERBATIM)
add_dependencies(docs parley logd chatd protocol)
