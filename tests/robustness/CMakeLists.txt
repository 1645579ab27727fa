# tests/robustness/: whatever one user sends, other users' clients and operators' terminals survive.
web_test(robustness_test clients release)
web_test(robustness_soak clients release)
parley_soak(robustness_soak)
web_test(terminal_test terminal sanitized)
