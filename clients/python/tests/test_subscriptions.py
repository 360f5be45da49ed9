"""Subscriptions in virtual time: no time is paid twice, whatever workers, customers and nodes do."""

import contextlib
import itertools
import json
import random
import unittest
import urllib.parse
from collections.abc import Iterator
from typing import Any
from unittest import mock

from budget_world import FOUNDED, WithBudgets
from lives.book import FILE, PLAYER, WALLET, Entry
from lives.seeds import seeds
from paradox import Charge, Client, IntentError, Keypair, Outbox, ParadoxError, Plan, Subscriptions, parse_network
from paradox._charges import last_payment, next_term, term_of
from paradox._periods import boundary
from paradox.intent import units
from stores import HOUR, POOLER
from test_paid_once import SUCCESSOR
from test_vectors import load

VECTORS = load("docs/spec/vectors/subscriptions.json")
NETWORK = load("docs/spec/vectors/network.json")["file"]
SECRET = "s" * 32
DAY = 24 * HOUR
PLAN = Plan("USDC", "10", "day")


def key_of(link: str) -> str:
    return dict(urllib.parse.parse_qsl(link.partition("?")[2]))["key"]


class Vectors(unittest.TestCase):
    def merchant(self, secret: str = VECTORS["keys"][0]["secret"], **changes: object) -> Subscriptions:
        client = Client("https://node.example", parse_network(json.dumps(NETWORK | changes)))
        return Subscriptions(client, secret=secret, to=VECTORS["links"]["to"])

    def test_keys(self) -> None:
        for case in VECTORS["keys"]:
            self.assertEqual(key_of(self.merchant(case["secret"]).create(case["reference"], PLAN)), case["key"])

    def test_limits(self) -> None:
        for case in VECTORS["limits"]:
            plan = Plan("USDC", units(int(case["price"]), 6), "day")
            self.assertEqual(self.merchant(fee_bps=case["fee_bps"])._price(plan).limit, int(case["limit"]))

    def test_links(self) -> None:
        for case in filter(lambda case: case.get("written"), VECTORS["links"]["valid"]):
            shown = {"label": case.get("label"), "message": case.get("message"), "return_url": case.get("return")}
            plan = Plan("USDC", units(int(case["amount"]), 6), case["per"], **shown)
            self.assertEqual(self.merchant().create("customer 7", plan), case["link"])

    def test_payments(self) -> None:
        for case in VECTORS["payments"]:
            due = next_term(case["period"], case["start"], case["paid_until"], case["now"])
            want = (case["from"], case["until"], case["memo"], case["expires"]) if "memo" in case else None
            self.assertEqual(due and (due[0].start, due[0].until, due[0].memo, due[1]), want, case["why"])
            self.assertEqual(due and term_of(case), due and due[0])

    def test_bad_arguments_are_refused(self) -> None:
        self.assertRaisesRegex(IntentError, "secret", self.merchant, "s" * 31)
        self.assertRaisesRegex(IntentError, "reference", self.merchant().create, " ", PLAN)
        self.assertRaisesRegex(IntentError, "per", self.merchant().create, 7, Plan("USDC", "1", "year"))
        self.assertRaisesRegex(IntentError, "amount", self.merchant().create, 7, Plan("USDC", "0", "day"))
        self.assertRaisesRegex(IntentError, "outbox", self.merchant().charge, 7, PLAN)

    def test_the_last_payment_takes_few_reads(self) -> None:
        for count in (*range(10), 500_000):
            outbox = mock.Mock(Outbox)
            outbox.attempts.side_effect = lambda name, n=count: [k] if (k := int(name.split()[-1])) <= n else []
            self.assertEqual(last_payment(outbox, "key"), (count, count or None))
            self.assertLessEqual(outbox.attempts.call_count, 2 * count.bit_length() + 1)


