"""A wallet with unsold asks goes on paying, on a network of real processes."""

import json
import warnings
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import test_live
from paradox import Client, DisplacedWarning, IntentError, Keypair, Outbox, ProofError, intent
from paradox.intent import Intent
from references import fresh


def reports_of(call: Callable[[], object]) -> list[DisplacedWarning]:
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        call()
    return [w.message for w in caught if isinstance(w.message, DisplacedWarning)]


class Upkeep(test_live.OnANetwork):
    flags = ("--members", "1", "--observers", "0")

    def restart(self) -> Client:
        outbox = Outbox(self.home / "outbox.sqlite")
        self.addCleanup(outbox.close)
        return Client(self.client.node, self.client.file, outbox=outbox)

    def use_nonces(self, key: Keypair, to: str, left: int) -> None:
        """Settles payments that no outbox has signed, until so many nonces are free."""
        c = self.client
        draft = c._draft(key, c._payment(key.address, to, "TUSD", "0.000001", None), None)
        for _ in range(2):  # The first round can raise the floor to a successor.
            nonces = c._nonces(key.address, key.address)
            if free := [n for n in range(nonces.floor + 1, nonces.floor + 1025 - left) if nonces.is_free(n)]:
                c.wait(c.submit([intent.sign(c.network, key, {**draft, "nonce": n}) for n in free])[-1])

    def offers(self, key: Keypair) -> list[Intent]:
        listed = self.client._ask(f"/api/asks?from={key.address}&show=all")["asks"]
        return sorted((self.client._signed(a["id"], a) for a in listed), key=lambda ask: ask["amount"])

    def crash(self, c: Client, key: Keypair, to: str) -> Client:
        """Interrupts an upkeep while it waits for its cancels, and returns the next process once they have settled."""
        asks = self.offers(key)
        self.use_nonces(key, to, 0)
        with mock.patch.object(c, "wait", side_effect=KeyboardInterrupt), self.assertRaises(KeyboardInterrupt):
            c.send(key, to, "TUSD", "1", reference=fresh())
        for ask in asks:
            status = self.client._wait(c._id(ask), "dropped", None, lambda s: s.successor is not None)
            self.assertEqual((status.state, status.code), ("pending", "deferred"))
        self.assertEqual(self.offers(key), asks)
        return self.restart()

    def test_another_device_ends_an_ask_that_is_moved(self) -> None:
        cat, dan = self.wallet("cat", 100), self.wallet("dan", 100)
        axe = f"{cat.address}/axe"
        c, other = self.restart(), self.client
        c.wait(c.submit(c.sign(cat, {"kind": "issue", "from": cat.address, "to": cat.address, "item": axe})))
        asks = [c.ask(cat, axe, "TUSD", price, reference=fresh()) for price in ("50", "40", "30", "20", "10")]
        c.submit(asks)
        self.use_nonces(cat, dan.address, 128)

        signed_before = other.cancel(cat, asks[4])
        c = self.crash(c, cat, dan.address)
        other.wait(other.submit([signed_before, other.cancel(cat, asks[3])])[-1])
        reports_of(lambda: c.send(cat, dan.address, "TUSD", "2", reference=fresh()))

        other.wait(other.submit(other.cancel(cat, asks[2])))
        other.change_price(cat, asks[1], "45")
        c.wait(c.send(cat, dan.address, "TUSD", "3", reference=fresh()))
        self.assertEqual([ask["amount"] for ask in self.offers(cat)], [45_000_000, 50_000_000])

    def test_an_offer_keeps_its_first_id(self) -> None:
        eve, fay = self.wallet("eve", 100), self.wallet("fay", 100)
        axe = f"{eve.address}/axe"
        c, other = self.restart(), self.client
        c.wait(c.submit(c.sign(eve, {"kind": "issue", "from": eve.address, "to": eve.address, "item": axe})))
        (id,) = c.submit(c.ask(eve, axe, "TUSD", "5", reference=fresh()))

        self.use_nonces(eve, fay.address, 1)
        self.assertEqual(reports_of(lambda: c.send(eve, fay.address, "TUSD", "1", reference=fresh())), [])

        def pay(amount: str) -> None:
            c.send(eve, fay.address, "TUSD", amount, reference=amount)

        with ThreadPoolExecutor(8) as pool:
            (report,) = reports_of(lambda: list(pool.map(pay, "23456789")))

        status = other.status(id)
        self.assertEqual((status.id, status.state, status.successor), (id, "pending", report.successor))
        other.submit(other.buy(fay, id))
        self.assertEqual(c.wait(id).state, "settled")

    def test_a_buyer_follows_an_ask_for_tokens_only_with_a_receipt(self) -> None:
        gil, c = self.wallet("gil", 1), self.client
        terms = {"item": c.network.mint("GEM").mint, "quantity": 1, "mint": c.network.mint("TUSD").mint, "amount": 1}
        ask = c.sign(gil, {"kind": "ask", "from": gil.address, **terms}, reference="tokens")
        shown = json.loads(intent.to_json(c.network, ask))
        lie = {"state": "dropped", "intent": shown, "successor": c._id({**ask, "nonce": ask["nonce"] + 1024})}

        honest = c._ask
        lying = mock.patch.object(c, "_ask", lambda path: lie if path.endswith(c._id(ask)) else honest(path))
        with lying, self.assertRaisesRegex(ProofError, "no receipt shows"):
            c.buy(gil, ask)

    def test_a_node_that_hides_a_successor_gets_no_second_ask(self) -> None:
        hal = self.wallet("hal", 100)
        self.paradox("wallet", "deposit", "1", "GEM", "--key", self.home / "hal.json", "--yes")
        payee = self.wallet("ida", 1).address  # Its deposit is counted after that one.
        c, other = self.restart(), self.client
        terms = {"item": c.network.mint("TUSD").mint, "quantity": 1, "mint": c.network.mint("GEM").mint, "amount": 1}
        (id,) = c.submit(c.sign(hal, {"kind": "ask", "from": hal.address, **terms}, reference="tokens"))
        self.use_nonces(hal, payee, 0)
        (report,) = reports_of(lambda: c.send(hal, payee, "TUSD", "1", reference=fresh()))

        honest = other._ask
        unknown = c._id({**report.intent, "amount": 2})
        lying = mock.patch.object(other, "_ask", lambda p, *rest: honest(p.replace(report.successor, unknown), *rest))
        with lying, self.assertRaisesRegex(IntentError, "may be sold"):
            other.change_price(hal, id, "2")

        new = other.change_price(hal, id, "2")
        self.assertEqual(other.change_price(hal, report.successor, "2"), new)
        self.assertEqual(self.offers(hal), [new])

        # In mid-move, the cancel of the successor's nonce is the proof.
        self.crash(other, hal, payee)
        newest = c.change_price(hal, new, "3")
        self.assertEqual(self.offers(hal), [newest])

        # A payment that waits on that nonce can expire, and let the old price come back.
        self.crash(c, hal, payee)
        draft = c._draft(hal, c._payment(hal.address, payee, "TUSD", "999999", None), 300)
        other.submit(intent.sign(c.network, hal, {**draft, "nonce": newest["nonce"] + 1024}))
        self.assertRaisesRegex(IntentError, "may be sold", other.change_price, hal, newest, "4")

    def test_only_the_outboxs_standing_asks_come_back(self) -> None:
        ann, ben = self.wallet("ann", 100), self.wallet("ben", 100)
        axe = f"{ann.address}/axe"
        c = self.restart()
        session = {"kind": "session", "mint": c.network.mint("TUSD").mint, "max_volume": 9, "actions": ["pay"]}
        c.submit(c.sign(ann, {**session, "from": ann.address, "to": ben.address}))
        c.wait(c.submit(c.sign(ann, {"kind": "issue", "from": ann.address, "to": ann.address, "item": axe})))

        regretted, kept = (c.ask(ann, axe, "TUSD", price, reference=price) for price in ("60", "50"))
        c.submit([regretted, kept])
        (foreign,) = self.client.submit(self.client.ask(ann, axe, "TUSD", "40", reference=fresh()))
        self.use_nonces(ann, ben.address, 0)

        revoke = {"kind": "revoke", "from": ann.address, "to": ben.address}
        reports = reports_of(lambda: c.wait(c.submit(c.sign(ann, revoke))))
        self.assertEqual(c.sessions(ann.address), [])
        self.assertEqual([r.id for r in reports if r.successor is None], [foreign])
        blank = {"nonce": 0, "sig": ""}
        self.assertEqual([ask | blank for ask in self.offers(ann)], [kept | blank, regretted | blank])

        c = self.crash(c, ann, ben.address)
        c.cancel(ann, regretted)
        reports_of(lambda: c.send(ann, ben.address, "TUSD", "2", reference=fresh()))
        self.assertEqual(c.wait(regretted, "dropped").state, "dropped")  # It is listed until its last cancel settles.
        self.assertEqual([ask["amount"] for ask in self.offers(ann)], [50_000_000])

        c.change_price(ann, kept, "55")
        c.wait(c.send(ann, ben.address, "TUSD", "3", reference=fresh()))
        self.assertEqual([ask["amount"] for ask in self.offers(ann)], [55_000_000])

        # While the process is down, another one sells the item and buys it back.
        c = self.crash(c, ann, ben.address)
        other = self.client
        # This payment is never sent, and keeps the others from the successor's nonce.
        other.pay(ann, ben.address, "TUSD", "1", reference=fresh())
        for seller, buyer in (ann, ben), (ben, ann):
            ask = other.submit(other.ask(seller, axe, "TUSD", "1", reference=fresh()))
            other.wait(other.submit(other.buy(buyer, ask)))
        reports = reports_of(lambda: c.send(ann, ben.address, "TUSD", "4", reference=fresh()))
        self.assertEqual(([r.reason for r in reports], self.offers(ann)), (["the item has changed hands"], []))
