# tests/robustness/: whatever one user sends, other users' clients and operators' terminals survive.
web_test(terminal_test terminal sanitized)
