"""A payment and a sale on a network of real processes. `make python` builds the binary that founds it."""

import json
import os
import re
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from paradox import Client, DroppedError, FeePayer, IntentError, Keypair, NodeError, Outbox, ReferenceConflictError, Vault, deposited_item, read_network
from paradox.intent import sign
from references import fresh

BINARY = Path(os.environ.get("PARADOX", Path(__file__).resolve().parents[3] / "bin" / "paradox"))
DEADLINE = 180  # seconds; a bound, not an expectation


class OnANetwork(unittest.TestCase):
    flags: tuple[str, ...] = ()

    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="paradox-python-", ignore_cleanup_errors=True)
        self.addCleanup(directory.cleanup)
        self.home = Path(directory.name) / "net"
        log = open(Path(directory.name) / "log", "w+b")
        self.addCleanup(log.close)
        # A group of its own: the nodes end with their launcher, however it ends.
        network = subprocess.Popen([BINARY, "testnet", "up", "--home", self.home, "--intents", "0", *self.flags], stdout=log, stderr=log, start_new_session=True)
        self.addCleanup(self.stop, network)
        end = time.monotonic() + DEADLINE
        while b"nodes are ready" not in (said := Path(log.name).read_bytes()):
            if network.poll() is not None or time.monotonic() > end:
                self.fail(f"the network does not start:\n{said.decode()}")
            time.sleep(0.2)
        config = (self.home / "you" / "config.toml").read_text()
        self.client = Client("http://" + re.search(r'^listen = "(.*)"', config, re.M)[1], read_network(self.home / "network.json"), outbox=Outbox(":memory:"))

    def stop(self, network):
        network.send_signal(signal.SIGINT)
        try:
            network.wait(20)
        except subprocess.TimeoutExpired:
            os.killpg(network.pid, signal.SIGKILL)
            network.wait()

    def paradox(self, *args):
        environment = {**os.environ, "PARADOX_HOME": str(self.home / "you")}
        return subprocess.run([BINARY, *args], check=True, capture_output=True, timeout=DEADLINE, env=environment).stdout

    def wallet(self, name, amount):
        """Makes a wallet whose deposit the network has counted."""
        path = self.home / f"{name}.json"
        self.paradox("wallet", "new", "--key", path)
        key = Keypair.read(path)
        self.paradox("testnet", "fund", key.address, "--home", self.home)
        self.paradox("wallet", "deposit", str(amount), "TUSD", "--key", path, "--yes")
        end = time.monotonic() + DEADLINE
        while not self.client._ask(f"/api/wallets/{key.address}")["entries"]:
            self.assertLess(time.monotonic(), end, "the deposit is not counted")
            time.sleep(0.2)
        return key

    def has(self, key, items):
        """Waits until a wallet has these items."""
        end = time.monotonic() + DEADLINE
        while (found := self.client.items(key.address)) != items:
            self.assertLess(time.monotonic(), end, f"the wallet has {found}, want {items}")
            time.sleep(0.2)


