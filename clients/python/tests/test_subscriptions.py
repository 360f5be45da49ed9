"""Subscriptions in virtual time: no time is paid twice, whatever workers, customers and nodes do."""

import contextlib
import hmac
import itertools
import json
import os
import random
import shutil
import unittest
import urllib.parse
import uuid
from collections.abc import Iterator
from typing import Any
from unittest import mock

from budget_world import FOUNDED, WithBudgets, file_with_splits
from lives.book import FILE, PLAYER, WALLET, Entry
from lives.seeds import seeds
from paradox import Charge, Client, IntentError, Keypair, Outbox, ParadoxError, Plan, Subscriptions, parse_network
from paradox._charges import Term, last_payment, next_term, term_of
from paradox._periods import boundary
from paradox.errors import NodeError, ProofError, ReferenceConflictError
from paradox.intent import units
from paradox.splitting import Share, payees_of, shares_of
from stores import HOUR, POOLER, connection
from test_paid_once import SUCCESSOR
from test_vectors import load

VECTORS = load("docs/spec/vectors/subscriptions.json")
NETWORK = load("docs/spec/vectors/network.json")["file"]
SECRET = "s" * 32
DAY = 24 * HOUR

COLUMNS = "network, reference, named, wallet, signer, nonce, claimed, expires, state, format, record"
COPY = (
    f"INSERT INTO paradox.wishes (outbox, {COLUMNS}) SELECT %(new)s, {COLUMNS} FROM paradox.wishes"
    " WHERE outbox = %(old)s",
    "INSERT INTO paradox.sales SELECT %(new)s, name, expires, value FROM paradox.sales WHERE seller = %(old)s",
    "INSERT INTO paradox.signatures (intent, outbox, wish) SELECT intent, %(new)s, copied.id FROM paradox.signatures"
    " JOIN paradox.wishes old ON old.id = wish JOIN paradox.wishes copied USING (reference)"
    " WHERE old.outbox = %(old)s AND copied.outbox = %(new)s",
)


def priced(amount: str, per: Any = "day", **more: Any) -> Plan:
    return Plan("USDC", amount, per, **{"id": "news"} | more)


