"""The network changes its fee between two calls, or between a payer's file and a shop's."""

import contextlib
import itertools
import math
import sqlite3
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

import paradox
from budget_world import WEEK, WithBudgets, file_with_fee
from lives.book import FILE, PLAYER, WALLET
from lives.world import START
from paradox import IntentError, Keypair, ParadoxError, ReferenceConflictError, UncertainError, intent, parse_network
from paradox.x402._wire import Payment, final_of, read_final
from stores import HOUR, POOLER

AGENT, OTHER = Keypair(bytes([7]) * 32), Keypair(bytes([8]) * 32)


class References(WithBudgets):
    def want_fees(self, *fees: int) -> None:
        self.world.sleep(HOUR)
        self.assertEqual([i.get("fee", 0) for i in self.book.payments()], list(fees))

    def stages(self) -> dict[str, Callable[[Any], object]]:
        """Returns the ways in which a first call can end."""

        def failing(fault: str) -> Callable[[Any], None]:
            def call(client: Any) -> None:
                with mock.patch.object(self.node, "fault", fault):
                    self.assertRaises(Exception, self.send, client)  # noqa: B017 (each release has its own classes)

            return call

        return {
            "signed": lambda client: client.pay(WALLET, PLAYER.address, "USDC", "5", reference="prize"),
            "lost on its way": failing("loses requests"),
            "unanswered": failing("loses answers"),
            "refused": failing("is full"),
            "expired": lambda client: (failing("is full")(client), self.world.sleep(HOUR)),
            "pending": self.send,
            "settled": lambda client: client.wait(self.send(client)),
        }

    def test_a_reference_is_paid_once_across_a_new_file_in_every_stage(self) -> None:
        for release, stage, rate, has_ended in itertools.product((paradox, self.older), self.stages(), (0, 30), (0, 1)):
            with self.subTest(stage, release=release.__name__, rate=rate, has_ended=has_ended):
                self.setUp()
                self.stages()[stage](self.start(release))
                self.book.rates = (rate,) if has_ended else (10, rate)

                for _ in range(2):
                    client = self.start(network=file_with_fee(rate, START))
                    client.wait(self.send(client))
                is_kept = stage in ("unanswered", "pending", "settled") or not (has_ended or stage == "expired")
                self.want_fees(5000 if is_kept else 500 * rate)
                self.assertEqual({i["nonce"] for i in client.outbox.attempts("prize")}, {1})

    def test_a_false_refusal_cannot_get_both_signatures_paid(self) -> None:
        kept: list[intent.Intent] = []
        with mock.patch.object(self.node, "admit", lambda i: kept.append(i) or {"code": "fee_raised"}):
            self.assertRaisesRegex(IntentError, "fee_raised", self.send, self.start())
            self.book.rates, newer = (10, 30), file_with_fee(30, START)
            self.assertRaisesRegex(IntentError, "fee_raised", self.send, self.start(network=newer))
        self.assertEqual([(i["nonce"], i["fee"]) for i in kept], [(1, 5000), (1, 5000), (1, 15_000), (1, 5000)])

        for signed in kept:
            self.node.admit(signed)
            self.world.sleep(4)
        self.assertEqual(self.send(self.start(network=newer)).state, "settled")
        self.want_fees(5000)

    def test_an_older_file_signs_nothing_further_and_finds_the_newer_workers_payment(self) -> None:
        newer = self.raise_fee()
        for _ in range(2):
            self.assertRaisesRegex(IntentError, "fee_raised", self.send, self.start())
        self.assertEqual(len(self.start().outbox.attempts("prize")), 1)

        paid = self.send(self.start(network=newer))
        self.assertEqual(self.start().wait(self.send(self.start())).id, paid.id)
        self.want_fees(15_000)

    def test_a_refused_fee_frees_no_reference_for_another_key(self) -> None:
        self.book.sessions |= {AGENT.address: math.inf, OTHER.address: math.inf}
        newer = self.raise_fee()
        self.assertRaisesRegex(IntentError, "fee_raised", self.send, self.start(), key=AGENT)
        with self.assertRaisesRegex(ReferenceConflictError, f"the key {AGENT.address}"):
            self.send(self.start(network=newer), key=OTHER)

        self.world.sleep(31 * 24 * HOUR)
        self.assertRaisesRegex(UncertainError, "forgotten", self.send, self.start(network=newer), key=AGENT)

    def test_a_signed_list_is_continued_by_send(self) -> None:
        signed = self.start().pay(WALLET, PLAYER.address, "USDC", "5", reference="prize")
        client = self.start(network=self.raise_fee())
        self.assertEqual(client.pay(WALLET, PLAYER.address, "USDC", "5", reference="prize"), signed)
        self.assertRaisesRegex(IntentError, "fee_raised.*send", client.submit, signed)
        self.send(client)
        self.want_fees(15_000)

    def test_an_equal_payment_at_another_fee_is_named(self) -> None:
        self.start().pay(WALLET, PLAYER.address, "USDC", "5", reference="prize")
        self.book.rates = (10, 30)
        other = paradox.Client("http://archive.test", parse_network(file_with_fee(30, START)), outbox=self.memory())
        paid = other.wait(self.send(other))
        self.assertRaisesRegex(ParadoxError, f"the equal payment {paid.id}", self.send, self.start())

    def memory(self) -> paradox.Outbox:
        return self.enterContext(contextlib.closing(paradox.Outbox(":memory:")))

    def test_a_refund_is_made_once(self) -> None:
        buyer = self.elsewhere()
        order = buyer.wait(buyer.send(PLAYER, WALLET.address, "USDC", "2", reference="order"))
        newer = self.raise_fee()
        self.assertRaisesRegex(IntentError, "fee_raised", self.start().refund, WALLET, order)
        for client in self.start(network=newer), self.start(), self.start(network=newer):
            client.wait(client.refund(WALLET, order))
        self.want_fees(2000, 6000)

    def test_a_shop_with_an_older_file_reads_and_refunds_a_payment_at_the_new_fee(self) -> None:
        self.book.rates = (10, 30)
        file = parse_network(file_with_fee(30, START))
        stranger = paradox.Client("http://archive.test", file, outbox=self.memory())
        paid = stranger.wait(stranger.send(PLAYER, WALLET.address, "USDC", "2", memo="order 7", reference=1))

        shop = self.start()
        self.assertEqual([payment.intent["fee"] for payment in shop.payments(WALLET.address)], [6000])
        self.assertEqual(shop.find_payment(shop.request(WALLET.address, "USDC", "2", "order 7")).id, paid.id)
        shop.refund(WALLET, paid)
        self.want_fees(6000, 2000)

    if not POOLER:  # PostgreSQL serves no buys, and has no payments without a reference.

        def test_a_buy_keeps_its_reference_and_its_nonce(self) -> None:
            for release in paradox, self.older:
                self.setUp()
                seller = self.elsewhere()
                (ask,) = seller.submit(seller.ask(PLAYER, f"{PLAYER.address}/bow", "USDC", "1", reference="bow"))
                first = self.start(release).buy(WALLET, ask)

                client = self.start(network=self.raise_fee())
                self.assertEqual(client.buy(WALLET, ask), first)
                self.assertRaisesRegex(IntentError, "fee_raised", client.submit, first)
                second = client.buy(WALLET, ask)
                self.assertEqual((second["nonce"], second["fee"]), (first["nonce"], 3000))
                self.assertEqual(client.wait(client.submit(second)).state, "settled")

        def test_a_stored_payment_without_a_reference_is_reopened_by_an_heir_at_another_fee(self) -> None:
            with mock.patch.object(self.node, "fault", "is full"):
                self.assertRaises(Exception, self.send, self.start(self.older))  # noqa: B017
            with contextlib.closing(sqlite3.connect(self.place)) as db, db:  # as 0.10.0 has stored it
                db.execute("UPDATE intents SET named = 0, name = 'random', state = 'failed'")

            client = self.start(network=self.raise_fee())
            heir = client.pay(WALLET, PLAYER.address, "USDC", "5", reference="prize")
            client.outbox._retire(client._id(heir))
            self.assertEqual([i["fee"] for i in client.outbox.unfinished().values()], [5000])


