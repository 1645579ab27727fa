"""The implementation of parley-server, which only combines `parley`, certbot, keepalived and systemctl.

Each step checks whether it is needed, and files are replaced atomically, so any command can be interrupted and run
again.
"""
