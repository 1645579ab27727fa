# tests/robustness/: whatever one user sends, other users' clients and operators' terminals survive.
web_test(robustness_test clients release)
web_test(terminal_test terminal sanitized)
