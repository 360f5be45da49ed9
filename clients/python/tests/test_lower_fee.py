"""The node reports a lower rate than the file, which has 10 basis points. A seller follows its node's rates."""

import asyncio
import json
import unittest
from types import SimpleNamespace
from typing import Any
from unittest import mock

from budget_world import WEEK, WithBudgets, file_with_fee
from lives.book import FILE, PLAYER, WALLET
from lives.world import START
from paradox import IntentError, UncertainError, intent, parse_network
from paradox.x402 import PaymentError
from paradox.x402._rates import AcceptedRates
from stores import HOUR, POOLER


class Payers(WithBudgets):
    def setUp(self) -> None:
        super().setUp()
        self.reported: object = 3
        self.requests = 0
        self.seen: list[intent.Intent] = []
        get, admit = self.node.get, self.node.admit

        def report(path: str, query: dict[str, str]) -> Any:
            self.requests += path == "/api/network"
            answer = get(path, query)
            return answer | {"fee_bps": self.reported} if answer and path == "/api/network" else answer

        self.enterContext(mock.patch.multiple(self.node, get=report, admit=lambda i: self.seen.append(i) or admit(i)))

    def want(self, sent: str, paid: str) -> None:
        """Compares the nonces and fees of what the node has been sent, and of what is paid."""

        def listed(intents: list[intent.Intent]) -> str:
            return " ".join(dict.fromkeys(f"{i['nonce']}:{i.get('fee', 0)}" for i in intents))

        self.world.sleep(HOUR)
        self.assertEqual((listed(self.seen), listed(self.book.payments())), (sent, paid))

    def pay(self, client: Any, reference: str = "prize") -> intent.Intent:
        return dict(client.pay(WALLET, PLAYER.address, "USDC", "5", reference=reference))

    def test_only_a_lower_rate_is_taken(self) -> None:
        for reported, fee in (5, 2500), (0, 0), (30, 5000), (-1, 5000), ("5", 5000), (True, 5000), (0.5, 5000):
            with self.subTest(reported):
                self.setUp()
                self.reported, self.book.rates = reported, (10, 5, 0)
                self.send(self.start())
                self.want(f"1:{fee}", f"1:{fee}")

    def test_payments_share_one_request_and_a_running_client_learns_of_a_cut(self) -> None:
        client, self.book.rates = self.start(), (10, 5)
        for self.reported in 10, 5:
            client.submit([self.pay(client, f"{self.reported} {k}") for k in range(2)])
            self.world.sleep(600)
        self.assertEqual(self.requests, 2)
        self.want("1:5000 2:5000 3:2500 4:2500", "1:5000 2:5000 3:2500 4:2500")

    def test_a_false_rate_costs_one_more_signature_under_the_same_nonce(self) -> None:
        client = self.start()
        self.assertFalse(self.send(client).resumed)
        self.send(client, "second")
        self.want("1:1500 1:5000 2:5000", "1:5000 2:5000")

    def test_a_false_rate_is_overcome_by_one_call_after_a_restart(self) -> None:
        for wait in 0, HOUR:
            with self.subTest(wait):
                self.setUp()
                with mock.patch.object(self.node, "fault", "loses requests"):
                    self.assertRaises(UncertainError, self.send, self.start())
                self.world.sleep(wait)
                self.send(self.start())
                self.want("1:1500 1:5000", "1:5000")

    def test_a_list_falls_back_also_after_a_restart_and_when_it_is_submitted_again(self) -> None:
        self.pay(self.start())
        client = self.start()
        signed = [self.pay(client), self.pay(client, "second")]

        ids = client.submit(signed)
        self.assertEqual(client.submit(signed), ids)
        self.assertEqual([client.wait(i).id for i in signed], ids)
        self.assertEqual(client._id(self.pay(client)), ids[0])
        self.want("1:1500 2:1500 1:5000 2:5000", "1:5000 2:5000")

    def test_a_lower_fee_that_the_node_has_refused_and_kept_pays_the_wish(self) -> None:
        self.book.rates = ()
        self.assertRaisesRegex(IntentError, "fee_raised", self.send, self.start())

        self.book.rates = (10, 3)
        for signed in self.seen[:]:
            self.node.admit(signed)
        self.world.sleep(HOUR)
        self.assertEqual(self.send(self.start()).state, "settled")
        self.want("1:1500 1:5000", "1:1500")

    if not POOLER:  # PostgreSQL serves no buys.

        def test_a_buy_takes_the_rate_and_falls_back(self) -> None:
            seller, client = self.elsewhere(), self.start()
            (ask,) = seller.submit(seller.ask(PLAYER, f"{PLAYER.address}/bow", "USDC", "1", reference="bow"))
            self.assertEqual(client.wait(client.submit(client.buy(WALLET, ask))).state, "settled")
            self.want("1:300 1:1000", "")


class Sellers(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.now = 0.0
        self.requests = 0
        self.served: str | None = "{}"
        self.enterContext(mock.patch("paradox.x402._rates.time", SimpleNamespace(monotonic=lambda: self.now)))
        self.enterContext(mock.patch("paradox.x402._rates.asyncio.sleep", self.sleep))
        self.open_shop(FILE)

    def open_shop(self, file: Any) -> None:
        link: Any = SimpleNamespace(network=file.network, client=SimpleNamespace(file=file), ask=self.ask)
        self.rates = AcceptedRates(link)

    async def sleep(self, seconds: float) -> None:
        self.now += seconds

    async def ask(self, _: str) -> Any:
        self.requests += 1
        if self.served is None:
            raise ConnectionResetError
        return json.loads(self.served)

    async def verdict(self, bps: int, expires: int = START) -> str:
        try:
            await self.rates.check({"kind": "pay", "amount": 10_000, "fee": bps, "expires": expires})
        except PaymentError as error:
            return error.code
        return "ok"

    async def test_a_new_rate_is_accepted_at_once_and_an_end_is_learned_within_a_minute(self) -> None:
        self.assertEqual(await self.verdict(10), "ok")
        self.served = file_with_fee(5, START)
        self.assertEqual([await self.verdict(bps) for bps in (5, 10, 7)], ["ok", "ok", "bad_fee"])

        self.served = file_with_fee(30, START)
        self.now += 60
        got = [await self.verdict(10, START + WEEK + late) for late in (1, 0)]
        self.assertEqual(got, ["fee_raised", "ok"])

    async def test_strangers_cause_at_most_one_request_in_two_seconds(self) -> None:
        for _ in range(3):
            self.assertEqual(set(await asyncio.gather(*(self.verdict(bps) for bps in range(11, 21)))), {"bad_fee"})
        self.assertEqual((self.requests, self.now), (3, 4))

    async def test_a_node_that_fails_or_is_behind_takes_no_rate_away(self) -> None:
        self.open_shop(parse_network(file_with_fee(5, START)))
        self.assertEqual(await self.verdict(5), "ok")

        self.served, self.now = None, 60
        self.assertEqual(await self.verdict(5), "ok")
        with self.assertRaises(ConnectionResetError):
            await self.verdict(7)
