"""Records that are written once, in the directory format of the JavaScript seller."""

import errno
import os
import re
import sys
import uuid
from pathlib import Path
from typing import Protocol


class SellerStore(Protocol):
    """What a seller needs of a store. The methods are those of a directory, `Store`, and any thread can call them."""

    def add(self, name: str, value: bytes) -> bool: ...
    def get(self, name: str) -> bytes | None: ...
    def sweep(self, now: float) -> None: ...


def _flush(descriptor: int) -> None:
    """Makes a file or directory survive a loss of power. On macOS, fsync stops at the drive's cache."""
    os.fsync(descriptor)
    if sys.platform == "darwin":
        import fcntl

        try:
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
        except OSError as error:
            if error.errno not in (errno.ENOTSUP, errno.ENOTTY, errno.EINVAL):  # A share has only fsync.
                raise


class Store:
    """A directory that processes can share. Its file system must have hard links."""

    def __init__(self, directory: str | os.PathLike[str]) -> None:
        self.directory = Path(directory).absolute()
        self.directory.mkdir(mode=0o700, parents=True, exist_ok=True)

    def add(self, name: str, value: bytes) -> bool:
        """Stores a record durably unless the name is taken, and reports whether it did."""
        draft = self.directory / f"{name}.{uuid.uuid4()}.tmp"
        try:
            with open(draft, "xb", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
                file.write(value)
                file.flush()
                _flush(file.fileno())
            os.link(draft, self.directory / name)
        except FileExistsError:
            return False
        finally:
            draft.unlink(missing_ok=True)

        if sys.platform == "win32":  # It cannot open a directory, and the flush of a file includes its metadata.
            holder = os.open(self.directory / name, os.O_RDWR)
        else:
            holder = os.open(self.directory, os.O_RDONLY)
        try:
            _flush(holder)
        finally:
            os.close(holder)
        return True

    def get(self, name: str) -> bytes | None:
        """Returns a record, if there is one."""
        try:
            return (self.directory / name).read_bytes()
        except FileNotFoundError:
            return None

    def delete(self, name: str) -> None:
        """Deletes a record, if there is one."""
        (self.directory / name).unlink(missing_ok=True)

    def sweep(self, now: float) -> None:
        """Deletes the records whose name begins with a time before `now`, in unix seconds."""
        for name in os.listdir(self.directory):
            if (match := re.match(r"(\d+)\.b[a-z2-7]+\.", name)) and int(match[1]) < now:
                self.delete(name)
