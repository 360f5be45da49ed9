"""Payments, asks and refunds with shares, in each store, against nodes that fail or lie."""

import base64
import hmac
import itertools
import json
import time
from collections.abc import Callable
from typing import Any
from unittest import mock

import paradox
from budget_world import MINT, BudgetNode, WithBudgets, file_with_fee, file_with_splits
from lives.book import FILE_TEXT, PLAYER, WALLET
from lives.world import START, Json
from paradox import (
    EarlierPaymentsError,
    IntentError,
    Keypair,
    NodeError,
    Outbox,
    ParadoxError,
    ProofError,
    ReferenceConflictError,
    RefundError,
    Share,
    WebhookError,
    intent,
    parse_network,
    verify_proof,
)
from paradox.splitting import payees_of, shares_of
from stores import HOUR
from test_splitting import SPLITTING, shares_in

PLATFORM, STUDIO, CLERK = (Keypair(bytes([seed]) * 32) for seed in (7, 8, 9))
SPLITS = file_with_splits()
TENTH = {PLATFORM.address: "10%"}
SWORD = f"{STUDIO.address}/sword"
# How this client reports the errors of splitting.json.
CODES = {
    "bad_percentage": "bad_amount",
    "names_payer": "self_trade",
    "names_issuer": "ask_mismatch",
    "too_many": "bad_encoding",
    "nothing_left": "bad_amount",
}


class SplitNode(BudgetNode):
    """It gives each share a row, and hides splits from a list without a memo unless the caller names its format."""

    royalty: Any = 0
    issuer_entries: tuple[Json, ...] = ({"mint": MINT, "number": 3, "requested": "0"},)

    def get(self, path: str, query: dict[str, str]) -> Json | None:
        match path.split("/")[2:]:
            case ["items", *_]:
                return {"owner": WALLET.address, "history": [], "royalty": self.royalty}
            case ["wallets", wallet] if wallet in (STUDIO.address, SPLITTING["issuer"]):
                return {"entries": self.issuer_entries}
            case ["wallets", wallet, "history"] if query.get("direction") == "in":
                return self.incoming(wallet, query)
        return super().get(path, query)

    def incoming(self, wallet: str, query: dict[str, str]) -> Json:
        page = self.history(wallet, 0, "to", query.get("kind"))
        for id, entry in self.book.having("settled").items():
            sharing = self.book.entries[entry.signed["ask"]].signed if "ask" in entry.signed else entry.signed
            if wallet in dict(shares_of(sharing)) and query.get("kind") in (None, entry.signed["kind"]):
                page["history"].append({"id": id, "state": "settled", "leg": "share"})

        if int(query.get("v", 0)) < 6 and "memo" not in query:
            page["history"] = [row for row in page["history"] if "shares" not in self.book.entries[row["id"]].signed]
        return page


class WithSplits(WithBudgets):
    node: SplitNode

    def setUp(self) -> None:
        super().setUp()
        self.world.nodes = {name: SplitNode(self.world) for name in self.world.nodes}
        self.node = self.world.nodes["first"]

    def start(self, release: Any = paradox, network: str = SPLITS, **options: Any) -> Any:
        return super().start(release, network, **options)

    def elsewhere(self) -> paradox.Client:
        return paradox.Client("http://first.test", parse_network(SPLITS), outbox=Outbox(":memory:"))

    def split(self, client: Any, shares: Any = TENTH, price: str = "10", reference: str = "order 7") -> Any:
        return client.send(WALLET, PLAYER.address, "USDC", price, memo="order 7", reference=reference, shares=shares)

    def paid(self) -> list[dict[str, int]]:
        self.world.sleep(HOUR)
        return [payees_of(i) for i in self.book.payments()]

    def want_one_split(self) -> None:
        self.assertEqual(self.paid(), [{PLAYER.address: 9_000_000, PLATFORM.address: 1_000_000}])


