"""Keeps the processes that share a key and a directory from choosing the same nonce. No money depends on this."""

import contextlib
import hashlib
import os
import time
from dataclasses import replace
from pathlib import Path

from .._nonces import Nonces, is_far_behind

# The seconds between two searches for old marks.
_SWEEP_EVERY = 60


class Slots:
    """Marks each chosen nonce with an empty file. Any thread can call it."""

    def __init__(self, directory: Path, owner: str, lifetime: float) -> None:
        """Takes a name for network, wallet and key, and the seconds for which a mark holds.

        A mark outlives its call, because another process can have an older view of the node's nonces.
        """
        self._directory, self._lifetime = directory, lifetime
        self._prefix = hashlib.sha256(owner.encode()).hexdigest()[:32]
        self._swept = 0.0

    def unmarked(self, told: Nonces, lost: int) -> Nonces:
        """Returns a node's view without the lowest nonces that are marked, and without all up to `lost`."""
        if time.time() - self._swept > _SWEEP_EVERY:
            self._sweep()
        if told.next == 0:
            return told

        first = max(told.next, lost + 1)
        while not told.is_free(first) or (self._path(first).exists() and not is_far_behind(told, first)):
            first += 1
        return replace(told, taken="1" * (first - told.next) + told.taken[first - told.next :])

    def take(self, told: Nonces, nonce: int) -> bool:
        """Marks a nonce, and reports whether the caller may use it."""
        try:
            self._path(nonce).touch(0o600, exist_ok=False)
        except FileExistsError:
            return is_far_behind(told, nonce)  # Its process is probably dead, and the gap would stop the key.
        return True

    def _path(self, nonce: int) -> Path:
        return self._directory / f"{self._prefix}.{nonce}"

    def _sweep(self) -> None:
        self._directory.mkdir(0o700, exist_ok=True)
        self._swept = time.time()
        for name in os.listdir(self._directory):
            with contextlib.suppress(FileNotFoundError):  # Another process was faster.
                if (self._directory / name).stat().st_mtime + self._lifetime < self._swept:
                    (self._directory / name).unlink()