class Charges(WithBudgets):
    def setUp(self) -> None:
        super().setUp()
        self.file = json.dumps(FOUNDED)
        self.key = key_of(self.worker().create("customer 7", PLAN))

    def worker(self) -> Subscriptions:
        return Subscriptions(self.start(network=self.file), secret=SECRET, to=PLAYER.address)

    def charge(self, plan: Plan = PLAN) -> Charge:
        return self.worker().charge("customer 7", plan)

    def state(self, plan: Plan = PLAN) -> str:
        charge = self.charge(plan)
        return f"{charge.state} {charge.reason or ''}".strip()

    def approve(self, limit: str = "10.1", wallet: Keypair = WALLET, **terms: Any) -> int:
        client, terms = self.elsewhere(), {"payees": [PLAYER.address], "period": "day"} | terms
        client.wait(signed := client.set_budget(wallet, self.key, "USDC", limit, **terms))
        return int(signed["created"])

    def want(self, *prices: int) -> None:
        """Checks all that was paid, once nothing else can be."""
        self.world.sleep(HOUR)
        self.assertEqual([i["amount"] / 10**6 for i in self.book.payments()], list(prices))
        self.check_no_overlap()

    def check_no_overlap(self) -> None:
        for first, second in itertools.pairwise(map(term_of, self.book.payments())):
            self.assertLessEqual(first.until, second.start, "a time is paid twice")

    @contextlib.contextmanager
    def before_post(self, step: Any) -> Iterator[None]:
        """Runs a step once, just before a submission arrives."""
        post, steps = self.node.post, [step]

        def delayed(body: bytes) -> Any:
            if steps:
                steps.pop()()
            return post(body)

        with mock.patch.object(self.node, "post", delayed):
            yield

    def test_each_period_is_paid_once_until_the_revoke(self) -> None:
        self.assertEqual(self.charge(), Charge("waiting", reason="approval"))
        start = self.approve()
        first = self.charge()
        self.assertEqual((first.state, first.wallet, first.amount), ("paid", WALLET.address, 10**7))
        self.assertEqual((first.start.timestamp(), first.until.timestamp()), (start, start + DAY))
        self.assertEqual(self.charge(), first)

        self.world.sleep(DAY)
        second = self.charge()
        self.revoke(self.key)
        self.assertEqual((self.charge(), second.start), (second, first.until))
        self.world.sleep(DAY)
        self.assertEqual(self.charge(), Charge("ended", WALLET.address))
        self.want(10, 10)

    def test_a_settled_period_takes_no_request(self) -> None:
        self.approve()
        self.charge()
        self.world.sleep(4)
        paid = self.charge()
        with mock.patch.object(self.node, "get", side_effect=AssertionError("a request")):
            self.assertEqual(self.charge(), paid)

    def test_a_withdrawn_receipt_does_not_count(self) -> None:
        self.approve()
        client = self.start()
        paid = client.wait(self.charge().id).id
        self.book.entries[paid] = Entry(self.book.entries[paid].signed, "dropped")
        client.status(paid)
        self.assertEqual(self.state(), "waiting payment")

    def test_a_new_approval_takes_nothing_before_the_paid_time_ends(self) -> None:
        self.approve()
        first = self.charge()
        self.revoke(self.key)
        self.world.sleep(10 * HOUR)
        self.approve()
        self.assertEqual(self.charge(), first)

        self.world.sleep(14 * HOUR)
        second = self.charge()
        self.assertEqual((second.start, second.until - second.start), (first.until, first.until - first.start))
        self.world.sleep(12 * HOUR)  # The new session has renewed its limit.
        self.assertEqual(self.charge(), second)
        self.want(10, 10)

    def test_a_new_price_applies_from_the_next_unpaid_period(self) -> None:
        dear, cheap = Plan("USDC", "20", "day"), Plan("USDC", "4", "day")
        self.approve()
        first = self.charge()
        self.approve("20.2")
        self.assertEqual(self.charge(dear), first)
        for plan in dear, cheap:
            self.world.sleep(DAY)
            self.assertEqual([self.state(plan), self.state(plan)], ["paid", "paid"])

        self.world.sleep(DAY)
        self.assertEqual(self.state(Plan("USDC", "20.01", "day")), "waiting terms")
        self.want(10, 20, 4)

    def test_other_terms_are_not_charged(self) -> None:
        self.approve("10.09")
        self.assertEqual(self.state(), "waiting terms")
        self.approve(payees="anyone")
        self.assertEqual(self.state(), "waiting terms")
        self.approve()
        self.assertEqual(self.state(Plan("USDC", "10", "hour")), "waiting terms")
        self.want()

    def test_the_customer_is_who_has_first_approved_the_payee(self) -> None:
        stranger, late = Keypair(bytes([8]) * 32), Keypair(bytes([9]) * 32)
        self.approve(wallet=stranger, payees="anyone")
        self.approve()
        self.approve(wallet=late)
        self.assertEqual(self.charge().wallet, WALLET.address)

    def test_a_node_cannot_name_a_customer_by_another_keys_opening(self) -> None:
        own, self.key = self.key, Keypair(bytes([8]) * 32).address
        self.approve()
        rows = self.node.history(self.key, 0, "to", "session")
        with mock.patch.object(self.node, "history", return_value=rows):
            self.assertEqual(self.charge(), Charge("waiting", reason="approval"), own)

    def test_a_payment_expires_within_its_period(self) -> None:
        start = self.approve()
        self.world.now = start + DAY - 3
        self.assertEqual(self.state(), "waiting period")

        self.world.now = start + DAY - 60
        self.node.fault = "loses requests"
        self.assertRaises(OSError, self.charge)
        (payment,) = self.worker()._client.outbox.attempts(f"subscription {self.key} 1")
        self.assertEqual(payment["expires"], start + DAY - 1)

    def test_an_empty_wallet_gets_no_payment_that_rests(self) -> None:
        self.approve()
        self.book.funds = 10**7
        self.assertEqual((self.state(), self.world.sent(10)), ("uncovered", 0))

        self.book.funds = 10**8
        with self.before_post(lambda: setattr(self.book, "funds", 0)):
            self.assertEqual(self.state(), "uncovered")
        self.world.sleep(4)
        self.assertEqual((self.state(), self.book.having("pending")), ("uncovered", {}))

        self.book.funds = 10**8
        self.assertEqual(self.state(), "paid")
        self.want(10)

    def test_a_raised_fee_fits_into_the_limit(self) -> None:
        self.approve()
        newer = self.raise_fee(100)
        self.assertRaisesRegex(IntentError, "fee_raised", self.charge)
        self.file = newer
        self.assertEqual(self.state(), "paid")
        self.want(10)

    def test_two_workers_that_have_read_the_same_state_pay_once(self) -> None:
        self.approve("30")
        for plan in PLAN, Plan("USDC", "4", "day"):
            nonces, rival = self.node.nonces, [plan]

            def racing(wallet: str, signer: str, nonces: Any = nonces, rival: list[Plan] = rival) -> Any:
                if rival:
                    self.assertEqual(self.state(rival.pop()), "paid")
                return nonces(wallet, signer)

            with mock.patch.object(self.node, "nonces", racing):
                self.assertEqual(self.state(), "paid")
            self.world.sleep(DAY)
        self.want(10, 4)

    def test_a_payment_that_a_node_hides_is_not_made_again(self) -> None:
        self.approve("30")
        paid = self.charge().id
        self.world.sleep(HOUR)
        self.book.budgets[WALLET.address, self.key].spent.clear()
        kept = {id: entry for id, entry in self.node.kept().items() if id != paid}
        with mock.patch.object(self.node, "kept", return_value=kept):
            self.assertEqual(self.state(), "waiting payment")
        self.want(10)

    def test_a_lost_outbox_stops_and_then_waits_for_the_next_period(self) -> None:
        self.approve("30")
        self.charge()
        self.world.sleep(4)
        self.lose()
        self.assertEqual(self.state(), "waiting period")
        self.world.sleep(DAY)
        self.assertRaisesRegex(ParadoxError, "is new to that key", self.charge)
        self.want(10)

    def test_a_successor_needs_a_new_reference(self) -> None:
        self.approve()
        self.charge()
        self.file = SUCCESSOR
        if not POOLER:  # PostgreSQL finds the other network's reference only when it signs.
            self.assertRaisesRegex(ParadoxError, f"another network, {FILE.hash}", self.charge)

    def test_a_month_from_the_31st_keeps_its_day(self) -> None:
        self.world.now = 1_927_620_000  # 31 January 2031
        start = self.approve(period="month")
        ends = []
        for number in range(3):
            self.world.now = max(self.world.now, boundary("month", start, number))
            ends.append(f"{self.charge(Plan('USDC', '10', 'month')).until:%d %b}")
        self.assertEqual(ends, ["28 Feb", "31 Mar", "30 Apr"])

    def test_drawn_mishaps_pay_no_time_twice_and_stop_nothing(self) -> None:
        for seed in seeds(1, 6):
            with self.subTest(f"replay with SEED={seed}"):
                self.setUp()
                self.live(random.Random(seed))

    def live(self, draw: random.Random) -> None:
        def crash() -> None:
            with mock.patch.object(self.node, "post", side_effect=SystemExit), contextlib.suppress(SystemExit):
                self.charge()

        def approve_anew() -> None:
            self.revoke(self.key)
            self.approve("30")

        def race() -> None:
            with self.before_post(self.charge):
                self.charge()

        steps = [
            *[self.charge] * 4, crash, race, approve_anew,
            lambda: self.revoke(self.key),
            lambda: self.world.sleep(draw.choice([4, HOUR, 11 * HOUR, DAY])),
            lambda: self.world.sleep(DAY),
            lambda: setattr(self.book, "funds", draw.choice([0, 10**9, 10**9])),
            lambda: setattr(self.node, "fault", draw.choice(["", "", "loses requests", "loses answers", "is full"])),
            lambda: setattr(self, "file", self.raise_fee()),
        ]  # fmt: skip
        self.approve("30")  # The limit alone would allow two payments in a period.
        for step in draw.choices(steps, k=60):
            with contextlib.suppress(IntentError, OSError):
                step()

        self.node.fault, self.book.funds = "", 10**9
        approve_anew()
        self.world.sleep(HOUR)
        self.assertEqual(self.state(), "paid")
        self.check_no_overlap()