class Paying(WithSplits):
    def test_the_fee_is_that_of_the_whole_price(self) -> None:
        signed = self.start().pay(WALLET, PLAYER.address, "USDC", "10", reference=7, shares=TENTH)
        self.assertEqual((signed["v"], signed["amount"], signed["fee"]), (6, 9_000_000, 10_000))

    def test_a_network_before_version_5_gets_no_signature(self) -> None:
        client = self.start(network=FILE_TEXT)
        issue = {"kind": "issue", "from": STUDIO.address, "to": WALLET.address, "item": SWORD, "royalty": 500}
        for call in (
            lambda: self.split(client),
            lambda: client.sign(STUDIO, issue),
            lambda: client.request(PLAYER.address, "USDC", "10", "order 7", shares=TENTH),
        ):
            self.assertRaisesRegex(IntentError, "paradox network amend --network-version 5", call)
        self.assertEqual(client.outbox.attempts("order 7"), [])

    def test_a_royalty_needs_an_entry_of_the_issuer(self) -> None:
        issue = {"kind": "issue", "from": STUDIO.address, "to": WALLET.address, "item": SWORD, "royalty": 500}
        client = self.elsewhere()
        advice = f"Run `paradox wallet open {STUDIO.address} GEM`$"
        self.assertRaisesRegex(IntentError, advice, client.sign, STUDIO, issue)

        self.node.issuer_entries = tuple({"mint": m.mint, "number": 3, "requested": "0"} for m in client.network.mints)
        self.assertEqual(client.sign(STUDIO, issue)["royalty"], 500)

    def test_other_shares_are_a_conflict_and_equal_ones_a_repeat(self) -> None:
        first = self.split(self.start())
        self.assertEqual(self.split(self.start(), {PLATFORM.address: "1"}).id, first.id)

        others = [(None, "10"), (None, "9"), ({STUDIO.address: "10%"}, "10"), ({PLATFORM.address: "2"}, "11")]
        for shares, price in others:
            with self.subTest(shares), self.assertRaisesRegex(ReferenceConflictError, f"1 USDC to {PLATFORM.address}"):
                self.split(self.start(), shares, price)
        self.want_one_split()

    def failing(self, fault: str) -> Callable[[Any], None]:
        def call(client: Any) -> None:
            with mock.patch.object(self.node, "fault", fault):
                self.assertRaises(ParadoxError, self.split, client)

        return call

    def killed(self, client: Any) -> None:
        with mock.patch.object(client, "_post", side_effect=KeyboardInterrupt):
            self.assertRaises(KeyboardInterrupt, self.split, client)

    def test_a_split_is_paid_once_through_failures_and_a_raised_fee(self) -> None:
        ends = {"killed": self.killed, "pending": self.split}
        ends |= {fault: self.failing(fault) for fault in ("loses requests", "loses answers", "is full")}
        for end, pause, rate in itertools.product(ends, (0, HOUR), (10, 30)):
            with self.subTest(end, pause=pause, rate=rate):
                self.setUp()
                ends[end](self.start())
                self.world.sleep(pause)

                self.book.rates = (rate,)
                network = SPLITS if rate == 10 else file_with_splits(file_with_fee(rate, START))
                for _ in range(2):
                    client = self.start(network=network)
                    client.wait(self.split(client))
                self.want_one_split()

    def test_a_lost_outbox_stops_before_a_second_split(self) -> None:
        self.split(self.start())
        self.lose()
        self.assertRaises(EarlierPaymentsError, self.split, self.start())
        self.want_one_split()

    def test_the_last_release_takes_no_stored_split_for_a_plain_payment(self) -> None:
        for end, price in itertools.product((self.failing("loses answers"), self.killed), ("9", "10")):
            with self.subTest(price):
                self.setUp()
                end(self.start())
                self.world.sleep(HOUR)

                old = self.start(self.old, FILE_TEXT)
                with self.assertRaises(self.old.ReferenceConflictError):
                    old.send(WALLET, PLAYER.address, "USDC", price, memo="order 7", reference="order 7", renew=True)
                self.assertRaises(self.old.IntentError, old.submit, old.outbox.attempts("order 7"))

                self.split(self.start())
                self.want_one_split()

    def test_a_record_of_the_last_release_stays_a_plain_payment(self) -> None:
        wish = {"kind": "pay", "from": WALLET.address, "to": PLAYER.address, "mint": MINT, "amount": 9_000_000}
        wish |= {"fee": 9000, "memo": "order 7"}
        own_data = {"shares": [{"to": PLATFORM.address, "amount": 1_000_000}]}  # That release has not signed them.
        self.start(self.old, FILE_TEXT).sign(WALLET, wish | own_data, reference="order 7")

        self.assertRaises(ReferenceConflictError, self.split, self.start())
        self.split(self.start(), None, "9")
        self.assertEqual(self.paid(), [{PLAYER.address: 9_000_000}])

    def test_a_copy_of_a_plain_payment_can_gain_shares(self) -> None:
        client = self.start()
        plain = client.pay(WALLET, PLAYER.address, "USDC", "9", reference=1)
        more = {"shares": [{"to": PLATFORM.address, "amount": 1_000_000}], "fee": 10_000}
        for _ in range(2):
            client.submit(client.sign(WALLET, plain | more, reference=2))
        self.want_one_split()