class Finals(unittest.TestCase):
    """The two sides of an `upto` call have different files."""

    def ceiling(self, network: intent.Network, amount: int, expires: int = START + 60) -> Payment:
        pay = {"kind": "pay", "network": network.hash, "from": WALLET.address, "to": PLAYER.address, "nonce": 1}
        pay |= {"mint": network.mints[0].mint, "amount": amount, "created": expires - 60, "expires": expires}
        signed = intent.sign(network, WALLET, pay | ({"fee": fee} if (fee := network.fee(amount)) else {}))
        return Payment(intent.intent_id(network, signed), signed)

    def test_a_final_is_valid_wherever_its_ceiling_is_and_any_file_reads_it(self) -> None:
        for rate, most, expires in itertools.product((0, 9, 19, 100), (99, 1000, 10**7), (START, START + 2 * WEEK)):
            newer = parse_network(file_with_fee(rate, START)).network
            for signing, billed, price in itertools.product((FILE.network, newer), (FILE.network, newer), (1, 60, 98)):
                ceiling, due = self.ceiling(signing, most, expires), max(1, most * price // 100)
                if (final := final_of(billed, ceiling, due)) is None:  # The payer has restarted with another file.
                    self.assertIsNot(billed, signing)
                    continue

                signed = intent.sign(billed, WALLET, final)
                for reader in FILE.network, newer:
                    self.assertEqual(read_final(reader, ceiling, due, signed["sig"]).intent, signed)
                self.assertIsNone(read_final(newer, ceiling, due + 1, signed["sig"]))

    def test_a_final_has_the_oldest_valid_rate_of_its_ceiling(self) -> None:
        network = parse_network(file_with_fee(19, START)).network
        ceilings = [self.ceiling(network, 1000, expires) for expires in (START, START + 2 * WEEK)]
        self.assertEqual([final_of(network, ceiling, 600).get("fee") for ceiling in ceilings], [None, 1])


class Rates(unittest.TestCase):
    def test_no_rate_is_signed_that_the_file_lacks_or_has_ended(self) -> None:
        network = parse_network(file_with_fee(30, START)).network
        pay = Finals().ceiling(network, 10**6, START + WEEK).intent
        intent.sign(network, WALLET, pay | {"fee": 1000})
        for code, changes in ("bad_fee", {"fee": 2000}), ("fee_raised", {"fee": 1000, "expires": START + WEEK + 1}):
            self.assertRaisesRegex(IntentError, f"{code}.*network update", intent.sign, network, WALLET, pay | changes)
