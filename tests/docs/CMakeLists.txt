# tests/docs/: the generated pages of the manual are current, its examples work, and no link is broken.
parley_add_test(docs_current_test unit
  COMMAND ${CMAKE_SOURCE_DIR}/admin/docs/generate.py --check ${CMAKE_BINARY_DIR} NEEDS sanitized)
parley_add_test(docs_links_test unit COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/links_test.py -v)
parley_add_test(docs_examples_test process NEEDS release
  ENV PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/lib PARLEY_BUILD=${CMAKE_SOURCE_DIR}/build
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/examples_test.py)
parley_add_test(docs_operations_test process NEEDS release
  ENV PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/lib PARLEY_BUILD=${CMAKE_SOURCE_DIR}/build
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/operations_test.py)