class Receiving(WithSplits):
    def test_each_wallet_counts_only_its_own_part(self) -> None:
        client = self.start()
        id = client.wait(self.split(client)).id

        self.assertEqual([p.intent["amount"] for p in client.payments(PLAYER.address)], [9_000_000])
        self.assertEqual([(s.id, s.amount) for s in client.shares(PLATFORM.address)], [(id, 1_000_000)])
        self.assertEqual([*client.payments(PLATFORM.address), *client.shares(PLAYER.address)], [])
        self.assertEqual(list(client.shares(PLATFORM.address, mint=client.network.mints[1].symbol)), [])

        proven = verify_proof(client.file, json.dumps(self.node.status(id)).encode())
        self.assertEqual(proven.payees, {PLAYER.address: 9_000_000, PLATFORM.address: 1_000_000})

    def test_a_node_cannot_make_a_wallet_count_more(self) -> None:
        client = self.start()
        id = client.wait(self.split(client)).id
        pending = self.split(client, reference="order 8").id

        def listing(*rows: Json) -> Any:
            return mock.patch.object(self.node, "incoming", return_value={"history": list(rows)})

        with listing(*[{"id": id, "leg": "share", "amount": "9000000"}] * 2):
            self.assertEqual([s.amount for s in client.shares(PLATFORM.address)], [1_000_000])
            self.assertRaises(ProofError, list, client.shares(PLAYER.address))
        with listing({"id": id, "amount": "9000000"}):
            self.assertEqual(list(client.payments(PLATFORM.address)), [])

        self.book.advance(self.world.now)  # It is accepted, and has a receipt.
        with listing({"id": pending, "leg": "share"}):
            self.assertRaises(ProofError, list, client.shares(PLATFORM.address))

    def test_a_payment_that_shorts_a_payee_leaves_the_request_unpaid(self) -> None:
        client = self.start()
        request = client.request(PLAYER.address, "USDC", "10", "order 7", shares=TENTH)
        for k, shares in enumerate([None, {PLATFORM.address: "9%"}, {PLATFORM.address: "11%"}]):
            client.wait(self.split(client, shares, reference=f"short {k}"))
        self.assertIsNone(client.find_payment(request))
        self.assertIsNone(client.find_payment(client.request(PLATFORM.address, "USDC", "0.5", "order 7")))

        paid = client.wait(self.split(client, request.shares))
        client.wait(self.split(client, None, reference="later"))
        for state in "settled", "confirmed":
            self.assertEqual(client.find_payment(request, state=state).id, paid.id)

    def test_a_webhook_lists_shares_apart_from_payments(self) -> None:
        client = self.start()
        row = {"id": self.split(client).id, "direction": "in", "counterparty": WALLET.address, "mint": MINT}
        row |= {"memo": "order 7"}
        rows = [
            row | {"kind": "pay", "amount": "1"},
            row | {"kind": "pay", "amount": "2", "leg": "share"},
            row | {"kind": "buy", "amount": "3", "leg": "share"},
            row | {"kind": "buy", "amount": "4"},
            row | {"kind": "pay", "amount": "5", "leg": "share", "direction": "out"},
        ]
        body = json.dumps({"type": "wallet.settled", "data": {"wallet": PLAYER.address, "height": 4, "intents": rows}})
        now = int(time.time())
        signature = base64.b64encode(hmac.digest(b"key", f"1.{now}.{body}".encode(), "sha256")).decode()
        headers = {"webhook-id": "1", "webhook-timestamp": now, "webhook-signature": f"v1,{signature}"}

        event = client.read_webhook("whsec_a2V5", headers, body)
        self.assertEqual([[p.base_units for p in listed] for listed in (event.payments, event.shares)], [[1], [2, 3]])
        request = client.request(PLAYER.address, "USDC", "0.000002", "order 7", shares={PLATFORM.address: "50%"})
        self.assertRaisesRegex(WebhookError, "find_payment", event.payments[0].pays, request)


