python_tests(webhook_test)
