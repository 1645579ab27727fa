# Search on SQLite and on a real OpenSearch.
web_test(search_engines_test process engines sanitized)
web_test(search_full_disk_test process full_disk release unshare --map-root-user --mount)
web_test(search_engines_soak soak engines release)
web_test(search_purge_soak soak-system purge release)
web_test(search_three_nodes_soak soak-system three_nodes release)
# A JVM and three clusters would starve the tests next to them.
set_tests_properties(search_engines_test search_engines_soak PROPERTIES PROCESSORS 3)
# It starts first, because it would otherwise wait for three free slots until the end of the stage.
set_property(TEST search_engines_test PROPERTY COST 10000)
