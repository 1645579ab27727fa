"""Reading, building and damaging the files of a test."""
import json
import zipfile

from .sandbox import WORK


def overwrite(path, offset, data):
    with open(path, "r+b") as file:
        file.seek(offset)
        file.write(data)


def write_settings(path, **settings):
    """Write a file such as logd.ini, with its one section."""
    path.write_text(f"[{path.stem}]\n" + "".join(f"{name.replace('_', '-')} = {settings[name]}\n" for name in settings))


def lines(path):
    return [json.loads(line) for line in path.read_text().split("\n")[:-1]]


def as_bytes(content):
    return content if isinstance(content, bytes) else json.dumps(content).encode()


def zipped(name, files):
    """`files` maps each path to its bytes, or to a value that is written as JSON."""
    with zipfile.ZipFile(WORK / name, "w") as archive:
        for path, content in files.items():
            archive.writestr(path, as_bytes(content))
    return WORK / name


def unpacked(name, files):
    for path, content in files.items():
        (WORK / name / path).parent.mkdir(parents=True, exist_ok=True)
        (WORK / name / path).write_bytes(as_bytes(content))
    return WORK / name
