"""The caller names each payment and ask, and says where the names are kept."""

import contextlib
import hashlib
import math
import pickle
import threading
import unittest
import uuid
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from types import MappingProxyType
from typing import Any
from unittest import mock

import paradox
from lives.book import FILE, PLAYER, WALLET
from lives.life import FILE_STORE, living
from paradox import Client, IntentError, Outbox, UncertainError

HOUR = 3600
MINT, AXE = FILE.network.mint("USDC").mint, f"{WALLET.address}/axe"
PAY = {"kind": "pay", "from": WALLET.address, "to": PLAYER.address, "mint": MINT, "amount": 5}
ASK = {"kind": "ask", "from": WALLET.address, "item": AXE, "mint": MINT, "amount": 5}
ISSUE = {"kind": "issue", "from": WALLET.address, "to": WALLET.address, "item": AXE}
SESSION = {**PAY, "kind": "session", "amount": None, "max_volume": 5, "actions": ["pay"]}


def calls_of(client: Client) -> list[tuple[str, Callable[..., object]]]:
    """Returns each way to sign a payment or an ask, with the name of its method."""
    return [
        ("send", lambda **more: client.send(WALLET, PLAYER.address, "USDC", "5", **more)),
        ("pay", lambda **more: client.pay(WALLET, PLAYER.address, "USDC", "5", **more)),
        ("ask", lambda **more: client.ask(WALLET, AXE, "USDC", "5", **more)),
        ("sign", lambda **more: client.sign(WALLET, PAY, **more)),
        ("sign", lambda **more: client.sign(WALLET, ASK, **more)),
        ("sign", lambda **more: client.sign(WALLET, MappingProxyType(PAY), **more)),
    ]


class InALife(unittest.TestCase):
    def setUp(self) -> None:
        self.life = self.enterContext(living(1, [paradox], FILE_STORE))
        self.world, self.client = self.life.world, self.life.clients["first"]
        self.node = self.world.nodes["first"]

    def send(self, reference: str, client: Client | None = None, **more: Any) -> paradox.Status:
        return (client or self.client).send(WALLET, PLAYER.address, "USDC", "5", reference=reference, **more)

    def client_with(self, outbox: Outbox | None) -> Client:
        client = Client("http://first.test", FILE, outbox=outbox)
        self.addCleanup(client.outbox.close)
        return client

    def paid(self) -> int:
        self.world.sleep(HOUR)
        return self.world.paid(5)

    @contextlib.contextmanager
    def signing_nothing(self) -> Iterator[None]:
        with mock.patch("paradox.intent.sign") as sign:
            yield
        sign.assert_not_called()