class TakingBack(OnANetwork):
    flags = ("--members", "1", "--observers", "0", "--window", "6s", "--prompt-sessions")

    def until(self, state, signed):
        return self.client.wait(self.client.submit(signed), state, DEADLINE)

    def test_older_signatures_undo_nothing(self):
        c, ann, ben = self.client, self.wallet("ann", 50), self.wallet("ben", 50)
        key, other, axe = Keypair(bytes([1] * 32)), Keypair(bytes([2] * 32)), f"{ann.address}/axe"

        def session(to, volume):
            return c.sign(ann, {"kind": "session", "from": ann.address, "to": to.address, "mint": c.network.mint("TUSD").mint, "max_volume": volume, "actions": ["pay"]})

        def match(by, name):
            return c.send(by, ben.address, "TUSD", "1.5", wallet=ann.address, reference=name)

        first, copy = session(key, 2_000_000), session(key, 2_000_001)
        self.until("confirmed", first)
        c.submit(copy)
        self.assertEqual(session(key, 2_000_000), first)
        self.assertRaisesRegex(IntentError, "session_exists", c.wait, copy)
        self.assertEqual(c.pending_sessions(ann.address), [copy])

        c.wait(match(key, "1"), "confirmed")
        self.assertRaisesRegex(IntentError, "session_volume", match, key, "2")
        self.until("confirmed", session(other, 9_000_000))
        c.wait(match(other, "2"), "confirmed")
        self.assertRaises(ReferenceConflictError, match, other, "1")

        c.submit(c.sign(ann, {"kind": "revoke", "from": ann.address, "to": key.address}))
        self.until("settled", c.sign(ann, {"kind": "issue", "from": ann.address, "to": ann.address, "item": axe}))
        self.assertRaisesRegex(DroppedError, "^cancelled", c.wait, copy)

        dear = c.submit(c.ask(ann, axe, "TUSD", "5", reference=fresh()))
        cheap = c.submit(c.ask(ann, axe, "TUSD", "1", reference=fresh()))
        self.assertRaisesRegex(IntentError, "change_price", c.ask, ann, axe, "TUSD", "3", reference=fresh())
        self.until("confirmed", c.buy(ben, dear))
        self.assertEqual([c.items(w.address, confirmed=True) for w in (ann, ben)], [[], [axe]])
        back = c.change_price(ben, c.submit(c.ask(ben, axe, "TUSD", "9", reference=fresh())), "15")
        bow = f"{ann.address}/bow"
        issued = c.submit(c.sign(ann, {"kind": "issue", "from": ann.address, "to": ann.address, "item": bow}))
        self.assertEqual(self.until("settled", c.buy(ann, back)).state, "settled")
        self.assertRaisesRegex(DroppedError, "^cancelled", c.wait, cheap)
        self.assertRaisesRegex(IntentError, "ask_taken", c.change_price, ann, dear, "7")

        with mock.patch.object(c, "_post", wraps=c._post) as post:
            second = session(other, 1)
            self.assertRaisesRegex(IntentError, "session_exists", c.submit, second)
            self.assertEqual([i for call in post.call_args_list for i in call.args[0]], [])
        self.assertEqual(c.ask(ann, axe, "TUSD", "90", reference=fresh())["nonce"], second["nonce"])

        # The item comes back through a buy whose nonce is above that of the next ask.
        c.wait(issued)
        self.until("confirmed", c.buy(ben, c.submit(c.ask(ann, bow, "TUSD", "1", reference=fresh()))))
        buy = c.buy(ann, c.submit(c.ask(ben, bow, "TUSD", "1", reference=fresh())))
        self.until("confirmed", sign(c.network, ann, {k: v for k, v in buy.items() if k != "sig"} | {"nonce": 500}))
        self.assertTrue(self.until("confirmed", c.buy(ben, c.submit(c.ask(ann, bow, "TUSD", "2", reference=fresh())))).confirmed)


class PromptSessions(OnANetwork):
    """No height closes within this test, so all that it sees is only confirmed."""

    flags = ("--members", "1", "--observers", "0", "--window", "10m", "--prompt-sessions")

    def open(self, owner, key, volume):
        terms = {"to": key.address, "mint": self.client.network.mint("TUSD").mint, "max_volume": volume, "actions": ["pay"]}
        return self.client.submit([self.client.sign(owner, {"kind": "session", "from": owner.address, **terms})])[0]

    def test_a_confirmed_session_is_used_and_revoked(self):
        owner, payee = self.wallet("owner", 20), self.wallet("payee", 1)
        key, old = Keypair(bytes([1] * 32)), Keypair(bytes([2] * 32))

        # The node learns of the session only after it has refused the payment.
        game, post, opened = Client(self.client.node, self.client.file, outbox=self.client.outbox), Client._post, []

        def behind(signed, wishes):
            results = post(game, signed, wishes)
            if not opened:
                self.assertEqual(results[0]["code"], "unknown_session")
                opened.append(self.client.wait_for_session(self.open(owner, key, 2_000_000), DEADLINE))
            return results

        with mock.patch.object(game, "_post", behind):
            sent = game.send(key, payee.address, "TUSD", "1", wallet=owner.address, reference=fresh())
        paid = game.wait(sent.id, "confirmed", DEADLINE)
        self.assertEqual((opened[0].state, paid.confirmed.height), ("pending", opened[0].confirmed.height))

        self.client.submit([self.client.sign(owner, {"kind": "revoke", "from": owner.address, "to": key.address})])
        [listed] = self.client.sessions(owner.address)
        self.assertEqual((listed.key, listed.used, listed.confirmed, listed.revoke), (key.address, 1_001_000, True, "pending"))

        # A session that replaces an expired one signs only once it is settled.
        self.paradox("wallet", "delegate", old.address, "1", "TUSD", "--life", "2s", "--key", self.home / "payee.json", "--yes")
        end = time.monotonic() + DEADLINE
        while not any(s.expires < time.time() for s in self.client.sessions(payee.address)):
            self.assertLess(time.monotonic(), end, "the delegation is not counted")
            time.sleep(0.2)
        replacing = self.client.wait(self.open(payee, old, 5_000_000), "confirmed", DEADLINE)
        self.assertRaises(TimeoutError, self.client.wait_for_session, replacing.id, 0)


