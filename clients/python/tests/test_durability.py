"""Records reach the disk by the means of each system."""

import os
import stat
import sys
import tempfile
import unittest
from unittest import mock

from paradox.outbox import Outbox
from paradox.x402._store import Store

F_FULLFSYNC = 51  # sys/fcntl.h of macOS


class Durability(unittest.TestCase):
    def setUp(self) -> None:
        self.store = Store(self.enterContext(tempfile.TemporaryDirectory()))
        self.flushed: list[str] = []

    def note(self, descriptor: int) -> None:
        if stat.S_ISDIR(os.fstat(descriptor).st_mode):
            self.flushed.append("directory")
        else:
            self.flushed.append("record" if self.store.get("a") else "draft")

    def test_macos_empties_the_cache_of_the_drive(self) -> None:
        def control(descriptor: int, command: int) -> None:
            self.assertEqual(command, F_FULLFSYNC)
            self.note(descriptor)

        fcntl = mock.Mock(F_FULLFSYNC=F_FULLFSYNC, fcntl=control)
        with mock.patch("sys.platform", "darwin"), mock.patch.dict(sys.modules, fcntl=fcntl):
            self.store.add("a", b"1")

        self.assertEqual(self.flushed, ["draft", "directory"])

    def test_windows_flushes_the_record_under_its_name(self) -> None:
        with mock.patch("sys.platform", "win32"), mock.patch("os.fsync", self.note):
            self.store.add("a", b"1")

        self.assertEqual(self.flushed, ["draft", "record"])

    def test_an_outbox_asks_sqlite_for_full_flushes(self) -> None:
        outbox = Outbox(self.store.directory / "outbox")
        self.addCleanup(outbox.close)

        self.assertEqual(outbox._db.execute("PRAGMA fullfsync").fetchone(), (1,))