PLAN = priced("10")
PLATFORM, REFERRER = (Keypair(bytes([seed]) * 32).address for seed in (20, 21))
SHARED = priced("10", shares={PLATFORM: "10%"})
BOTH = [PLAYER.address, PLATFORM]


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
            plan = priced(units(int(case["price"]), 6))
            self.assertEqual(self.merchant(fee_bps=case["fee_bps"])._price(plan).limit, int(case["limit"]))

    def test_links(self) -> None:
        for case in filter(lambda case: case.get("written"), VECTORS["links"]["valid"]):
            shown = {"label": case.get("label"), "message": case.get("message"), "return_url": case.get("return")}
            plan = priced(units(int(case["amount"]), 6), case["per"], shares=case.get("plan_shares"), **shown)
            self.assertEqual(self.merchant().create("customer 7", plan), case["link"])

    def test_payments(self) -> None:
        for case in VECTORS["payments"]:
            due = next_term(case["period"], case["start"], Term(case["paid_from"], case["paid_until"]), case["now"])
            want = (case["from"], case["until"], case["memo"], case["expires"]) if "memo" in case else None
            self.assertEqual(due and (due[0].start, due[0].until, due[0].memo, due[1]), want, case["why"])
            self.assertEqual(due and term_of(case), due and due[0])
            self.assertEqual(due and due[0].until + due[0].grace, case.get("serve_until"), case["why"])

    def test_a_secret_with_white_space_at_an_end_is_refused_unless_it_is_said_to_be_exact(self) -> None:
        client = self.merchant()._client
        for case in VECTORS["secrets"]:
            data = bytes.fromhex(case["bytes"])
            want = Keypair(hmac.digest(data, b"Paradox subscription key v1\n7", "sha256")).address
            for secret in [data] if case["valid"] else [data, data.decode()]:
                merchant = Subscriptions(client, secret=secret, to=PLAYER.address, exact_secret=not case["valid"])
                self.assertEqual(key_of(merchant.create(7, PLAN)), want, case["why"])
                if not case["valid"]:
                    self.assertRaisesRegex(IntentError, "secret.*white space.*exact_secret", self.merchant, secret)

    def test_random_bytes_with_white_space_at_an_end_stay_a_valid_secret(self) -> None:
        client = self.merchant()._client
        for seed in seeds(1, 500):
            secret = random.Random(seed).randbytes(31) + b"\n"
            self.assertEqual(Subscriptions(client, secret=secret, to=PLAYER.address)._secret, secret, f"SEED={seed}")

    def test_a_plan_that_names_no_product_is_refused(self) -> None:
        for id in None, " ", "x" * 257:
            self.assertRaisesRegex(IntentError, "id or a label", self.merchant().create, 7, priced("1", id=id))

    def test_bad_arguments_are_refused(self) -> None:
        self.assertRaisesRegex(IntentError, "secret", self.merchant, "s" * 31)
        self.assertRaisesRegex(IntentError, "reference", self.merchant().create, " ", PLAN)
        self.assertRaisesRegex(IntentError, "per", self.merchant().create, 7, priced("1", "year"))
        self.assertRaisesRegex(IntentError, "amount", self.merchant().create, 7, priced("0"))
        for shares in {PLATFORM: "100%"}, {key_of(self.merchant().create(7, PLAN)): "1"}:
            self.assertRaisesRegex(IntentError, "shares", self.merchant().create, 7, priced("10", shares=shares))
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

    def worker(self, **config: Any) -> Subscriptions:
        return Subscriptions(self.start(network=self.file), **{"secret": SECRET, "to": PLAYER.address} | config)

    def backup(self) -> str:
        """Returns a new outbox with what the present one has."""
        place = f"{self.directory}/{uuid.uuid4()}"
        if POOLER:
            for statement in COPY:
                connection().execute(statement, {"old": self.place, "new": place})
        elif os.path.exists(self.place):
            shutil.copy(self.place, place)
        return place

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
        dear, cheap = priced("20"), priced("4")
        self.approve()
        first = self.charge()
        self.approve("20.2")
        self.assertEqual(self.charge(dear), first)
        for plan in dear, cheap:
            self.world.sleep(DAY)
            self.assertEqual([self.state(plan), self.state(plan)], ["paid", "paid"])

        self.world.sleep(DAY)
        self.assertEqual(self.state(priced("20.01")), "waiting terms")
        self.want(10, 20, 4)

    def test_a_subscription_renews_with_a_share_and_the_answer_has_what_the_merchant_gets(self) -> None:
        self.approve(payees=BOTH)
        self.assertRaisesRegex(IntentError, "network-version 5", self.charge, SHARED)
        self.file, self.book.funds = file_with_splits(), 10**7
        self.assertEqual((self.state(SHARED), self.world.sent(10), self.world.sent(9)), ("uncovered", 0, 0))

        self.book.funds = 10**9
        for _ in range(2):
            paid = self.charge(SHARED)
            self.assertEqual((paid.amount, paid.shares), (9 * 10**6, (Share(PLATFORM, 10**6),)))
            self.assertEqual(self.charge(), paid)
            self.world.sleep(DAY)
        self.want(9, 9)

    def test_other_payees_need_a_new_approval_and_another_percentage_does_not(self) -> None:
        self.file = file_with_splits()
        too_many = [*BOTH, REFERRER, WALLET.address, Keypair(bytes([22]) * 32).address]
        self.approve(wallet=Keypair(bytes([8]) * 32), payees=too_many)
        self.approve()
        self.approve(wallet=Keypair(bytes([9]) * 32), payees=BOTH)
        self.assertEqual(self.charge(SHARED), Charge("waiting", WALLET.address, "terms"))

        self.approve(payees=BOTH)
        for shares in None, {REFERRER: "10%"}, {PLATFORM: "10%", REFERRER: "10%"}:
            self.assertEqual(self.state(priced("10", shares=shares)), "waiting terms", shares)
        self.assertEqual(self.state(priced("10", shares={PLATFORM: "30%"})), "paid")
        self.want(7)

    def test_a_split_pays_a_raised_fee_of_its_whole_price(self) -> None:
        self.file = file_with_splits()
        self.approve(payees=BOTH)
        newer = file_with_splits(self.raise_fee(100))
        self.assertRaisesRegex(IntentError, "fee_raised", self.charge, SHARED)
        self.file = newer
        self.assertEqual((self.state(SHARED), self.book.payments()[0]["fee"]), ("paid", 10**5))
        self.want(9)

    def late_split(self) -> Charge:
        """Makes a late payment with a share, and waits for the session's next period."""
        self.file = file_with_splits()
        self.approve(payees=BOTH)
        self.world.sleep(16 * HOUR)
        paid = self.charge(SHARED)
        self.world.sleep(10 * HOUR)
        return paid

    def test_a_lost_outbox_finds_a_split_also_once_its_share_is_removed(self) -> None:
        paid = self.late_split()
        self.lose()
        swapped = priced("10", shares={PLAYER.address: "90%"})
        self.assertRaises(ReferenceConflictError, self.worker(to=PLATFORM).charge, "customer 7", swapped)

        self.approve()
        self.assertEqual(self.charge(), paid)
        self.world.sleep(14 * HOUR)
        self.assertEqual(self.charge().start, paid.until)
        self.want(9, 10)

    def test_a_worker_of_the_last_release_pays_nothing_for_the_time_of_a_split(self) -> None:
        self.late_split()
        for payees in BOTH, [PLAYER.address]:
            self.approve(payees=payees)
            old = self.old.Subscriptions(self.start(self.old, json.dumps(FOUNDED)), secret=SECRET, to=PLAYER.address)
            with contextlib.suppress(self.old.ParadoxError):
                old.charge("customer 7", self.old.Plan("USDC", "10", "day"))
        self.want(9)

    def test_other_terms_are_not_charged(self) -> None:
        self.approve("10.09")
        self.assertEqual(self.state(), "waiting terms")
        self.approve(payees="anyone")
        self.assertEqual(self.state(), "waiting terms")
        self.approve()
        self.assertEqual(self.state(priced("10", "hour")), "waiting terms")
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
        for plan in PLAN, priced("4"):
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

    def test_a_late_deposit_buys_a_whole_period_and_its_date_stays(self) -> None:
        self.approve()
        self.book.funds = 0
        self.assertEqual(self.state(), "uncovered")

        self.world.sleep(20 * HOUR)
        self.book.funds, now = 10**9, self.world.now
        late = self.charge()
        self.assertEqual((late.start.timestamp(), late.until.timestamp()), (now, now + DAY))
        self.world.sleep(5 * HOUR)  # The session has renewed its limit.
        self.assertEqual(self.charge(), late)
        self.world.sleep(20 * HOUR)
        self.assertEqual(self.charge().start, late.until)
        self.want(10, 10)

    def test_a_charge_before_serve_until_leaves_no_gap_and_a_renewal_reads_no_history(self) -> None:
        start = self.approve()
        first = self.charge()
        self.assertEqual(first.serve_until.timestamp(), start + DAY + DAY // 20)

        self.world.sleep(first.serve_until.timestamp() - self.world.now)
        with mock.patch.object(self.node, "get", wraps=self.node.get) as get:
            self.assertEqual(self.charge().start, first.until)
        reads = [call.args[0] for call in get.call_args_list if "wallets" in call.args[0] or "nonce" in call.args[0]]
        self.assertEqual(reads, [f"/api/wallets/{WALLET.address}", "/api/user/nonce"])

    def test_a_reference_stands_for_one_key_one_payee_and_one_product(self) -> None:
        self.approve()
        paid = self.charge(priced("10", id=None, label='Zoë\'s "news"'))
        named = priced("50", "week", id='Zoë\'s "news"', label="Another label")

        self.assertRaisesRegex(ReferenceConflictError, "product", self.charge, priced("10", id=None, label="Films"))
        for cause, config in ("payee", {"to": WALLET.address}), ("secret", {"secret": "t" * 32}):
            self.assertRaisesRegex(ReferenceConflictError, cause, self.worker(**config).charge, "customer 7", named)
        self.assertEqual(self.charge(named), paid)

    def test_a_call_that_finds_no_payment_and_makes_none_stores_no_identity(self) -> None:
        self.assertEqual(self.state(priced("10", id="films")), "waiting approval")
        self.approve()
        self.assertEqual(self.state(priced("50", id="films")), "waiting terms")
        self.assertEqual(self.state(), "paid")

    def test_of_two_products_that_are_charged_at_once_one_gets_the_reference(self) -> None:
        self.approve("30")
        with self.before_post(lambda: self.assertRaises(ReferenceConflictError, self.charge, priced("10", id="films"))):
            self.assertEqual(self.state(), "paid")
        self.want(10)

    def test_workers_of_the_last_release_and_of_this_one_take_turns_without_a_gap(self) -> None:
        def old() -> Any:
            merchant = self.old.Subscriptions(self.start(self.old, self.file), secret=SECRET, to=PLAYER.address)
            return merchant.charge("customer 7", self.old.Plan("USDC", "10", "day", label="news"))

        self.approve("30")
        paid = [old()]
        other = self.worker(to=WALLET.address)
        self.assertRaises(ReferenceConflictError, other.charge, "customer 7", priced("10", id="films"))
        self.assertEqual(self.charge().id, paid[0].id)
        self.assertRaises(ReferenceConflictError, self.charge, priced("10", id="films"))

        for first, second in (self.charge, old), (old, self.charge):
            self.world.sleep(DAY)
            paid.append(first())
            self.assertEqual((second().id, paid[-1].start), (paid[-1].id, paid[-2].until))
        self.want(10, 10, 10)

    def outdated(self) -> tuple[Charge, list[str]]:
        """Makes a late second payment, and waits for the session's next period. It returns that payment, with a backup
        that lacks it and an empty outbox."""
        self.approve("30")  # The limit alone would allow more payments.
        self.charge()
        self.world.sleep(4)
        self.charge()
        backup = self.backup()

        self.world.sleep(DAY + 16 * HOUR)
        paid = self.charge()
        self.world.sleep(10 * HOUR)
        self.lose()
        return paid, [backup, self.place]

    def test_a_lost_outbox_and_a_backup_find_the_paid_time_and_go_on(self) -> None:
        paid, places = self.outdated()
        for self.place in places:
            self.assertEqual(self.charge(), paid)
            self.assertRaises(ReferenceConflictError, self.charge, priced("10", id="films"))
            with mock.patch.object(self.node, "get", side_effect=AssertionError("a request")):
                self.assertEqual(self.charge(), paid)

        self.world.sleep(14 * HOUR)
        self.assertEqual(self.charge().start, paid.until)
        self.want(10, 10, 10)

    def test_a_backup_needs_no_heights_before_its_payment(self) -> None:
        paid, (self.place, _) = self.outdated()
        self.node.first = self.book.entries[paid.id].height
        self.assertEqual(self.charge(), paid)

    def test_a_customer_who_has_cancelled_or_has_returned_keeps_the_paid_time(self) -> None:
        paid, places = self.outdated()
        for step in lambda: self.revoke(self.key), self.approve:
            step()
            for self.place in places:
                self.place = self.backup()
                self.assertEqual(self.charge(), paid)
        self.want(10, 10)

    def test_a_backup_finds_a_payment_that_has_reused_a_forgotten_nonce(self) -> None:
        self.approve()
        self.charge()
        self.revoke(self.key)
        self.charge()
        backup = self.backup()

        self.world.sleep(40 * DAY)
        self.book.used = {slot for slot in self.book.used if slot[1] != self.key}
        self.approve()
        self.world.sleep(16 * HOUR)
        paid = self.charge()
        self.world.sleep(10 * HOUR)
        self.place = backup
        self.assertEqual(self.charge(), paid)
        self.assertEqual([i["nonce"] for i in self.book.payments()], [1, 2 if POOLER else 1])  # A row holds its nonce.

    def test_a_lost_outbox_follows_a_payment_that_has_not_settled(self) -> None:
        self.approve("30")
        self.node.fault = "loses answers"
        self.assertRaises(OSError, self.charge)

        self.node.fault = ""
        for state in "pending", "accepted":
            (id,) = self.book.having(state)
            self.lose()
            self.assertEqual(self.charge().id, id)
        self.want(10)

    def test_a_node_that_is_behind_lacks_heights_or_lies_causes_an_error_and_no_payment(self) -> None:
        paid, places = self.outdated()
        kept = {id: entry for id, entry in self.node.kept().items() if id != paid.id}
        status = self.node.status
        faults = [
            ({"behind": self.book, "is_stuck": True}, NodeError, "not_ready"),
            ({"kept": lambda: kept, "gap": lambda *_: {"first": len(self.book.times)}}, NodeError, "pruned"),
            ({"kept": lambda: kept}, ProofError, "does not explain the nonce"),
            ({"status": lambda id: {"state": "dropped"} if id == paid.id else status(id)}, ProofError, "not prove"),
        ]
        for (fault, error, cause), self.place in itertools.product(faults, places):
            with mock.patch.multiple(self.node, **fault):
                self.assertRaisesRegex(error, cause, self.charge)
        self.want(10, 10)

    def test_a_node_that_is_behind_cannot_show_that_nobody_has_given_an_approval(self) -> None:
        self.node.behind, self.node.is_stuck = self.book, True
        self.assertRaisesRegex(NodeError, "not_ready", self.charge)

    def test_a_node_that_has_deleted_the_first_approval_and_its_payment_stops_a_lost_outbox(self) -> None:
        self.approve()
        self.charge()
        self.revoke(self.key)
        self.node.prune()
        self.approve()

        self.lose()
        self.assertRaisesRegex(NodeError, "pruned", self.charge)
        self.want(10)

    def test_deleted_heights_stop_no_customer_whose_payments_the_outbox_has(self) -> None:
        self.node.prune()
        self.approve()
        self.charge()
        self.revoke(self.key)
        self.world.sleep(3 * DAY)
        self.node.prune()
        self.assertEqual(self.state(), "ended")

        self.approve()
        self.assertEqual(self.state(), "paid")
        self.want(10, 10)

    def test_the_nonce_of_a_much_older_payment_does_not_make_the_outbox_look_outdated(self) -> None:
        self.approve()
        merchant = self.worker()
        merchant.charge("customer 7", PLAN)
        self.file = self.raise_fee()
        for _ in range(65):
            self.world.sleep(DAY)
            self.assertRaisesRegex(IntentError, "fee_raised", merchant.charge, "customer 7", PLAN)

        self.world.sleep(DAY)
        self.revoke(self.key)
        self.approve()
        self.node.prune()
        self.assertEqual(self.state(), "paid")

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
            ends.append(f"{self.charge(priced('10', 'month')).until:%d %b}")
        self.assertEqual(ends, ["28 Feb", "31 Mar", "30 Apr"])

    def test_drawn_mishaps_pay_no_time_twice_and_each_payment_buys_a_whole_period(self) -> None:
        for seed in seeds(1, 6):
            with self.subTest(f"replay with SEED={seed}"):
                self.setUp()
                self.live(random.Random(seed))

    def live(self, draw: random.Random) -> None:
        per, length = draw.choice([("day", DAY), ("week", 7 * DAY), ("month", 31 * DAY)])
        divisions = [{}, {PLATFORM: "10%"}, {PLATFORM: "33.33%"}, {PLATFORM: "1", REFERRER: "2.5%"}]
        self.file = file_with_splits()
        plans, backups = [priced("10", per, shares=draw.choice(divisions))], [self.backup()]

        def approve() -> None:  # The limit alone would allow two payments in a period.
            self.approve("30", period=per, payees=[PLAYER.address, *plans[-1].shares])

        def divide_anew() -> None:
            plans.append(priced(plans[-1].amount, per, shares=draw.choice(divisions)))
            if draw.random() < 0.7:
                approve()

        def charge() -> None:
            terms = {self.start()._id(i): term_of(i) for i in self.book.payments()}
            covering = [id for id, term in terms.items() if self.world.now < term.until]
            answer = self.charge(draw.choice(plans[-2:]))
            if covering:
                self.assertEqual([answer.id], covering, f"got {answer}, want the payment for the present")
            if answer.state == "paid":
                signed = self.book.entries[answer.id].signed
                self.assertEqual((answer.amount, answer.shares), (payees_of(signed)[PLAYER.address], shares_of(signed)))

        def crash() -> None:
            with mock.patch.object(self.node, "post", side_effect=SystemExit), contextlib.suppress(SystemExit):
                charge()

        def approve_anew() -> None:
            self.revoke(self.key)
            approve()

        def race() -> None:
            with self.before_post(charge):
                charge()

        def restore() -> None:
            self.place = draw.choice(backups)
            self.place = self.backup()

        steps = [
            *[charge] * 6, crash, race, approve_anew, divide_anew, self.lose, restore,
            *[lambda: self.world.sleep(int(length * draw.choice([0.0001, 0.04, 0.3, 0.7, 1, 1, 1.03, 2.4])))] * 4,
            lambda: backups.append(self.backup()),
            lambda: self.revoke(self.key),
            lambda: plans.append(priced(draw.choice(["4", "10", "14", "40"]), per, shares=plans[-1].shares)),
            lambda: setattr(self.book, "funds", draw.choice([0, 10**9, 10**9])),
            lambda: setattr(self.node, "fault", draw.choice(["", "", "loses requests", "loses answers", "is full"])),
            lambda: setattr(self, "file", file_with_splits(self.raise_fee())),
        ]  # fmt: skip
        approve()
        for step in draw.choices(steps, k=80):
            with contextlib.suppress(IntentError, OSError):
                step()

        self.node.fault, self.book.funds = "", 10**9
        approve_anew()
        self.world.sleep(HOUR)
        self.assertEqual(self.state(priced("10", per, shares=plans[-1].shares)), "paid")
        self.check_no_overlap()
        for payment in self.book.payments():
            term = term_of(payment)
            self.assertGreaterEqual(term.until, boundary(per, term.start, 1), "a payment buys less than a period")
            self.assertLessEqual(payment["created"] - term.start, length / 20, "a payment buys a time that is over")
