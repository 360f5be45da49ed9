"""An outbox in a process that forks workers."""

import asyncio
import multiprocessing
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from forking import forked, in_child
from paradox import Client, Outbox
from paradox.x402._link import Link
from references import fresh
from test_payments import KEY, PAYEE, Scripted
from test_x402 import FILE


class Forks(unittest.TestCase):
    def test_workers_share_a_file_through_connections_of_their_own(self):
        client, fork = Scripted(), multiprocessing.get_context("fork")
        client.outbox.close()
        client.outbox = Outbox(Path(self.enterContext(tempfile.TemporaryDirectory())) / "outbox.db")
        self.addCleanup(client.outbox.close)
        inherited, told = client.outbox._db, fork.Queue()

        def work():
            signed = client.pay(KEY, PAYEE, "USDC", "1", reference=multiprocessing.current_process().name)
            told.put((signed["nonce"], client.outbox._db is inherited))

        workers = [fork.Process(target=work) for _ in range(4)]
        for worker in workers:
            worker.start()
            self.addCleanup(worker.join)
        self.assertEqual(sorted(told.get(timeout=120) for _ in workers), [(n, False) for n in (1, 2, 3, 4)])
        self.assertEqual(client.pay(KEY, PAYEE, "USDC", "1", reference=fresh())["nonce"], 5)

    def file(self):
        outbox = Outbox(Path(self.enterContext(tempfile.TemporaryDirectory())) / "outbox.db")
        self.addCleanup(outbox.close)
        return outbox

    def test_a_second_outbox_leaves_the_first_its_lock(self):
        first = self.file()
        program = "import sqlite3, sys; sqlite3.connect(sys.argv[1], timeout=0).execute('BEGIN IMMEDIATE')"
        with first._transaction():
            Outbox(first._path).close()
            rival = subprocess.run([sys.executable, "-c", program, first._path], capture_output=True, text=True)
        self.assertIn("database is locked", rival.stderr)

    def test_refunds_take_turns_also_through_a_link_to_the_file(self):
        first = self.file()
        (link := Path(f"{first._path}.link")).symlink_to(first._path)
        second = Outbox(link)
        self.addCleanup(second.close)
        with first.refunding(), mock.patch("paradox.outbox._REFUND_WAIT", 0):
            self.assertRaisesRegex(sqlite3.OperationalError, "locked", self.enterContext, second.refunding())

    def test_refunds_take_turns_after_a_backup_in_the_same_process(self):
        first, backup = self.file(), self.enterContext(tempfile.TemporaryDirectory())
        program = "import sys, paradox.outbox as o\no._REFUND_WAIT = 0\nwith o.Outbox(sys.argv[1]).refunding(): pass"
        with first.refunding():
            shutil.copytree(Path(first._path).parent, backup, dirs_exist_ok=True)
            command = [sys.executable, "-c", program, first._path]
            rival = subprocess.run(command, capture_output=True, text=True, cwd=Path(__file__).parents[1])
        self.assertIn("is locked", rival.stderr)

    def test_a_worker_refunds_after_a_fork_during_a_refund(self):
        outbox = self.file()

        def refund():
            with outbox.refunding():
                return "refunded"

        with outbox.refunding():
            result = self.enterContext(forked(refund))
        self.assertEqual(result(), "refunded")

    def test_a_worker_waits_for_no_thread_of_its_parent(self):
        client, link = Scripted(), Link(Client("http://node.test", FILE), 1)
        self.addCleanup(client.outbox.close)
        with client._committees._lock.get():
            self.assertEqual(in_child(lambda: client.committee().epoch), 0)

        asyncio.run(link.run(int))
        self.assertEqual(in_child(lambda: asyncio.run(link.run(int, "7"))), 7)
