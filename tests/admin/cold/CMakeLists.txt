# The default suite runs one short scenario on the release build, and --soak runs all of them on
# this build's daemons.
python_test(cold_history_test process cold_history_test Short)
