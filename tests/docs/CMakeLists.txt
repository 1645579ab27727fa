# tests/docs/: the generated pages of the manual are current, and no link is broken.
add_test(NAME docs_current_test
  COMMAND ${CMAKE_SOURCE_DIR}/admin/docs/generate.py --check ${CMAKE_BINARY_DIR})
parley_needs(docs_current_test sanitized)
