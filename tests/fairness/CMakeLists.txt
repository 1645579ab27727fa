# One account at its limits beside another. These use the release build, whose memory is what counts.
web_test(fairness_test fairness release)
web_test(limits_test limits release)

web_test(fairness_soak fairness release)
set_property(TEST fairness_soak PROPERTY TIMEOUT 3600)
web_test(limits_soak limits release)
parley_soak(fairness_soak limits_soak)
