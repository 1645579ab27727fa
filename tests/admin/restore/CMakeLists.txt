kit_tests(recover_test salvage_test restore_layout_test second_restore_test overlap_test)
kit_tests(edits_test set_aside_test)
kit_test(superseded_test process superseded_test NEEDS logd)
kit_test_per_class(restore process repartition_test)
kit_test(drill_test process drill_test NEEDS sanitized)

kit_test(restore_large_soak soak repartition_test Large)