class Refunds(WithSplits):
    def setUp(self) -> None:
        super().setUp()
        payer = self.elsewhere()
        self.order = payer.wait(self.split(payer)).id

    def refund(self, key: Keypair, amount: str | None = None, reference: str | None = None) -> Any:
        return self.start().refund(key, self.order, amount, reference=reference, wallet=key.address)

    def refunded(self) -> list[tuple[str, int]]:
        self.world.sleep(HOUR)
        return [(i["from"], i["amount"]) for i in self.book.payments() if i["to"] == WALLET.address]

    def test_one_outbox_refunds_each_part_once(self) -> None:
        for _ in range(2):
            self.start().refund(PLAYER, self.order)
            self.refund(PLATFORM)
        self.assertCountEqual(self.refunded(), [(PLAYER.address, 9_000_000), (PLATFORM.address, 1_000_000)])

        self.lose()
        self.assertTrue(self.refund(PLATFORM).resumed)

    def test_a_key_with_a_share_refunds_that_share_by_default(self) -> None:
        client = self.start()
        made = client.wait(client.refund(PLATFORM, self.order, "0.6", reference="a"))
        self.assertEqual(self.refunded(), [(PLATFORM.address, 600_000)])

        self.node.prune()
        self.assertEqual(client.refund(PLATFORM, self.order, "0.6", reference="a").id, made.id)

    def test_a_share_for_a_session_key_does_not_change_the_wallet_that_it_refunds_for(self) -> None:
        client = self.start()
        budget = client.set_budget(PLAYER, PLATFORM.address, "USDC", "20", period="day", payees=[WALLET.address])
        client.wait_for_session(budget)

        client.refund(PLATFORM, self.order)
        self.assertEqual(self.refunded(), [(PLAYER.address, 9_000_000)])

    def test_a_payee_cannot_refund_more_than_its_part(self) -> None:
        self.assertRaisesRegex(RefundError, "more than the 1 USDC", self.refund, PLATFORM, "1.5", "a")
        self.assertRaisesRegex(RefundError, "nothing to the wallet", self.refund, STUDIO)
        self.assertRaisesRegex(IntentError, "reference", self.refund, PLATFORM, "0.5")

        self.refund(PLAYER, "8", "a")
        self.refund(PLATFORM, "0.6", "a")
        self.assertRaisesRegex(RefundError, "more than the 0.4 USDC", self.refund, PLATFORM, "0.5", "b")
        self.refund(PLAYER, "1", "b")
        self.assertEqual(sum(amount for _, amount in self.refunded()), 9_600_000)

    def test_an_unsent_refund_counts_only_for_its_own_wallet(self) -> None:
        with mock.patch.object(self.node, "fault", "loses requests"):
            self.assertRaises(ParadoxError, self.refund, PLATFORM, "0.6", "a")
        self.world.sleep(10)

        self.assertRaisesRegex(RefundError, "may still arrive", self.refund, PLATFORM, "0.6", "b")
        self.refund(PLAYER)
        self.assertEqual(self.refunded(), [(PLAYER.address, 9_000_000)])

    def test_a_kept_receipt_answers_only_for_its_own_wallet(self) -> None:
        client = self.start()
        of_seller = client.wait(self.refund(PLAYER, "1", "a")).id
        self.node.prune()
        self.assertRaises(NodeError, self.refund, PLATFORM, "1", "a")

        self.node.first = 0
        of_platform = client.wait(self.refund(PLATFORM, "1", "a")).id
        self.node.prune()
        self.assertEqual([self.refund(key, "1", "a").id for key in (PLAYER, PLATFORM)], [of_seller, of_platform])

    def test_two_outboxes_give_the_refund_of_a_share_one_name(self) -> None:
        names = []
        for client in self.start(), self.elsewhere():
            with mock.patch.object(self.node, "fault", "loses requests"), self.assertRaises(ParadoxError) as caught:
                client.refund(PLATFORM, self.order, wallet=PLATFORM.address)
            names += client.outbox.wishes([caught.exception.id])
        self.assertEqual(names[0], names[1])


