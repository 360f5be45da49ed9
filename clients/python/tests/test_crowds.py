"""The threads of a busy client share requests and commits, and each still gets only what is proven for it."""

import collections
import contextlib
import hashlib
import importlib
import json
import math
import random
import sqlite3
import tempfile
import threading
import time
import unittest
import urllib.parse
from collections.abc import Callable, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from time import sleep
from typing import Any
from unittest import mock

from forking import in_child
from lives.book import FILE, MEMBER, PLAYER, WALLET, receipt_of
from lives.seeds import seeds
from paradox import Client, IntentError, NodeError, Outbox, ParadoxError, ProofError, UncertainError, intent, receipt
from paradox import encoding as enc
from paradox._crowd import Crowd, Seat
from paradox._gathering import Gathering
from paradox._inboxes import _Inbox
from paradox._statuses import _expand
from paradox.postgres import PostgresOutbox
from stores import POOLER

type Json = dict[str, Any]

HEIGHT = 7
PATIENCE = 60  # seconds after which a test fails instead of hanging


def height_of(ids: list[str]) -> tuple[Json, dict[str, Json]]:
    """Returns the part that the receipts of one height share, and each intent's own part."""
    leaves = [b"\x01" + enc.cid_digest(enc.RAW, id) for id in ids]
    level = [hashlib.sha256(b"\0" + leaf).digest() for leaf in leaves]
    own = {
        id: {"id": id, "leaf": leaves[k].hex(), "index": k, "size": len(ids), "path": []} for k, id in enumerate(ids)
    }
    for depth in range(len(ids).bit_length() - 1):  # The number of ids is a power of two.
        for k, id in enumerate(ids):
            own[id]["path"].append(level[k >> depth ^ 1].hex())
        level = [hashlib.sha256(b"\x01" + level[k] + level[k + 1]).digest() for k in range(0, len(level), 2)]

    model = receipt.parse_header(bytes.fromhex(receipt_of(ids[0], HEIGHT, int(time.time()))["header_body"]))
    header = receipt.parse_header(enc.encode_cbor(model.fields | {"outcome_root": level[0]}))
    vote = {"member": MEMBER.address, "sig": enc.base58(MEMBER.sign(header.vote("commit", 0)))}
    return {"header_body": header.body.hex(), "certificate": {"view": 0, "signatures": [vote]}}, own


class Backend(Client):
    """A client whose node holds all payments until `settle`. `alter` can change each answer to a list."""

    def __init__(self, outbox: Outbox) -> None:
        super().__init__("http://node.test", FILE, outbox=outbox)
        self.asked: collections.Counter[str] = collections.Counter()
        self.taken: dict[str, Json] = {}
        self.shared: Json = {}
        self.proofs: dict[str, Json] = {}
        self.alter: Callable[[Json], object] = lambda _: None
        self.admit: Callable[[str], Json] = lambda _: {"state": "pending"}

    def settle(self, ids: Iterable[str]) -> None:
        self.shared, self.proofs = height_of(list(ids))

    def _ask_once(self, path: str, body: bytes | None) -> Any:
        url = urllib.parse.urlsplit(path)
        match url.path.split("/")[2:]:
            case ["user", "nonce"]:
                self.asked["nonce"] += 1
                return {"floor": "0", "next": str(len(self.taken) + 1)}
            case ["intents"]:
                self.asked["submission"] += 1
                given = json.loads(body)["intents"]
                ids = [self._id(intent.from_json(FILE.network, json.dumps(i))) for i in given]
                self.taken |= zip(ids, given, strict=True)
                return {"results": list(map(self.admit, ids))}
            case ["intents", id]:
                self.asked["status"] += 1
                return self.shown(id, self.shared)
            case ["statuses"]:
                self.asked["list"] += 1
                entries = [{"status": self.shown(id, {}), "height": 0} for id in json.loads(body)["ids"]]
                answer = json.loads(
                    json.dumps({"statuses": entries, "heights": [{"proof": self.shared}], "slices": []})
                )
                self.alter(answer)
                return answer
            case ["wallets", _, "history"]:
                memo = dict(urllib.parse.parse_qsl(url.query)).get("memo")
                self.asked["search" if memo else "history"] += 1
                rows = [{"id": id, "state": "settled", "height": HEIGHT, **self.taken[id]} for id in self.proofs]
                return {"history": [row for row in rows if memo in (None, row["memo"])]}
        return {}

    def shown(self, id: str, shared: Json) -> Json:
        known = {"id": id, "intent": self.taken[id]}
        if proof := self.proofs.get(id):
            return known | {"state": "settled", "accepted": {"proof": proof | shared}}
        return known | {"state": "pending", "progress": {"height": HEIGHT}}


