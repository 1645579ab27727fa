"""The library has the version of the whole project. Its other metadata is in pyproject.toml."""
import re
from pathlib import Path

from setuptools import setup  # type: ignore[import]

PROJECT = Path(__file__).resolve().parents[2] / "CMakeLists.txt"

setup(version=re.findall(r"project\(parley VERSION (\S+)", PROJECT.read_text(encoding="utf-8"))[0])
