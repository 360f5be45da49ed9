"""A marketplace on a network of real processes: an order with a commission, its refunds, and a resale."""

import contextlib
import io
import json
import re
import time

from paradox import IntentError, Keypair, verify_proof
from test_budgets_live import examples
from test_live import DEADLINE, OnANetwork


class Marketplace(OnANetwork):
    flags = ("--members", "1", "--observers", "0")

    def open_entry(self, key: Keypair, mint: str) -> None:
        """Opens a wallet's second entry, and waits until the network has counted it."""
        self.paradox("wallet", "open", key.address, mint, "--key", self.home / "buyer.json", "--yes")

        end = time.monotonic() + DEADLINE
        while mint not in self.client.balances(key.address):
            self.assertLess(time.monotonic(), end, "the entry is not counted")
            time.sleep(0.2)

    def test_every_payee_gets_and_counts_its_own_part(self) -> None:
        c = self.client
        buyer, seller, platform, studio = (self.wallet(name, 50) for name in ("buyer", "seller", "platform", "studio"))
        sword = f"{studio.address}/sword"
        wish = {"kind": "issue", "from": studio.address, "to": seller.address, "item": sword, "royalty": 500}
        self.assertRaisesRegex(IntentError, "paradox wallet open", c.sign, studio, wish)
        self.open_entry(studio, "GEM")
        issue = c.sign(studio, wish)
        c.submit(issue)

        request = c.request(seller.address, "TUSD", "10", "order 8", shares={platform.address: "10%"})
        short = c.send(buyer, seller.address, "TUSD", "10", memo="order 8", reference="short")
        c.wait(short, timeout=DEADLINE)
        self.assertIsNone(c.find_payment(request))

        c.wait(issue, timeout=DEADLINE)
        evading = {"kind": "ask", "from": seller.address, "item": sword, "mint": request.mint, "amount": 20_000_000}
        self.assertRaisesRegex(IntentError, "ask_mismatch", c.submit, c.sign(seller, evading, reference="evading"))
        ask = c.submit(c.ask(seller, sword, "TUSD", "10", reference="sword", shares={platform.address: "2%"}))

        names = {"client": c, "buyer": buyer, "seller": seller, "platform": platform}
        (example,) = examples("Commissions and royalties")
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            exec(example, names)
        self.assertEqual(re.findall("[0-9]+", printed.getvalue()), ["9000000", "1000000"])

        payment = names["payment"]
        refunds = [c.refund(key, payment, wallet=key.address) for key in (seller, platform)]
        self.assertEqual([refund.resumed for refund in refunds], [True, True])

        sale = c.submit(c.buy(buyer, c.change_price(seller, ask, "20")))
        for settling in sale, *refunds:
            c.wait(settling, timeout=DEADLINE)

        self.assertEqual([p.intent["amount"] for p in c.payments(seller.address)], [9_000_000, 10_000_000])
        self.assertCountEqual([p.intent["amount"] for p in c.payments(buyer.address)], [9_000_000, 1_000_000])
        self.assertCountEqual([s.amount for s in c.shares(platform.address)], [1_000_000, 400_000])
        self.assertEqual([s.amount for s in c.shares(studio.address, mint="TUSD")], [1_000_000])
        self.assertEqual(list(c.payments(platform.address)), [])

        proven = verify_proof(c.file, json.dumps(c._ask(f"/api/intents/{payment.id}")).encode())
        self.assertEqual(proven.payees, {seller.address: 9_000_000, platform.address: 1_000_000})
