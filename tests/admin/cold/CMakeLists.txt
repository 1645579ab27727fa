kit_test_per_class(cold process cold_history_test)
kit_test_per_class(cold soak cold_history_test NEEDS sanitized)
web_test(cold_chats_test process cold release)
web_test(cold_chats_soak soak cold sanitized)
