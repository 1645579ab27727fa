# tests/robustness/: whatever one user sends, other users' clients and operators' terminals survive.
web_test(robustness_test browser clients release)
web_test(robustness_soak soak clients release)
web_test(terminal_test process terminal sanitized)