class Live(OnANetwork):
    def test_a_sponsor_pays_for_every_move(self):
        sponsor, key = Keypair(bytes([1]) * 32), Keypair(bytes([2]) * 32)
        self.paradox("testnet", "fund", sponsor.address, "--home", self.home)
        item = json.loads(self.paradox("testnet", "fund", key.address, "--home", self.home, "--item", "--json"))["item"]
        fee_payer = FeePayer(sponsor.address, lambda t: t[:1] + sponsor.sign(t[129:]) + t[65:])
        vault = Vault(self.client, key, fee_payer=fee_payer)
        before = self.client._ask(f"/api/vault/wallets/{key.address}")

        def when_ready(move, mint, **more):
            end = time.monotonic() + DEADLINE
            while not vault.ready(mint, **more):
                self.assertLess(time.monotonic(), end, f"{mint} is not ready")
                time.sleep(0.2)
            move(mint, **more)

        vault.deposit("TUSD", "5")
        vault.request("TUSD", "1")
        vault.cancel("TUSD")
        vault.request_closing("TUSD")
        vault.deposit(item, item=True)
        vault.request(item, item=True)
        when_ready(vault.withdraw, "TUSD")
        when_ready(vault.close, "TUSD")
        self.assertEqual(self.client._ask(f"/api/vault/wallets/{key.address}"), before)
        when_ready(vault.withdraw, item, item=True)

    def test_a_deposit_cancels_the_old_asks_for_its_item(self):
        ann = self.wallet("ann", 1)
        mint = json.loads(self.paradox("testnet", "fund", ann.address, "--home", self.home, "--item", "--json"))["item"]
        vault, item = Vault(self.client, ann), deposited_item(mint)
        with mock.patch("paradox._owner.Owner._asks_for", side_effect=OSError), self.assertWarnsRegex(UserWarning, "old asks"):
            vault.deposit(item, item=True)
        self.has(ann, [item])
        [ask] = self.client.submit([self.client.ask(ann, item, "TUSD", "1", reference=fresh())])
        with self.assertRaisesRegex(NodeError, "in the vault already"):
            vault.deposit(item, item=True)

        vault.request(item, item=True)
        self.paradox("wallet", "withdraw", "--item", mint, "--wait", "--key", self.home / "ann.json", "--yes")
        self.has(ann, [])
        self.assertEqual(self.client.status(ask).state, "pending")

        vault.deposit(item, item=True)
        self.assertRaisesRegex(DroppedError, "^cancelled", self.client.wait, ask, timeout=DEADLINE)

    def test_a_payment_is_settled_once_and_proven(self):
        payer, payee = self.wallet("payer", 20), self.wallet("payee", 1)
        signed = self.client.pay(payer, payee.address, "TUSD", "2.5", memo="invoice 7", reference=fresh())
        [first], [second] = self.client.submit([signed]), self.client.submit([signed])
        self.assertEqual(first, second)
        status = self.client.wait(first, timeout=DEADLINE)
        self.assertEqual((status.state, status.header.height), ("settled", 1))
        self.assertEqual(self.client.balances(payee.address)["TUSD"].balance, 3_500_000)

        self.assertEqual([(p.id, p.intent["from"]) for p in self.client.payments(payee.address)], [(first, payer.address)])
        self.assertEqual(self.client.wait_for_payment(self.client.request(payee.address, "TUSD", "2.5", "invoice 7"), DEADLINE).id, first)
        other = self.client.network.mints[1].symbol
        for wrong in (("TUSD", "2.500001", "invoice 7"), (other, "1", "invoice 7"), ("TUSD", "2.5", "invoice")):
            self.assertIsNone(self.client.find_payment(self.client.request(payee.address, *wrong)), wrong)

        stranger = Keypair(bytes(range(32)))
        with self.assertRaises(IntentError) as caught:
            self.client.submit([self.client.pay(payer, stranger.address, "TUSD", "1", reference=fresh())])
        self.assertEqual((caught.exception.code, caught.exception.field), ("no_entry", "to"))

    def test_a_deposited_item_is_sold(self):
        seller, buyer = self.wallet("seller", 1), self.wallet("buyer", 20)
        mint = json.loads(self.paradox("testnet", "fund", seller.address, "--home", self.home, "--item", "--json"))["item"]
        self.paradox("wallet", "deposit", "--item", mint, "--key", self.home / "seller.json", "--yes")
        item = deposited_item(mint)
        self.has(seller, [item])

        [ask] = self.client.submit([self.client.ask(seller, item, "TUSD", "2.5", reference=fresh())])
        [bought] = self.client.submit([self.client.buy(buyer, ask)])
        self.assertEqual(self.client.wait(bought, timeout=DEADLINE).state, "settled")
        self.has(buyer, [item])
        self.has(seller, [])
        [entry] = self.client._ask(f"/api/wallets/{seller.address}")["entries"]
        self.assertEqual(entry["balance"], "3500000")


if __name__ == "__main__":
    unittest.main()
