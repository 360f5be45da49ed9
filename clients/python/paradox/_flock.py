"""A file lock that outlasts a backup. A process loses SQLite's locks on a file as soon as it reads that file."""

import io
import sqlite3
import sys
import time

_POLL_INTERVAL = 0.01  # seconds between two tries for a lock


def lock(file: io.FileIO, timeout: float) -> None:
    """Locks a file until it is closed. It does nothing on Windows, where SQLite's own locks outlast a read."""
    if sys.platform == "win32":
        return

    import fcntl

    deadline = time.monotonic() + timeout
    while True:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if time.monotonic() >= deadline:
                raise sqlite3.OperationalError(f"{file.name} is locked by another process") from None
            time.sleep(_POLL_INTERVAL)
        except OSError:  # The file system has no such locks, so only SQLite's lock remains.
            return
        else:
            return
