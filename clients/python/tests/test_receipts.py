"""Only a receipt frees a wish, on a network of real processes with a node that can lie."""

import asyncio
import json
import os
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, replace
from typing import Any
from unittest import mock

import test_live
from paradox import Client, IntentError, Keypair, NodeError, Outbox, RefundError, Status, UncertainError, Vault, intent
from paradox._proofs import fate_of
from paradox._receipts import _has_settled
from paradox.intent import Intent
from paradox.x402 import Payer
from paradox.x402._calls import Call
from paradox.x402._store import Store
from references import fresh


class Fooled(Client):
    """A client whose node, while it has a `refusal`, keeps each intent and hides the wallet's history."""

    def __init__(self, honest: Client) -> None:
        super().__init__(honest.node, honest.file, 60, outbox=Outbox(":memory:"))
        self.refusal = ""
        self.kept: list[Intent] = []
        self.dropped: list[Intent] = []

    def _ask_once(self, path: str, body: bytes | None) -> Any:
        for signed in self.dropped:
            if self._id(signed) in path:
                return {"state": "dropped", "intent": json.loads(intent.to_json(self.network, signed))}
        if self.refusal and body:
            given = [intent.from_json(self.network, json.dumps(i)) for i in json.loads(body)["intents"]]
            self.kept += given
            return {"results": [{"code": self.refusal}] * len(given)}
        if self.refusal and any(self._id(signed) in path for signed in self.kept):
            raise NodeError(404, "not_found", "")
        if self.refusal and "/history" in path:
            return {"history": []}
        return super()._ask_once(path, body)


