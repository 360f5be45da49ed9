"""An outbox that 0.10.0 has written. That release writes each record here."""

import contextlib
import hashlib
import tempfile
import unittest
from types import ModuleType
from typing import Any
from unittest import mock

import paradox
from lives.book import PLAYER, WALLET
from lives.life import FILE_STORE, living
from lives.releases import load_release
from lives.world import LIE
from paradox import IntentError, ReferenceConflictError, UnfinishedError

RELEASE = "d70c5480"  # 0.10.0, the last one that stores payments without a reference
HOUR = 3600


class Unfinished(unittest.TestCase):
    old: ModuleType

    @classmethod
    def setUpClass(cls) -> None:
        cls.old = load_release(RELEASE, cls.enterClassContext(tempfile.TemporaryDirectory()))

    def setUp(self) -> None:
        self.life = self.enterContext(living(1, [self.old], FILE_STORE))
        self.world, self.node = self.life.world, self.life.world.nodes["first"]

    def client(self, release: ModuleType = paradox) -> Any:
        self.life.restart(release)
        return self.life.clients["first"]

    def send(self, reference: str | None, release: ModuleType = paradox, key: Any = WALLET, **more: Any) -> Any:
        terms = {"wallet": WALLET.address, "reference": reference}
        return self.client(release).send(key, PLAYER.address, "USDC", "5", **terms, **more)

    def leave(self, fault: str, reference: str | None = None, key: Any = WALLET) -> str:
        """Lets a call of 0.10.0 fail, and returns the id that its error names, if any."""
        self.node.fault = fault
        with self.assertRaises(self.old.ParadoxError) as caught:
            self.send(reference, self.old, key)
        self.world.heal()
        return getattr(caught.exception, "id", "")

    def paid(self) -> int:
        self.world.sleep(60)
        return self.world.paid(5)

    def test_an_uncertain_payment_stops_an_equal_one_until_it_is_adopted(self) -> None:
        for fault in "loses requests", "loses answers":
            for seconds in 1, 48 * HOUR:
                with self.subTest(fault, seconds=seconds):
                    self.doCleanups()
                    self.setUp()
                    id = self.leave(fault)
                    self.world.sleep(seconds)
                    self.send("another", memo="another debt")
                    self.assertRaisesRegex(UnfinishedError, rf"adopt\('{id}', 'prize'\).*forget", self.send, "prize")
                    self.assertEqual(list(self.client().outbox.unfinished()), [id])

                    for _ in range(2):
                        self.client().outbox.adopt(id, "prize")
                    for _ in range(2):
                        self.world.sleep(60)
                        self.send("prize", renew=True)
                    self.assertEqual((self.paid(), self.client().outbox.unfinished()), (2, {}))

    def test_it_stops_a_list_and_another_key_also_once_it_is_seen_settled(self) -> None:
        id, client = self.leave("loses answers"), self.client()
        client.wait(client.submit(client.outbox.unfinished()[id]))
        self.assertRaises(UnfinishedError, client.pay, WALLET, PLAYER.address, "USDC", "5", reference="prize")
        self.assertRaises(UnfinishedError, self.send, "prize", key=self.life.key)

    def test_an_equal_payment_is_made_in_addition_once_it_is_forgotten(self) -> None:
        id = self.leave("loses answers")
        self.client().outbox.forget(id)
        self.send("second prize")
        self.assertEqual((self.paid(), self.client().outbox.unfinished()), (2, {}))

    def test_only_such_a_payment_is_adopted_and_only_by_a_free_reference(self) -> None:
        named, id = self.send("rent", self.old).id, self.leave("loses answers")
        outbox = self.client().outbox
        self.assertRaises(ReferenceConflictError, outbox.adopt, id, "rent")
        self.assertRaisesRegex(IntentError, "blank", outbox.adopt, id, " ")
        self.assertRaisesRegex(IntentError, "not a stored payment without", outbox.adopt, named, "prize")

    def test_a_refused_payment_stays_unpaid(self) -> None:
        self.leave("is full")
        self.leave("is full", "rent")
        self.client().wait(self.client().send(WALLET, PLAYER.address, "USDC", "1", reference="later"))
        self.assertEqual((self.paid(), self.client().outbox.unfinished()), (0, {}))

    def test_an_equal_payment_takes_the_nonce_of_a_refused_one(self) -> None:
        self.leave("is full")
        self.send("prize 1")
        self.send("prize 2")
        nonces = [self.client().outbox.attempts(reference)[0]["nonce"] for reference in ("prize 1", "prize 2")]
        self.assertEqual((nonces, self.paid()), ([1, 2], 2))

    def test_a_refused_payment_that_the_node_has_passed_on_stops_an_equal_one(self) -> None:
        self.leave(LIE)
        self.assertRaises(UnfinishedError, self.send, "prize")
        self.assertEqual(self.paid(), 1)

    def test_a_refused_payment_that_wins_its_nonce_back_stops_the_renewal_of_an_equal_one(self) -> None:
        before = self.world.book.copy()
        self.leave(LIE)
        (id,) = self.world.book.entries
        self.node.behind = before
        self.send("prize")

        self.world.sleep(48 * HOUR)
        self.send("another", memo="another debt")
        self.assertRaises(UnfinishedError, self.send, "prize", renew=True)
        self.client().outbox.adopt(id, "prize")
        self.assertEqual((self.send("prize", renew=True).id, self.paid()), (id, 2))

    def test_a_list_whose_answer_is_lost_stops_an_equal_payment(self) -> None:
        client = self.client(self.old)
        self.node.fault = "loses answers"
        self.assertRaises(OSError, client.submit, client.pay(WALLET, PLAYER.address, "USDC", "5"))
        self.world.heal()

        self.assertRaises(UnfinishedError, self.send, "prize")
        (id,) = self.client().outbox.unfinished()
        self.client().outbox.adopt(id, "prize")
        self.assertEqual((self.send("prize").id, self.paid()), (id, 1))

    def test_a_list_whose_answer_is_lost_stops_an_equal_payment_however_late(self) -> None:
        client = self.client(self.old)
        self.node.fault = "loses answers"
        self.assertRaises(OSError, client.submit, client.pay(WALLET, PLAYER.address, "USDC", "5"))
        self.world.heal()

        self.world.sleep(48 * HOUR)
        self.assertRaises(UnfinishedError, self.send, "prize")
        (id,) = self.client().outbox.unfinished()
        self.client().outbox.adopt(id, "prize")
        self.assertEqual((self.send("prize").id, self.paid()), (id, 1))

    def test_the_payment_of_a_killed_call_is_listed_and_not_sent(self) -> None:
        client = self.client(self.old)
        killed = mock.patch.object(client, "_post", side_effect=KeyboardInterrupt)
        with killed, mock.patch.object(client.outbox, "_store"), contextlib.suppress(KeyboardInterrupt):
            client.send(WALLET, PLAYER.address, "USDC", "5")

        self.client().send(WALLET, PLAYER.address, "USDC", "1", reference="later")
        listed = [signed["amount"] for signed in self.client().outbox.unfinished().values()]
        self.assertRaises(UnfinishedError, self.send, "prize")
        self.assertEqual((listed, self.world.sent(5)), ([5_000_000], 0))

    def test_a_paid_payment_stops_nothing(self) -> None:
        sent = self.send(None, self.old)
        self.client(self.old).wait(sent)
        self.send("prize")
        self.assertEqual((self.paid(), self.client().outbox.unfinished()), (2, {}))

    def test_a_stored_reference_keeps_its_id_and_its_name(self) -> None:
        id = self.leave("loses requests", "rent")
        self.assertEqual((self.send("rent").id, self.paid()), (id, 1))
        self.assertEqual(list(self.node.names.values()), [hashlib.sha256(b"rent").hexdigest()[:12]])