class WithABackend(unittest.TestCase):
    def setUp(self) -> None:
        self.path = f"{self.enterContext(tempfile.TemporaryDirectory())}/outbox"
        self.client = Backend(self.enterContext(contextlib.closing(Outbox(self.path))))
        self.crowd = self.client._crowd.get()
        self.pool = self.enterContext(ThreadPoolExecutor(64))
        self.enterContext(mock.patch("time.sleep"))

    def send(self, k: int, amount: str = "1") -> str:
        return self.client.send(WALLET, PLAYER.address, "USDC", amount, memo=f"order {k}", reference=k).id

    def crowd_in(self, waits: int) -> None:
        for _ in range(waits):
            self.enterContext(self.crowd.seat())

    def together[T](self, call: Callable[[T], Any], items: list[T]) -> list[Future[Any]]:
        """Makes calls whose groups wait until all of them have joined."""
        shared = self.client._shared.get()
        for gathering in shared.commits, shared.submissions, shared.statuses._lists:
            gathering._previous, gathering._closed = {0}, time.monotonic() + PATIENCE

        with mock.patch("paradox._gathering._MAX_ITEMS", len(items)):
            calls = [self.pool.submit(call, item) for item in items]
            for done in calls:
                done.exception(PATIENCE)
        return calls

    def park(self, call: Callable[[Any], Any], items: list[Any]) -> list[Future[Any]]:
        """Starts waits, and returns once each has made its first request."""
        self.crowd_in(5)
        slept, all_slept, pause = set(), threading.Event(), self.crowd.sleep

        def note(seat: Seat, name: Any, end: float, interval: float = 0) -> None:
            slept.add(seat)
            if len(slept) == len(items):
                all_slept.set()
            pause(seat, name, end, 0.05)

        self.enterContext(mock.patch.object(self.crowd, "sleep", note))
        calls = [self.pool.submit(call, item) for item in items]
        self.assertTrue(all_slept.wait(PATIENCE))
        return calls


