python_tests(import_test)
