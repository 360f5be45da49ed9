"""An outbox in a process that forks workers."""

import multiprocessing
import tempfile
import unittest
from pathlib import Path

from paradox import Outbox
from test_payments import KEY, PAYEE, Scripted


class Forks(unittest.TestCase):
    def test_workers_share_a_file_through_connections_of_their_own(self):
        client, fork = Scripted(), multiprocessing.get_context("fork")
        client.outbox.close()
        client.outbox = Outbox(Path(self.enterContext(tempfile.TemporaryDirectory())) / "outbox.db")
        self.addCleanup(client.outbox.close)
        inherited, told = client.outbox._db, fork.Queue()

        def work():
            told.put((client.pay(KEY, PAYEE, "USDC", "1")["nonce"], client.outbox._db is inherited))

        workers = [fork.Process(target=work) for _ in range(4)]
        for worker in workers:
            worker.start()
            self.addCleanup(worker.join)
        self.assertEqual(sorted(told.get(timeout=120) for _ in workers), [(n, False) for n in (1, 2, 3, 4)])
        self.assertEqual(client.pay(KEY, PAYEE, "USDC", "1")["nonce"], 5)