class References(InALife):
    def test_a_call_without_one_signs_nothing_and_shows_its_correction(self) -> None:
        for name, call in calls_of(self.client):
            for more in {}, {"reference": ""}, {"reference": " \t"}:
                with self.subTest(name, **more), self.signing_nothing():
                    self.assertRaisesRegex(IntentError, rf"client\.{name}\(key, .*, reference=", call, **more)

    def test_an_empty_value_of_another_type_names_nothing(self) -> None:
        for empty in math.nan, b"", b" ", (), [], {}:
            with self.subTest(repr(empty)), self.signing_nothing():
                self.assertRaisesRegex(IntentError, "reference must be a str", self.send, empty)

    def test_a_function_or_a_class_names_nothing(self) -> None:
        for uncalled in id, hash, int, uuid.UUID:
            with self.subTest(repr(uncalled)), self.signing_nothing():
                self.assertRaisesRegex(IntentError, "reference must be a str", self.send, uncalled)

    def test_a_repeated_refund_is_resumed(self) -> None:
        device = self.life.device
        for amount, reference in ("5", None), ("1", "cold"):
            order = device.wait(device.send(PLAYER, WALLET.address, "USDC", "5", reference=f"order {amount}"))
            clients = self.client, self.client, device
            got = [client.refund(WALLET, order, amount, reference=reference).resumed for client in clients]
            self.assertEqual(got, [False, True, True])
            self.world.sleep(60)

        self.node.fault = "loses requests"
        self.assertRaises(UncertainError, self.client.refund, WALLET, order, "1", reference="late")
        self.world.heal()
        self.assertTrue(self.client.refund(WALLET, order, "1", reference="late").resumed)

    def test_the_error_of_a_worker_process_reaches_its_pool(self) -> None:
        with self.assertRaises(IntentError) as caught:
            self.send("")
        dropped = paradox.DroppedError(paradox.Status("id", "dropped", "expired"))
        for error in caught.exception, dropped, paradox.UnfinishedError("id", "prize"):
            got = pickle.loads(pickle.dumps(error))
            self.assertEqual((type(got), str(got), vars(got)), (type(error), str(error), vars(error)))

    def test_equal_tips_are_each_paid_beside_the_retry_of_one(self) -> None:
        self.node.fault = "loses answers"
        self.assertRaises(UncertainError, self.send, "tip 1")
        self.world.heal()
        self.assertEqual([self.send(tip).resumed for tip in ("tip 2", "tip 3")], [False, False])

        self.world.sleep(48 * HOUR)
        self.assertEqual((self.send("tip 1").resumed, self.paid()), (True, 3))

    def test_a_list_that_is_signed_and_submitted_again_is_paid_once(self) -> None:
        def run() -> list[str]:
            rows = [self.client.pay(WALLET, PLAYER.address, "USDC", "5", reference=f"row {k}") for k in range(3)]
            return self.client.submit(rows)

        self.node.fault = "loses answers"
        self.assertRaises(OSError, run)
        self.world.heal()
        self.assertEqual((len({*run(), *run()}), self.paid()), (3, 3))

    def test_a_repeated_ask_is_one_offer(self) -> None:
        self.node.fault = "loses answers"
        self.assertRaises(OSError, self.client.submit, self.client.ask(WALLET, AXE, "USDC", "5", reference="axe"))
        self.world.heal()
        self.world.sleep(HOUR)
        self.client.submit(self.client.ask(WALLET, AXE, "USDC", "5", reference="axe"))
        self.assertEqual(self.world.offers(AXE), 1)

    def test_an_ask_that_has_lost_its_nonce_is_told_the_way_on(self) -> None:
        ask = self.client.ask(WALLET, AXE, "USDC", "5", reference="axe")
        self.client.wait(self.send("rent", self.life.device))
        self.assertRaisesRegex(IntentError, "under a new reference", self.client.submit, ask)

    def test_a_refused_payment_waits_for_its_own_call(self) -> None:
        self.node.fault = "is full"
        self.assertRaises(IntentError, self.send, "prize")
        self.world.heal()
        self.client.wait(self.client.send(WALLET, PLAYER.address, "USDC", "1", reference="later"))
        self.assertEqual(self.world.paid(5), 0)

        self.send("prize")
        self.assertEqual(self.paid(), 1)


class OtherKinds(InALife):
    def calls(self) -> list[Callable[[], Any]]:
        device = self.life.device
        ask = device.submit(device.ask(PLAYER, f"{PLAYER.address}/bow", "USDC", "1", reference="bow"))
        return [lambda: self.client.buy(WALLET, ask), lambda: self.client.sign(WALLET, ISSUE)]

    def test_the_content_of_a_buy_or_an_issue_is_its_reference(self) -> None:
        for call in self.calls():
            self.node.fault = "loses answers"
            self.assertRaises(OSError, self.client.submit, first := call())
            self.world.heal()
            for seconds in 2, HOUR:
                self.world.sleep(seconds)
                self.assertEqual(call(), first)

    def test_one_that_cannot_settle_is_signed_anew(self) -> None:
        for mishap in lambda: self.world.sleep(HOUR), lambda: self.client.wait(self.send("rent", self.life.device)):
            for k in range(2):
                self.setUp()
                call = self.calls()[k]
                call()
                mishap()
                self.assertEqual(self.client.wait(self.client.submit(call())).state, "settled")

    def test_an_opening_that_the_node_shows_is_not_signed_again(self) -> None:
        self.client.submit(first := self.client.sign(WALLET, SESSION))

        shown = {"pending_sessions": [{"id": self.client._id(first), "key": PLAYER.address}], "sessions": []}
        get = self.node.get
        with mock.patch.object(self.node, "get", lambda path, query: shown if "wallets" in path else get(path, query)):
            self.assertEqual(self.client.sign(WALLET, SESSION), first)


