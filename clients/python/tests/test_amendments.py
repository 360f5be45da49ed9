"""Amended network files, and a client whose file lacks a mint that the network has added."""

import json
import re
import unittest
from typing import Any

from paradox import Client, Keypair, Outbox, TransactionError, UnreadableError, Vault, parse_network
from paradox.errors import EncodingError, IntentError
from paradox.intent import Mint
from paradox.network import NetworkFile
from test_committees import CASES, FILE, V
from test_vectors import load

VECTORS = load("docs/spec/vectors/amendments.json")
ADDED = VECTORS["adoptions"][1]["amendment"]["mint"]
PAYEE = V["intent"]["to"]
IN_ADDED = "bafkreihjzp544mg5ad2xvbsqxwj7hc2265jauw7erfiiyk5pzsozfd7umm"
UPDATE = "paradox network update"


class Ahead(Client):
    """A client whose node has the added mint, in which a stranger has paid the payee."""

    def __init__(self, file: NetworkFile = FILE, **shown: str) -> None:
        super().__init__("http://node.test", file, outbox=Outbox(":memory:"))
        self.paths: list[str] = []
        self.shown = V["intent"] | {"mint": ADDED["mint"]} | shown

    def _ask_once(self, path: str, body: bytes | None) -> object:
        self.paths.append(path)
        funds = {"balance": "1", "spendable": "1", "requested": "0"}
        return {
            "mints": [ADDED],
            "entries": [{"mint": mint, **funds} for mint in (ADDED["mint"], V["intent"]["mint"])],
            "history": [{"id": IN_ADDED, "mint": ADDED["mint"]}, {"id": V["id"]}],
            "state": "settled",
            "accepted": {"proof": CASES["a current receipt"]["receipt"]},
            "intent": self.shown if IN_ADDED in path else V["intent"],
        }


def amended(amendments: list[dict[str, Any]]) -> NetworkFile:
    return parse_network(json.dumps(VECTORS["file"] | {"amendments": amendments}))


class Files(unittest.TestCase):
    def test_each_adoption_keeps_the_hash_and_gives_its_rules(self) -> None:
        for adoption in VECTORS["adoptions"]:
            file = parse_network(json.dumps(adoption["file"]))
            mints = tuple(Mint(m["mint"], m["symbol"], m["decimals"]) for m in adoption["mints"])
            self.assertEqual((file.hash, file.network.mints, file.params), (VECTORS["hash"], mints, adoption["params"]))

    def test_each_adoption_gives_its_rates(self) -> None:
        for adoption in VECTORS["adoptions"]:
            network = parse_network(json.dumps(adoption["file"])).network
            want = {(rate["bps"], rate.get("ends")) for rate in adoption.get("earlier_rates") or ()}
            got = {(rate.bps, rate.until) for rate in network.earlier_fees if rate.bps != network.fee_bps}
            self.assertEqual((network.fee_bps, got), (adoption["fee_bps"], want))

    def test_a_list_that_breaks_a_bound_is_refused_by_its_field(self) -> None:
        for case in VECTORS["refused"]:
            with self.subTest(case["why"]):
                self.assertRaisesRegex(EncodingError, re.escape(f": {case['field']} "), amended, case["amendments"])


class Fees(unittest.TestCase):
    TIME = VECTORS["file"]["time"]
    LEAST = VECTORS["file"]["withdraw_delay"] + VECTORS["file"]["max_age"]["default"] + 60

    def after(self, *changes: dict[str, int]) -> NetworkFile:
        return amended([{"height": k + 1, "time": self.TIME + k, **change} for k, change in enumerate(changes)])

    def test_a_raise_ends_the_lower_rates_and_shortens_no_notice(self) -> None:
        week, first = 7 * 86_400, VECTORS["file"]["fee_bps"]
        changes = [{"fee_bps": 30, "notice": week}, {"fee_bps": 100, "notice": self.LEAST}]
        network = self.after(*changes).network
        self.assertEqual(network.rates(self.TIME + 1 + self.LEAST), [first, 30, 100])
        self.assertEqual(network.rates(self.TIME + week), [first, 100])
        self.assertEqual(network.rates(self.TIME + week + 1), [100])
        self.assertEqual(self.after(*changes, {"fee_bps": 0}).network.rates(2**62), [first, 30, 100, 0])

    def test_a_change_keeps_its_bounds(self) -> None:
        for field, change in [
            ("fee_bps", {"fee_bps": 101, "notice": self.LEAST}),
            ("fee_bps", {"fee_bps": VECTORS["file"]["fee_bps"]}),
            ("fee_bps", {"fee_bps": -1}),
            ("notice", {"fee_bps": 30}),
            ("notice", {"fee_bps": 30, "notice": self.LEAST - 1}),
            ("notice", {"fee_bps": 0, "notice": self.LEAST}),
            ("notice", {"notice": self.LEAST}),
        ]:
            with self.subTest(change):
                self.assertRaisesRegex(EncodingError, rf"\]\.{field} ", self.after, change)


class OlderFile(unittest.TestCase):
    def test_an_entry_in_the_added_mint_is_left_out(self) -> None:
        self.assertEqual([b.mint for b in Ahead().balances(PAYEE).values()], [V["intent"]["mint"]])

    def test_a_search_goes_on_and_then_names_the_remedy(self) -> None:
        payments = Ahead().payments(PAYEE)
        self.assertEqual(next(payments).id, V["id"])
        self.assertRaisesRegex(UnreadableError, UPDATE, next, payments)

    def test_the_list_of_a_known_mint_is_complete(self) -> None:
        self.assertEqual([p.id for p in Ahead().payments(PAYEE, mint=V["intent"]["mint"])], [V["id"]])

    def test_the_payment_is_neither_proven_nor_unpaid(self) -> None:
        client = Ahead()
        request = client.request(PAYEE, V["intent"]["mint"], "0.000001", "another order")
        self.assertRaises(UnreadableError, client.find_payment, request)
        self.assertRaisesRegex(TimeoutError, UPDATE, client.wait_for_payment, request, -1)
        self.assertRaises(UnreadableError, client.wait, IN_ADDED)
        self.assertRaises(UnreadableError, client.refund, Keypair(bytes(32)), IN_ADDED)

    def test_an_ask_for_the_added_mint_is_unreadable(self) -> None:
        client = Ahead(mint=V["intent"]["mint"], kind="ask", item=ADDED["mint"])
        self.assertRaises(UnreadableError, client.buy, Keypair(bytes(32)), IN_ADDED)

    def test_nothing_is_signed_in_the_added_mint(self) -> None:
        with self.assertRaisesRegex(IntentError, UPDATE):
            Ahead().send(Keypair(bytes(32)), PAYEE, ADDED["mint"], "1", reference="job 1")


class Deposits(unittest.TestCase):
    def test_no_draft_is_asked_for_with_false_decimals(self) -> None:
        for decimals, is_drafted in ((ADDED["decimals"], True), (9, False)):
            client = Ahead(amended([{"height": 1, "time": 1763800000, "mint": ADDED | {"decimals": decimals}}]))
            self.assertRaises(TransactionError, Vault(client, Keypair(bytes(32))).deposit, "EURC", "1")
            self.assertEqual(any("/drafts" in path for path in client.paths), is_drafted)
