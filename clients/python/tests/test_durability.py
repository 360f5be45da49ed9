"""Records reach the disk by the means of each system."""

import gc
import os
import stat
import sys
import tempfile
import unittest
import warnings
from unittest import mock

from paradox import Client
from paradox.intent import Intent
from paradox.outbox import Nonces, Outbox, _plain_name
from paradox.x402._store import Store
from test_payments import FILE, KEY, PAYEE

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

    def test_a_payment_is_on_disk_as_sent_before_it_leaves(self) -> None:
        path = self.store.directory / "outbox"
        client = Client("http://node.test", FILE, outbox=Outbox(path))
        other = Outbox(path)
        self.addCleanup(client.outbox.close)
        self.addCleanup(other.close)

        def post(signed: list[Intent], wishes: list[str | None]) -> list[dict[str, str]]:
            id = client._id(signed[0])
            self.assertEqual((other.has_sent(id), other.wishes([id])), (True, wishes))
            self.assertNotEqual(other.wishes([id]), [_plain_name("rent")], "want a secret name")
            return [{"state": "pending"}]

        nonces = mock.patch.object(client, "_nonces", return_value=Nonces(0, 1, ""))
        with nonces, mock.patch.object(client, "_post", post):
            self.assertEqual(client.send(KEY, PAYEE, "USDC", "1", reference="rent").state, "pending")

    def test_an_outbox_asks_sqlite_for_full_flushes(self) -> None:
        outbox = Outbox(self.store.directory / "outbox")
        self.addCleanup(outbox.close)

        self.assertEqual(outbox._db.execute("PRAGMA fullfsync").fetchone(), (1,))

    def test_an_outbox_needs_no_closing(self) -> None:
        outbox = Outbox(self.store.directory / "outbox")
        gc.collect()

        with warnings.catch_warnings(record=True, action="always") as caught:
            del outbox
            gc.collect()
        self.assertEqual([str(warning.message) for warning in caught], [])