class Waits(WithABackend):
    def test_the_waits_of_a_height_share_their_requests_and_its_certificate(self) -> None:
        ids = list(map(self.send, range(64)))
        waits = self.park(lambda id: self.client.wait(id, timeout=PATIENCE), ids)
        with mock.patch("paradox.receipt.verify_signature", wraps=receipt.verify_signature) as verify:
            self.client.asked.clear()
            self.client.settle(ids)
            self.assertEqual([wait.result().receipt["id"] for wait in waits], ids)

        self.assertEqual(verify.call_count, 1)
        self.assertLess(self.client.asked.total(), 32, self.client.asked)
        self.assertTrue(all(map(self.client.outbox._kept_receipt, ids)))

    def test_a_payment_that_never_settles_holds_up_no_other(self) -> None:
        stuck, *ids = map(self.send, range(9))
        (first,) = self.park(lambda id: self.client.wait(id, timeout=PATIENCE), [stuck])
        waits = [self.pool.submit(self.client.wait, id, timeout=PATIENCE) for id in ids]
        self.client.settle(ids)
        self.assertEqual(({wait.result().state for wait in waits}, first.done()), ({"settled"}, False))
        self.client.settle([stuck])

    def test_the_requests_of_one_payee_share_a_poll_of_its_history(self) -> None:
        ids = [self.send(k, "1" if k else "0.5") for k in range(32)]
        requests = [self.client.request(PLAYER.address, "USDC", "1", f"order {k}") for k in range(32)]
        short, *waits = self.park(lambda request: self.client.wait_for_payment(request, PATIENCE), requests)
        self.client.asked.clear()
        self.client.settle(ids)

        self.assertEqual([wait.result().id for wait in waits], ids[1:])
        self.assertFalse(short.done(), "want no payment for a request that has got half of its amount")
        self.client.settle([self.client.send(WALLET, PLAYER.address, "USDC", "1", memo="order 0", reference="all").id])
        short.result()
        self.assertLess(self.client.asked["search"], 24, self.client.asked)

    def test_a_hint_outlasts_a_failed_lookup(self) -> None:
        self.crowd_in(5)
        self.enterContext(mock.patch.object(self.crowd, "sleep"))
        request, inboxes = self.client.request(PLAYER.address, "USDC", "1", "order 1"), self.client._inboxes.get()
        self.client.settle([id := self.send(1)])
        with contextlib.ExitStack() as waits:
            pause, _ = (waits.enter_context(inboxes.waiting(self.client, request, "settled", math.inf)) for _ in "ab")
            hints = [[row["id"] for row in pause(has_failed)] for has_failed in (False, True, True, True, True)]
        self.assertEqual(hints, [[id]] * 4 + [[]])

    def test_an_impossible_height_in_a_shared_poll_ends_no_wait(self) -> None:
        page = {"history": [{"id": "a", "state": "settled", "height": math.inf}]}
        with mock.patch.object(self.client, "_ask_once", return_value=page):
            (inbox := _Inbox(PLAYER.address, "settled")).poll(self.client)
        self.assertEqual(inbox._height, 0)

    def test_a_wait_takes_no_turn_beyond_its_timeout(self) -> None:
        id, request = self.send(1), self.client.request(PLAYER.address, "USDC", "1", "order 1")
        self.crowd.note_limit()
        self.crowd._pace._next_turn = time.monotonic() + 3600  # Many other waits are ahead.
        for wait, what in (self.client.wait, id), (self.client.wait_for_payment, request):
            with self.subTest(wait.__name__), mock.patch("time.sleep") as slept:
                self.assertRaises(TimeoutError, wait, what, timeout=0)
                self.assertEqual([call.args[0] for call in slept.call_args_list if call.args[0] > 0], [])

    def test_a_row_from_before_a_request_does_not_pay_it(self) -> None:
        self.client.settle([id := self.send(1)])
        request = self.client.request(PLAYER.address, "USDC", "1", "order 1", since=int(time.time()))
        for age, want in (0, id), (3600, None):
            found = self.client._find_payment(request, "settled", [{"id": id, "time": request.since - age}])
            self.assertEqual(found and found.id, want)

    def test_a_forked_worker_inherits_no_waits(self) -> None:
        self.crowd_in(32)
        self.assertEqual(
            (self.crowd.shares_polls(), in_child(lambda: self.client._crowd.get().shares_polls())), (True, False)
        )


class Lists(WithABackend):
    def setUp(self) -> None:
        super().setUp()
        self.ids = list(map(self.send, range(8)))
        self.client.settle(self.ids)
        self.crowd_in(5)

    def outcomes(self, alter: Callable[[Json], object]) -> collections.Counter[str]:
        self.client.alter = alter
        self.client.asked.clear()
        self.calls = self.together(self.client.status, self.ids)
        return collections.Counter(
            type(c.exception()).__name__ if c.exception() else c.result().state for c in self.calls
        )

    def test_a_false_entry_fails_only_its_own_call(self) -> None:
        def proof(answer: Json, k: int = 0) -> Json:
            return answer["statuses"][k]["status"]["accepted"]["proof"]

        lies: dict[str, Callable[[Json], object]] = {
            "another path": lambda a: proof(a).update(path=proof(a, 1)["path"]),
            "another proof": lambda a: proof(a).update(proof(a, 1)),
            "another status": lambda a: a["statuses"][0].update(status={"id": "other", "state": "dropped"}),
            "no such height": lambda a: a["statuses"][0].update(height=1),
        }
        for name, lie in lies.items():
            with self.subTest(name):
                self.assertEqual(self.outcomes(lie), {"settled": 7, "ProofError": 1})
                self.assertEqual(self.client.asked, {"list": 1})

    def test_a_verified_header_does_not_vouch_for_another_certificate(self) -> None:
        self.assertEqual(self.outcomes(lambda _: None), {"settled": 8})
        forged = [{"member": MEMBER.address, "sig": enc.base58(MEMBER.sign(b"other"))}]
        for change in {"signatures": forged}, {"signatures": []}, {"view": 1}:
            with self.subTest(change):
                got = self.outcomes(lambda a, change=change: a["heights"][0]["proof"]["certificate"].update(change))
                self.assertEqual(got, {"ProofError": 8})

    def test_a_problem_is_the_error_of_its_entry(self) -> None:
        def forget(answer: Json) -> None:
            answer["statuses"][0] = {"problem": {"status": 404, "code": "not_found", "first": 3}}

        self.assertEqual(self.outcomes(forget), {"settled": 7, "NodeError": 1})
        self.assertEqual([(e.status, e.first) for call in self.calls if (e := call.exception())], [(404, 3)])

    def test_a_cut_answer_is_continued(self) -> None:
        self.assertEqual(self.outcomes(lambda a: a.update(statuses=a["statuses"][:4])), {"settled": 8})
        self.assertEqual(self.client.asked, {"list": 2})

    def test_a_node_without_the_route_makes_no_intent_unknown(self) -> None:
        for status, want in (404, "settled"), (403, "settled"), (503, "NodeError"):
            with self.subTest(status):
                self.assertEqual(self.outcomes(mock.Mock(side_effect=NodeError(status, "", ""))), {want: 8})

    def test_a_damaged_entry_raises_only_the_errors_of_the_package(self) -> None:
        id, values = self.ids[0], [None, True, -1, 0, 1e999, "x", [], [0], {}, {"status": []}]
        for seed in seeds(1, 300):
            draw = random.Random(seed)
            entry = {"status": self.client.shown(id, {}), "height": 0, "slice": 0, "problem": {"status": 404}}
            answer = {"heights": [{"proof": self.client.shared}], "slices": []}
            place = draw.choice([entry, entry["status"], entry["status"]["accepted"], answer, answer["heights"][0]])
            place[draw.choice(list(place))] = draw.choice(values)
            entry.pop(draw.choice(["status", "", "", ""]), None)
            with self.subTest(SEED=seed), contextlib.suppress(NodeError, ProofError):
                self.assertEqual(_expand(id, entry, answer)["id"], id)