class Asks(WithSplits):
    """PostgreSQL serves no asks, so these have an outbox in memory."""

    def test_a_sale_pays_the_royalty_and_the_commission(self) -> None:
        client, self.node.royalty = self.elsewhere(), 500
        ask = client.ask(WALLET, SWORD, "USDC", "10", reference=1, shares={PLATFORM.address: "2%"})
        want = {WALLET.address: 9_300_000, PLATFORM.address: 200_000, STUDIO.address: 500_000}
        self.assertEqual(payees_of(ask), want)

        sale = client.wait(client.submit(client.buy(PLAYER, client.submit(ask))))
        (share,) = client.shares(STUDIO.address)
        self.assertEqual((share.id, share.amount, share.ask), (sale.id, 500_000, ask))

    def test_no_royalty_is_due_if_the_issuer_sells_or_cannot_be_paid(self) -> None:
        self.node.royalty = 500
        self.assertNotIn("shares", self.elsewhere().ask(STUDIO, SWORD, "USDC", "10", reference=1))

        (entry,), closing = self.node.issuer_entries, {"requested": str(2**64 - 1)}
        for entries, is_due in [
            ([], False),
            ([entry | {"mint": CLERK.address}], False),
            ([entry | closing], False),
            ([entry | closing | {"number": 0}], True),
        ]:
            with self.subTest(entries), mock.patch.object(self.node, "issuer_entries", entries):
                self.assertEqual("shares" in self.elsewhere().ask(WALLET, SWORD, "USDC", "10", reference=1), is_due)

    def test_a_repeat_keeps_its_royalty(self) -> None:
        client, self.node.royalty = self.elsewhere(), 500
        first = client.ask(WALLET, SWORD, "USDC", "10", reference=1)
        self.node.issuer_entries = ()
        self.assertEqual(client.ask(WALLET, SWORD, "USDC", "10", reference=1), first)
        self.assertRaises(ReferenceConflictError, client.ask, WALLET, SWORD, "USDC", "10", reference=1, shares=TENTH)

    def test_a_moved_ask_keeps_the_royalty_and_the_commission(self) -> None:
        client, self.node.royalty = self.elsewhere(), 500
        with mock.patch.object(self.node, "fault", "loses requests"):
            self.assertRaises(ParadoxError, self.send, client, "rent")
        self.world.sleep(HOUR)

        # The ask takes the nonce of the expired rent, whose renewal must move it.
        ask = client.ask(WALLET, SWORD, "USDC", "10", reference="sword", shares={PLATFORM.address: "2%"})
        client.submit(ask)
        with self.assertWarns(paradox.DisplacedWarning):
            client.send(WALLET, PLAYER.address, "USDC", "5", reference="rent", renew=True)

        (moved,) = [entry.signed for entry in self.book.having("pending").values() if entry.signed["kind"] == "ask"]
        self.assertNotEqual(moved["nonce"], ask["nonce"])
        self.assertEqual(dict(shares_of(moved)), {PLATFORM.address: 200_000, STUDIO.address: 500_000})

    def test_nothing_is_signed_without_a_possible_rate(self) -> None:
        client = self.elsewhere()
        for self.node.royalty in 2501, -1, "500", None:
            self.assertRaises(NodeError, client.ask, WALLET, SWORD, "USDC", "10", reference=1)

        def failing_for_items(path: str, query: dict[str, str]) -> Json | None:
            if "/items/" in path:
                raise ConnectionResetError
            return SplitNode.get(self.node, path, query)

        with mock.patch.object(self.node, "get", failing_for_items):
            self.assertRaises(ConnectionResetError, client.ask, WALLET, SWORD, "USDC", "10", reference=1)
        self.assertEqual(client.outbox.attempts(1), [])


class Vectors(WithSplits):
    """WALLET takes the place of the payer and of the seller, whose keys the vectors lack."""

    ITEM = f"{SPLITTING['issuer']}/sword"

    def parts(self, case: Json, own: str) -> list[tuple[str, str]]:
        named = {SPLITTING[own]: WALLET.address}
        return [(named.get(p["to"], p["to"]), p.get("percent") or self.units(p["amount"])) for p in case["parts"]]

    def units(self, base: str) -> str:
        return intent.units(int(base), 6)

    def judge(self, case: Json, call: Callable[..., intent.Intent], *args: Any, **options: Any) -> None:
        with self.subTest(case["why"]):
            try:
                signed = call(WALLET, *args, self.units(case["price"]), **options)
            except IntentError as error:
                self.assertEqual((error.code, error.field), (CODES.get(case.get("error", "")), "shares"), error)
                return
            rest, *_ = payees_of(signed).values()
            self.assertEqual((str(rest), shares_of(signed)), (case.get("rest"), shares_in(case.get("shares", []))))

    def test_payments(self) -> None:
        for case in SPLITTING["payments"]:
            shares = self.parts(case, "payer")
            self.judge(case, self.elsewhere().pay, SPLITTING["to"], "USDC", reference=1, shares=shares)

    def test_asks(self) -> None:
        for case in SPLITTING["asks"]:
            self.node.royalty = case["royalty"]
            self.judge(case, self.elsewhere().ask, self.ITEM, "USDC", reference=1, shares=self.parts(case, "to"))

    def test_new_prices(self) -> None:
        for case in SPLITTING["prices"]:
            self.setUp()
            client, self.node.royalty = self.elsewhere(), case["royalty"]
            old = {"kind": "ask", "from": WALLET.address, "item": self.ITEM, "mint": MINT}
            old |= {"amount": int(case["old_price"]), "shares": list(map(Share._asdict, shares_in(case["old_shares"])))}
            self.judge(case, client.change_price, client.submit(client.sign(WALLET, old, reference=1)))
