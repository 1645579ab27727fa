# tests/docs/: the generated pages of the manual are current, and no link is broken.
add_test(NAME docs_current_test
  COMMAND ${CMAKE_SOURCE_DIR}/admin/docs/generate.py --check ${CMAKE_BINARY_DIR})
parley_needs(docs_current_test sanitized)
add_test(NAME docs_links_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/links_test.py)
parley_needs(docs_links_test)