class Payments(WithABackend):
    def setUp(self) -> None:
        super().setUp()
        self.send(100)
        self.client.asked.clear()
        self.crowd_in(32)

    def test_payments_share_a_commit_before_they_share_a_submission(self) -> None:
        other = self.enterContext(contextlib.closing(Outbox(self.path)))
        self.client.admit = lambda id: {"state": "pending"} if other.has_sent(id) else {"code": "unstored"}
        together = self.enterContext(
            mock.patch.object(Outbox, "_commit_together", wraps=self.client.outbox._commit_together)
        )

        with mock.patch("paradox._sharing._NONCES_TIME", math.inf):
            ids = [call.result() for call in self.together(self.send, list(range(8)))]
        self.assertEqual(sorted(int(self.client.taken[id]["nonce"]) for id in ids), list(range(2, 10)))
        self.assertEqual((self.client.asked, together.call_count), ({"nonce": 1, "submission": 1}, 1))

    def test_a_refusal_concerns_one_payment_and_ends_the_reuse_of_nonces(self) -> None:
        self.client.admit = lambda id: (
            {"code": "pool_full"} if self.client.taken[id]["memo"] == "order 3" else {"state": "pending"}
        )
        with mock.patch("paradox._sharing._NONCES_TIME", math.inf):
            errors = [call.exception() for call in self.together(self.send, list(range(4)))]
            self.assertEqual(list(map(type, errors)), [type(None)] * 3 + [IntentError])
            self.together(self.send, [5])
        self.assertEqual(self.client.asked["nonce"], 2)

    def test_a_lost_answer_leaves_every_payment_uncertain(self) -> None:
        self.client.admit = mock.Mock(side_effect=ConnectionResetError)
        errors = [call.exception() for call in self.together(self.send, list(range(4)))]
        self.assertEqual((set(map(type, errors)), len({error.id for error in errors})), ({UncertainError}, 4))

    def test_no_payment_leaves_if_sqlite_has_undone_its_group(self) -> None:
        outbox, stored = self.client.outbox, []

        def insert(*row: Any) -> None:
            stored.append(Outbox._insert(outbox, *row))
            if len(stored) == 3:
                outbox._db.rollback()
                raise sqlite3.OperationalError("database or disk is full")

        with mock.patch.object(outbox, "_insert", insert):
            errors = {type(call.exception()) for call in self.together(self.send, list(range(4)))}
        self.assertEqual((errors, self.client.asked["submission"]), ({sqlite3.OperationalError}, 0))

    def test_a_failed_write_is_undone_alone(self) -> None:
        outbox = self.client.outbox

        def fail() -> None:
            with outbox._transaction():
                outbox._add_note("second", "b")
                raise ParadoxError

        outbox._commit_together([lambda: outbox._add_note("first", "a"), fail])
        self.assertEqual([outbox._note("first"), outbox._note("second")], ["a", None])

    def test_no_payment_leaves_from_within_a_write(self) -> None:
        signed = self.client.pay(WALLET, PLAYER.address, "USDC", "1", reference="signed")
        self.enterContext(mock.patch.object(self.crowd, "shares_payments", return_value=False))
        with self.client.outbox._transaction():  # A signal's handler can run here.
            self.assertRaises(sqlite3.OperationalError, self.client.submit, signed)
            with self.assertRaises(sqlite3.OperationalError):
                self.client.pay(WALLET, PLAYER.address, "USDC", "1", reference="new")
        self.assertEqual(self.client.asked["submission"], 0)

    def test_an_interrupted_thread_leaves_no_group_without_a_leader(self) -> None:
        gathering = Gathering[int, int]()
        with mock.patch("threading.Event.set", side_effect=[KeyboardInterrupt, None]):
            self.assertRaises(KeyboardInterrupt, gathering.run, 1, list, 0)
        self.assertIsNone(gathering._open, "want no open group, because its threads would wait forever")
        self.assertEqual(gathering.run(2, list, 0), 2)

    def test_a_slow_commit_makes_the_next_group_larger(self) -> None:
        gathering, groups, is_done = Gathering[int, int](is_serial=True), [], threading.Event()
        has_begun = threading.Event()

        def commit(items: list[int]) -> list[int]:
            groups.append(len(items))
            has_begun.set()
            is_done.wait(PATIENCE)
            return items

        calls = [self.pool.submit(gathering.run, 0, commit, 0)]
        has_begun.wait(PATIENCE)
        with mock.patch("paradox._gathering._MAX_ITEMS", 7):
            close, is_full = gathering._close, threading.Event()
            with mock.patch.object(gathering, "_close", lambda group: (close(group), is_full.set())):
                calls += [self.pool.submit(gathering.run, k, commit, 0) for k in range(1, 8)]
                is_full.wait(PATIENCE)
        is_done.set()
        self.assertEqual(([call.result() for call in calls], groups), (list(range(8)), [1, 7]))

    def test_a_loop_of_payments_waits_for_no_company(self) -> None:
        self.send(0)
        with mock.patch("threading.Event.wait", lambda event, _: self.assertTrue(event.is_set(), "want no pause")):
            self.send(1)