class Outboxes(InALife):
    def test_without_one_a_client_signs_no_payment_refund_or_ask(self) -> None:
        device, client = self.life.device, self.client_with(None)
        order = device.wait(device.send(PLAYER, WALLET.address, "USDC", "5", reference="order"))
        ask = device.submit(device.ask(WALLET, AXE, "USDC", "5", reference="axe"))
        calls = [
            *calls_of(client),
            ("refund", lambda **_: client.refund(WALLET, order)),
            ("change_price", lambda **_: client.change_price(WALLET, ask, "7")),
        ]
        for name, call in calls:
            with self.subTest(name), self.signing_nothing():
                self.assertRaisesRegex(IntentError, r"Client\(node, network, outbox=Outbox", call, reference="7")

    def test_other_kinds_need_none(self) -> None:
        device, client = self.life.device, self.client_with(None)
        ask = device.submit(device.ask(PLAYER, f"{PLAYER.address}/bow", "USDC", "1", reference="bow"))
        signed = [client.buy(WALLET, ask), client.sign(WALLET, ISSUE), client.sign(WALLET, SESSION)]
        self.assertEqual([client.wait(id).state for id in client.submit(signed)], ["settled"] * 3)

    def test_clients_without_one_share_the_nonces_of_a_key(self) -> None:
        first, second = self.client_with(None), self.client_with(None)
        signed = [first.sign(WALLET, {**ISSUE, "item": f"{AXE}2"}), second.sign(WALLET, {**ISSUE, "item": f"{AXE}3"})]
        self.assertEqual([first.wait(id).state for id in first.submit(signed)], ["settled"] * 2)

    def test_clients_without_one_share_it_also_if_threads_make_them_at_once(self) -> None:
        file = replace(FILE, network=replace(FILE.network, hash="a network without a client"))
        both, connect = threading.Barrier(2, timeout=60), Outbox.__init__

        def connect_together(outbox: Outbox, path: str) -> None:
            both.wait()
            connect(outbox, path)

        with mock.patch.object(Outbox, "__init__", connect_together), ThreadPoolExecutor(2) as threads:
            first, second = threads.map(lambda url: Client(url, file), ["http://first.test"] * 2)
        self.assertIs(first.outbox, second.outbox)

    def test_memory_must_be_chosen(self) -> None:
        self.assertRaisesRegex(IntentError, r'Outbox\(":memory:"\)', Outbox)
        client = self.client_with(Outbox(":memory:"))
        self.assertEqual((self.send("prize", client).id, self.paid()), (self.send("prize", client).id, 1))


class WishNames(InALife):
    def name_of(self, reference: str, **more: Any) -> str:
        """Returns the name that a node gets from a first call, and checks that it stays after a restart."""
        self.send(reference, **more)
        (first,) = self.node.names.values()

        self.node.names.clear()
        self.life.restart()
        self.send(reference, self.life.clients["first"], **more)
        self.assertEqual(list(self.node.names.values()), [first])
        return first

    def test_a_private_reference_is_not_sent_as_its_hash(self) -> None:
        self.assertNotIn(self.name_of("bonus Smith"), hashlib.sha256(b"bonus Smith").hexdigest())

    def test_a_reference_that_is_the_memo_has_one_name_in_all_outboxes(self) -> None:
        self.assertEqual(self.name_of("order 7", memo="order 7"), hashlib.sha256(b"order 7").hexdigest()[:12])

    def test_equal_bytes_of_another_outbox_are_foreign(self) -> None:
        with mock.patch.object(self.node, "nonces", return_value={"floor": "0", "next": "1"}):
            self.send("prize 1", self.client_with(Outbox(":memory:")))
            for _ in range(2):
                self.assertRaisesRegex(IntentError, "another process", self.send, "prize 2")
