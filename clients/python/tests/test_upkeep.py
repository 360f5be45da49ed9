"""A wallet with unsold asks goes on paying, on a network of real processes."""

import warnings
from collections.abc import Callable
from unittest import mock

import test_live
from paradox import Client, DisplacedWarning, Keypair, Outbox, intent
from paradox.intent import Intent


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
        self.use_nonces(key, to, 128)
        with mock.patch.object(c, "wait", side_effect=KeyboardInterrupt), self.assertRaises(KeyboardInterrupt):
            c.send(key, to, "TUSD", "1")
        self.assertEqual({c.wait(ask).code for ask in asks}, {"cancelled"})
        return self.restart()

    def test_another_device_ends_an_ask_that_is_moved(self) -> None:
        cat, dan = self.wallet("cat", 100), self.wallet("dan", 100)
        axe = f"{cat.address}/axe"
        c, other = self.restart(), self.client
        c.wait(c.submit(c.sign(cat, {"kind": "issue", "from": cat.address, "to": cat.address, "item": axe})))
        asks = [c.ask(cat, axe, "TUSD", price) for price in ("50", "40", "30", "20", "10")]
        c.submit(asks)
        self.use_nonces(cat, dan.address, 128)

        signed_before = other.cancel(cat, asks[4])
        c = self.crash(c, cat, dan.address)
        other.wait(other.submit([signed_before, other.cancel(cat, asks[3])])[-1])
        reports_of(lambda: c.send(cat, dan.address, "TUSD", "2"))

        other.wait(other.submit(other.cancel(cat, asks[2])))
        other.change_price(cat, asks[1], "45")
        c.wait(c.send(cat, dan.address, "TUSD", "3"))
        self.assertEqual([ask["amount"] for ask in self.offers(cat)], [45_000_000, 50_000_000])

    def test_only_the_outboxs_standing_asks_come_back(self) -> None:
        ann, ben = self.wallet("ann", 100), self.wallet("ben", 100)
        axe = f"{ann.address}/axe"
        c = self.restart()
        session = {"kind": "session", "mint": c.network.mint("TUSD").mint, "max_volume": 9, "actions": ["pay"]}
        c.submit(c.sign(ann, {**session, "from": ann.address, "to": ben.address}))
        c.wait(c.submit(c.sign(ann, {"kind": "issue", "from": ann.address, "to": ann.address, "item": axe})))

        regretted, kept = c.ask(ann, axe, "TUSD", "60"), c.ask(ann, axe, "TUSD", "50")
        c.submit([regretted, kept])
        (foreign,) = self.client.submit(self.client.ask(ann, axe, "TUSD", "40"))
        self.use_nonces(ann, ben.address, 0)

        revoke = {"kind": "revoke", "from": ann.address, "to": ben.address}
        reports = reports_of(lambda: c.wait(c.submit(c.sign(ann, revoke))))
        self.assertEqual(c.sessions(ann.address), [])
        self.assertEqual([r.id for r in reports if r.successor is None], [foreign])
        blank = {"nonce": 0, "sig": ""}
        self.assertEqual([ask | blank for ask in self.offers(ann)], [kept | blank, regretted | blank])

        c = self.crash(c, ann, ben.address)
        c.cancel(ann, regretted)
        self.assertTrue(c.send(ann, ben.address, "TUSD", "1").resumed)
        reports_of(lambda: c.send(ann, ben.address, "TUSD", "2"))
        self.assertEqual([ask["amount"] for ask in self.offers(ann)], [50_000_000])

        c.change_price(ann, kept, "55")
        c.wait(c.send(ann, ben.address, "TUSD", "3"))
        self.assertEqual([ask["amount"] for ask in self.offers(ann)], [55_000_000])

        # While the process is down, another one sells the item and buys it back.
        c = self.crash(c, ann, ben.address)
        other = self.client
        for seller, buyer in (ann, ben), (ben, ann):
            other.wait(other.submit(other.buy(buyer, other.submit(other.ask(seller, axe, "TUSD", "1")))))
        reports = reports_of(lambda: c.send(ann, ben.address, "TUSD", "4"))
        self.assertEqual(([r.reason for r in reports], self.offers(ann)), (["the item has changed hands"], []))
