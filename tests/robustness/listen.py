"""listen.py URL TOKEN CHATS LAST_TEXT -- a bot that reads until each of CHATS chats has said
LAST_TEXT, and prints how many messages it got."""

import pathlib
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "chatd" / "python"))
from parley_client import Parley  # noqa: E402

url, token, chats, last_text = sys.argv[1:]
count = finished = 0
for message in Parley(url, token, patience=30).messages():
    assert isinstance(message.text, str), f"text is {type(message.text)} in {message.c}"
    count += 1
    finished += message.text == last_text
    if finished == int(chats):
        break
print(count)
