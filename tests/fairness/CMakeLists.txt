# One account at its limits beside another. These use the release build, whose memory is what counts.
web_test(fairness_test process fairness release)
web_test(limits_test process limits release)
web_test(fairness_soak soak-system fairness release)
# It takes half of the default timeout even on a fast machine.
set_property(TEST fairness_test PROPERTY TIMEOUT 3600)
# Its floods alone take 30 minutes, and the whole test nearly an hour on a busy machine.
set_property(TEST fairness_soak PROPERTY TIMEOUT 7200)