class Receipts(test_live.OnANetwork):
    flags = ("--members", "1", "--observers", "0", "--window", "2s")

    def test_stories(self) -> None:
        """The stories mostly wait for heights, so they run at once, each with a wallet of its own."""
        self.client.timeout = 60
        self.bank = self.wallet("bank", 100)
        for module in "paradox._refunds", "paradox.x402._calls":  # There, every intent counts as expired.
            self.enterContext(mock.patch(f"{module}.MARGIN", -(10**6)))

        names = [name for name in dir(self) if name.startswith("story_")]
        with ThreadPoolExecutor(len(names)) as threads:
            ends = {name: threads.submit(self.tell, name) for name in names}
        for name, end in ends.items():
            with self.subTest(name):
                end.result()

    def tell(self, name: str) -> None:
        key, fooled = Keypair(name.encode()[-32:].ljust(32)), Fooled(self.client)
        self.addCleanup(fooled.outbox.close)
        self.paradox("testnet", "fund", key.address, "--home", self.home)
        for mint in "GEM", "TUSD":
            Vault(self.client, key).deposit(mint, "50")
        end = time.monotonic() + test_live.DEADLINE
        while not any(b.balance for symbol, b in self.client.balances(key.address).items() if symbol == "TUSD"):
            self.assertLess(time.monotonic(), end, "the deposit is not counted")
            time.sleep(0.2)
        getattr(self, name)(fooled, key)

    def settle(self, signed: Intent) -> str:
        status = self.client.wait(self.client.submit(signed))
        self.assertEqual(status.state, "settled")
        return status.id

    def order(self, key: Keypair) -> str:
        return self.settle(self.client.pay(self.bank, key.address, "TUSD", "5", reference=fresh()))

    def tokens(self, key: Keypair, age: int) -> Intent:
        network, created = self.client.network, int(time.time()) - age
        goods = {"item": network.mint("TUSD").mint, "quantity": 5, "mint": network.mint("GEM").mint, "amount": 1}
        frame = {"network": network.hash, "nonce": 1, "created": created, "expires": created + 600}
        return intent.sign(network, key, {"kind": "ask", "from": key.address, **goods, **frame})

    def story_a_payment_is_freed_by_another_receipt_and_paid_by_its_own(self, c: Fooled, key: Keypair) -> None:
        def send(amount: str) -> Status:
            return c.send(key, self.bank.address, "TUSD", amount, reference=f"order {amount}", renew=True)

        c.refusal = "pool_full"
        for amount in "12":
            self.assertRaises(IntentError, send, amount)
        self.settle(self.client.cancel(key, c.kept[1]))
        paid = self.settle(c.kept[0])

        c.refusal = ""
        self.assertEqual(send("1").id, paid)
        self.assertEqual(c.wait(send("2")).state, "settled")

    def story_the_vaults_events_name_the_settled_header(self, c: Fooled, key: Keypair) -> None:
        header = c.status(self.order(key)).header
        self.assertEqual([_has_settled(c, h) for h in (header, replace(header, body=b"undone"))], [True, False])

    def story_a_hidden_refund_keeps_its_nonce_and_counts(self, c: Fooled, key: Keypair) -> None:
        order, c.refusal = self.order(key), "nonce_used"
        self.assertRaises(UncertainError, c.refund, key, order)
        self.settle(c.kept[0])
        self.assertRaises(UncertainError, c.refund, key, order)
        self.assertRaises(RefundError, c.refund, key, order, "1", reference="part")
        self.assertEqual({signed["nonce"] for signed in c.kept}, {1})

    def story_a_refund_takes_the_place_of_expired_parts(self, c: Fooled, key: Keypair) -> None:
        order, c.refusal = self.order(key), "pool_full"
        for part in "ab":
            self.assertRaises(IntentError, c.refund, key, order, "2", reference=part)
        parts = list(c.kept)
        self.assertRaises(RefundError, c.refund, key, order)  # The node refuses the cancel of the second part.

        c.refusal = ""
        self.assertEqual(c.wait(c.refund(key, order)).state, "settled")
        for signed in parts:
            self.assertRaisesRegex(IntentError, "nonce_used", self.client.submit, signed)

    def story_tokens_get_a_new_price_only_after_a_receipt(self, c: Fooled, key: Keypair) -> None:
        old = self.tokens(key, 0)
        self.client.submit(old)
        c.refusal, c.dropped = "nonce_used", [old]
        self.assertRaisesRegex(IntentError, "may be sold", c.change_price, key, old, "2")
        self.assertNotIn("ask", [signed["kind"] for signed in c.kept])

        self.settle(self.client.cancel(key, old, lifetime=500))
        c.refusal = ""
        self.assertEqual(c.status(c.change_price(key, old, "2")).state, "pending")

    def story_an_expired_ask_gets_a_new_price(self, c: Fooled, key: Keypair) -> None:
        c.dropped = [self.tokens(key, 700)]
        new = c.change_price(key, c.dropped[0], "2")
        self.assertEqual((new["nonce"], c.change_price(key, c.dropped[0], "2")), (2, new))

    def story_a_new_price_spares_the_heir_of_the_nonce(self, c: Fooled, key: Keypair) -> None:
        c.dropped = [self.tokens(key, 700)]
        uncovered = self.client.send(key, self.bank.address, "TUSD", "150", reference=fresh())
        new = c.change_price(key, c.dropped[0], "2")
        self.assertEqual([c.status(i).state for i in (uncovered, new)], ["pending"] * 2)

    def story_a_receipt_from_beyond_a_keys_memory_frees_nothing(self, c: Fooled, key: Keypair) -> None:
        agent, longest = Keypair(bytes([7]) * 32), max(c.network.max_age.values())
        terms = {"to": agent.address, "mint": c.network.mint("TUSD").mint, "max_volume": 10**7, "actions": ["pay"]}
        self.settle(c.sign(key, {"kind": "session", "from": key.address, **terms}))
        self.settle(used := c.pay(agent, self.bank.address, "TUSD", "1", wallet=key.address, reference=fresh()))
        for shift, want in (1, "lost"), (-2 * longest, "uncertain"), (2 * longest, "uncertain"):
            other = used | {"created": used["created"] + shift, "expires": used["expires"] + shift}
            self.assertEqual(fate_of(c, other), want, shift)

    def story_x402_keeps_an_expired_payment_until_a_proof(self, c: Fooled, key: Keypair) -> None:
        directory = self.home / "calls"
        c.kept = [c.pay(key, self.bank.address, "TUSD", amount, reference=fresh()) for amount in "123"]
        for signed in c.kept:
            call = Call(c._id(signed), signed, "", "GET", "", "")
            Store(directory).add(call.record("call"), json.dumps(asdict(call)).encode())
        self.settle(self.client.cancel(key, c.kept[1], lifetime=500))
        paid = self.settle(c.kept[0])

        def resume() -> tuple[list[str], int]:
            return asyncio.run(Payer(c, key, directory).resume()), len(os.listdir(directory))

        c.refusal = "expired"
        with self.assertLogs("paradox.x402", "WARNING"):
            self.assertEqual(resume(), ([], 3))
        c.refusal = ""
        self.assertEqual(resume(), ([paid], 1))