@unittest.skipUnless(POOLER, "needs .ci/postgres")
class OnPostgres(WithABackend):
    def test_threads_pay_each_reference_once_and_keep_its_receipt(self) -> None:
        pool = self.enterContext(importlib.import_module("psycopg_pool").ConnectionPool(POOLER))
        self.client = Backend(PostgresOutbox(pool, name=self.path))
        self.crowd = self.client._crowd.get()
        self.crowd_in(32)
        self.enterContext(mock.patch("time.sleep", sleep))  # Workers that overtake each other need their pauses.

        ids = list(self.pool.map(self.send, [*range(8), *range(8)]))
        self.assertEqual(ids[:8], ids[8:])
        self.assertEqual(len({signed["nonce"] for signed in self.client.taken.values()}), 8)

        self.client.settle(ids[:8])
        self.assertEqual({status.state for status in self.pool.map(self.client.wait, ids[:8])}, {"settled"})
        self.assertTrue(all(map(self.client.outbox._kept_receipt, ids)))


class Limits(unittest.TestCase):
    def test_after_a_refusal_reads_are_spread_out_and_submissions_go_first(self) -> None:
        crowd = Crowd()
        with mock.patch("time.monotonic", return_value=1000), mock.patch("time.sleep") as sleep:
            for is_limited, want in (False, 0), (True, 1):
                if is_limited:
                    crowd.note_limit()
                for _ in range(49):
                    crowd.await_turn(is_urgent=True)
                sleep.assert_not_called()
                crowd.await_turn(is_urgent=False)
                self.assertAlmostEqual(sum(call.args[0] for call in sleep.call_args_list), want)

    def test_a_burst_of_submissions_delays_reads_by_about_a_second(self) -> None:
        crowd = Crowd()
        with mock.patch("time.monotonic", return_value=1000), mock.patch("time.sleep") as sleep:
            crowd.note_limit()
            for is_urgent in [True] * 5000 + [False]:
                crowd.await_turn(is_urgent=is_urgent)
        self.assertLess(sleep.call_args.args[0], 2)
