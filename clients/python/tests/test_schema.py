"""The file of an outbox: its migration, the releases that must not use it, and what a payment reads of it."""

import contextlib
import sqlite3
import tempfile
import unittest
from typing import Any
from unittest import mock

import paradox
from lives.book import PLAYER, WALLET
from lives.life import FILE_STORE, living
from lives.releases import BEFORE_MARKS, load_release
from paradox import IntentError, Outbox, _schema

COPIES = """
WITH RECURSIVE copies (k) AS (SELECT 1 UNION ALL SELECT k + 1 FROM copies WHERE k < ?)
INSERT INTO attempts SELECT id || k, name || k, named, wish, key, nonce, expires, signed, state FROM attempts, copies"""


def send(client: Any, reference: str) -> Any:
    return client.send(WALLET, PLAYER.address, "USDC", "5", reference=reference)


class Releases(unittest.TestCase):
    def setUp(self) -> None:
        self.old = load_release(BEFORE_MARKS, self.enterContext(tempfile.TemporaryDirectory()))
        self.life = self.enterContext(living(1, [self.old], FILE_STORE))
        self.running = self.life.clients["first"]
        self.paid = send(self.running, "prize").id

    def upgraded(self) -> paradox.Client:
        outbox = self.enterContext(contextlib.closing(Outbox(self.life.path)))
        return paradox.Client("http://first.test", self.life.device.file, outbox=outbox)

    def test_an_earlier_release_signs_nothing_once_this_one_has_opened_the_file(self) -> None:
        self.assertEqual(send(self.upgraded(), "prize").id, self.paid)

        self.assertRaisesRegex(sqlite3.Error, "views may not be indexed", self.old.Outbox, self.life.path)
        with mock.patch.object(self.old.intent, "sign") as sign:
            for reference in "prize", "rent":
                self.assertRaises(sqlite3.Error, send, self.running, reference)
        sign.assert_not_called()

    def test_a_migration_that_fails_changes_nothing(self) -> None:
        with mock.patch.object(_schema, "_EXEMPT", "SELECT the disk is full"):
            self.assertRaises(sqlite3.Error, Outbox, self.life.path)
        self.assertEqual([send(self.running, "prize").id, send(self.upgraded(), "prize").id], [self.paid] * 2)

    def test_the_file_of_a_later_release_is_refused(self) -> None:
        self.upgraded().outbox._db.execute("UPDATE outbox_version SET number = number + 1")
        self.assertRaisesRegex(IntentError, "later release", Outbox, self.life.path)


class Costs(unittest.TestCase):
    def steps_beside(self, copies: int, age: int) -> int:
        """Counts SQLite's instructions for a start and a payment, beside settled and refused references."""
        with living(1, [paradox], FILE_STORE) as life:
            client = life.clients["first"]
            client.wait(send(client, "settled"))
            life.world.book.has_entry = False
            self.assertRaises(IntentError, send, client, "refused")
            life.world.heal()
            life.world.sleep(age)
            client.outbox._db.execute(COPIES, [copies])

            steps, connect = mock.Mock(return_value=0), Outbox._connect

            def count(outbox: Outbox) -> None:
                connect(outbox)
                outbox._db.set_progress_handler(steps, 1)

            with mock.patch.object(Outbox, "_connect", count):
                life.restart()
            life.clients["first"].wait(send(life.clients["first"], "prize"))
            return steps.call_count

    def test_neither_a_start_nor_a_payment_reads_the_references_that_have_ended(self) -> None:
        for age in 2, 3600:  # A refused reference holds its nonce until it has expired.
            self.assertEqual(self.steps_beside(1000, age), self.steps_beside(10, age))
