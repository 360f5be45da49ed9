"""`set_budget`, and payments as the key of a standing session."""

from typing import Any
from unittest import mock

from budget_world import MINT, WithBudgets
from lives.book import PLAYER, WALLET
from paradox import IntentError, Keypair, ReferenceConflictError
from paradox._periods import boundary
from paradox.intent import Intent
from stores import HOUR

AGENT, OTHER = Keypair(bytes([7]) * 32), Keypair(bytes([8]) * 32)
DAY = 24 * HOUR
SESSION = {"kind": "session", "from": WALLET.address, "to": AGENT.address, "mint": MINT, "max_volume": 5}
SESSION |= {"actions": ["pay"]}


class Budgets(WithBudgets):
    def sign(self, amount: str = "6", key: Keypair = AGENT, **terms: Any) -> Intent:
        terms = {"payees": [PLAYER.address], "period": "day"} | terms
        return self.start().set_budget(WALLET, key.address, "USDC", amount, **terms)

    def set(self, amount: str = "6", key: Keypair = AGENT, **terms: Any) -> Intent:
        self.start().wait_for_session(signed := self.sign(amount, key, **terms))
        return signed

    def listing(self, **lists: Any) -> Any:
        get = self.node.get

        def changed(path: str, query: dict[str, str]) -> Any:
            return get(path, query) | lists if path == f"/api/wallets/{WALLET.address}" else get(path, query)

        return mock.patch.object(self.node, "get", changed)

    def test_it_ends_on_the_last_boundary_and_its_signature_lives_ten_minutes(self) -> None:
        signed = self.set(period="month", payees=[PLAYER.address, OTHER.address, PLAYER.address])
        now = signed["created"]
        self.assertEqual((signed["ends"], signed["expires"]), (boundary("month", now, 12), now + 600))
        (session,) = self.start().sessions(WALLET.address)
        self.assertEqual((session.left, session.renews), (6_000_000, boundary("month", now, 1)))
        self.assertCountEqual(session.payees, [PLAYER.address, OTHER.address])

    def test_a_second_call_replaces_the_terms_and_keeps_what_is_spent(self) -> None:
        first = self.set()
        self.start().wait(self.send(self.start(), key=AGENT))
        self.world.sleep(HOUR)
        second = self.set("1", payees="anyone")

        self.assertEqual((second["replaces"], second["ends"], second.get("payees")), (1, first["ends"], None))
        (session,) = self.start().sessions(WALLET.address)
        self.assertEqual((session.used, session.left), (5_005_000, 0))

    def test_a_change_keeps_the_end_and_the_same_terms_then_extend_it(self) -> None:
        first = self.set(lifetime=2 * DAY)
        self.assertEqual(self.set("2")["ends"], first["ends"], "a lower limit")
        self.assertEqual(self.set("2", payees="anyone")["ends"], first["ends"], "other payees")
        wide = {"payees": "anyone", "actions": ["pay", "buy"]}
        self.assertEqual(self.set("2", **wide)["ends"], first["ends"], "other actions")
        self.assertEqual(self.set("2", **wide)["ends"], first["created"] + 366 * DAY, "the same terms")

    def test_the_repeat_of_a_failed_change_keeps_the_end(self) -> None:
        post = self.node.post

        def lose_answer(amount: str) -> None:
            def unanswered(*args: Any) -> None:
                post(*args)
                raise ConnectionResetError

            with mock.patch.object(self.node, "post", unanswered):
                self.assertRaises(ConnectionResetError, self.sign, amount)

        def fail_wait(amount: str) -> None:
            signed, client = self.sign(amount), self.start()
            with mock.patch.object(self.node, "get", side_effect=KeyboardInterrupt):
                self.assertRaises(KeyboardInterrupt, client.wait_for_session, signed)

        for fail in lose_answer, fail_wait:
            for pause in 0, 60, HOUR:
                with self.subTest(fail.__name__, pause=pause):
                    first = self.set(lifetime=2 * DAY)
                    fail("2")
                    self.world.sleep(pause)

                    again = self.set("2")
                    self.assertEqual(again["ends"], first["ends"])
                    self.assertEqual(again["replaces"] == first["nonce"], pause < HOUR, "it is the stored intent")
                    self.assertGreater(self.set("2")["ends"], first["ends"], "the same terms after the success")

    def test_the_same_terms_extend_a_new_budget_and_ends_sets_the_end(self) -> None:
        first = self.set(lifetime=2 * DAY)
        self.assertEqual(self.set()["ends"], first["created"] + 366 * DAY)
        self.assertEqual(self.set("1", ends=first["ends"])["ends"], first["ends"])
        for terms in {"ends": 5}, {"ends": "soon"}, {"ends": first["ends"], "lifetime": DAY}:
            self.assertRaisesRegex(IntentError, ": ends ", self.sign, **terms)

    def test_a_node_cannot_make_a_change_last_longer_than_the_default(self) -> None:
        first = self.set(period="week")
        lie = self.book.budgets[WALLET.address, AGENT.address].listed(self.world.now) | {"expires": 2**35}
        with self.listing(standing_sessions=[lie]):
            self.assertEqual(self.sign("1", period="week")["ends"], first["ends"])

    def test_a_change_does_not_let_a_buyer_pay_by_default(self) -> None:
        self.set(payees="anyone", actions=["buy"])
        self.assertRaisesRegex(IntentError, ": actions ", self.sign, "1", payees="anyone")

    def test_a_change_waits_for_the_one_before_it(self) -> None:
        self.sign("100")
        self.assertEqual(self.set("1")["replaces"], 1)

    def test_bad_terms_sign_nothing(self) -> None:
        nine = [Keypair(bytes([k]) * 32).address for k in range(10, 19)]
        for field, value in [
            ("payees", []), ("payees", None), ("payees", PLAYER.address), ("payees", ["shop"]), ("payees", nine),
            ("period", "year"), ("period", ""), ("actions", ["buy"]), ("actions", []), ("lifetime", "90d"),
        ]:  # fmt: skip
            with self.subTest(field, value=value):
                self.assertRaisesRegex(IntentError, f": {field} ", self.sign, **{field: value})
        self.assertRaisesRegex(IntentError, "366 days", self.sign, lifetime=367 * DAY)
        self.assertEqual(self.book.entries, {})

    def test_another_period_or_an_ordinary_session_needs_a_revoke(self) -> None:
        self.set()
        with mock.patch.object(self.node, "post") as post:
            self.assertRaisesRegex(IntentError, "session_exists: period", self.sign, period="week")
            ordinary = {"key": OTHER.address, "mint": MINT, "max_volume": "5", "used": "0", "actions": ["pay"]}
            with self.listing(sessions=[ordinary | {"expires": self.world.now + HOUR}]):
                self.assertRaisesRegex(IntentError, "ordinary session; revoke", self.sign, key=OTHER)
        post.assert_not_called()

    def test_a_refused_budget_is_signed_once_and_its_repeat_keeps_the_nonce(self) -> None:
        with mock.patch.object(self.node, "admit", return_value={"code": "session_exists"}) as admit:
            self.assertRaisesRegex(IntentError, "same call", self.sign)
        self.assertEqual(admit.call_count, 1)

        self.world.sleep(4)
        with mock.patch.object(self.node, "nonces", return_value={"floor": "6", "next": "7"}):
            for k, terms in enumerate([{"payees": "anyone"}, {"period": "week"}, {"lifetime": HOUR}]):
                with mock.patch.object(self.node, "admit", return_value={"code": "no_entry"}) as admit:
                    self.assertRaises(IntentError, self.sign, **terms)
                self.assertEqual(admit.call_args.args[0]["nonce"], 7 + k, f"the nonce of other terms, {terms}")
            self.assertEqual(self.sign()["nonce"], 1)

    def test_a_refused_reference_goes_to_no_other_key_and_settles_once_after_the_renewal(self) -> None:
        self.set()
        self.set(key=OTHER)
        self.start().wait(self.send(self.start(), "first", AGENT))
        self.assertRaisesRegex(IntentError, "over_budget", self.send, self.start(), "second", AGENT)
        self.assertRaises(ReferenceConflictError, self.send, self.start(), "second", OTHER)

        self.world.sleep(DAY)
        self.assertRaises(ReferenceConflictError, self.send, self.start(), "second", OTHER)
        for _ in range(2):
            self.start().wait(self.send(self.start(), "second", AGENT))
        self.want_paid(2)

    def test_an_ordinary_opening_refuses_unknown_terms_and_can_cancel(self) -> None:
        client = self.start()
        for name, value in ("payees", [PLAYER.address]), ("period", "day"), ("ends", 2**31), ("per", "day"):
            self.assertRaisesRegex(IntentError, f"{name} .*set_budget", client.sign, WALLET, SESSION | {name: value})
        self.assertEqual(client.sign(WALLET, SESSION)["actions"], ["cancel", "pay"])

    def test_a_refused_opening_keeps_its_nonce_whether_or_not_it_has_cancel(self) -> None:
        for actions in ["pay"], ["cancel", "pay"]:
            self.lose()
            client = self.start()
            draft = client._draft(WALLET, SESSION, None) | {"actions": actions}
            with mock.patch.object(self.node, "admit", return_value={"code": "no_entry"}):
                first = client.outbox._retrying(lambda c=client, d=draft: c._sign_opening(WALLET, d))
                self.assertRaises(IntentError, client.submit, first)
            self.world.sleep(2)
            self.assertEqual(self.start().sign(WALLET, SESSION)["nonce"], first["nonce"])

    def test_a_spent_budget_is_not_replaced_by_an_ordinary_opening(self) -> None:
        self.set("5.005")
        client = self.start()
        client.wait(self.send(client, key=AGENT))
        with mock.patch.object(self.node, "post") as post:
            self.assertRaisesRegex(IntentError, "session_exists", client.submit, client.sign(WALLET, SESSION))
        post.assert_not_called()

    def test_a_17th_session_revokes_no_key_with_a_budget(self) -> None:
        keys = sorted(Keypair(bytes([k]) * 32).address for k in range(20, 36))
        spent = {"mint": MINT, "max_volume": "5", "used": "5", "expires": self.world.now + DAY, "actions": ["pay"]}
        ordinary = [spent | {"key": key} for key in keys]
        standing = [session | {"nonce": "1", "start": 1, "mint": PLAYER.address} for session in ordinary]
        pending = {"pending_standing_sessions": [{"id": "", "key": keys[1]}]}

        for want, lists in [
            ([], {"standing_sessions": standing}),
            ([keys[2]], {"sessions": ordinary, "standing_sessions": standing[:1], **pending}),
        ]:
            self.book.entries.clear()
            client = self.start()
            with self.listing(**lists):
                client.submit(client.sign(WALLET, SESSION))
            revoked = [e.signed["to"] for e in self.book.entries.values() if e.signed["kind"] == "revoke"]
            self.assertEqual(revoked, want)

    def test_a_revoke_cancels_a_pending_budget(self) -> None:
        signed = self.sign()
        self.assertEqual(self.start().pending_sessions(WALLET.address), [signed])
        self.revoke(AGENT.address)
        self.assertEqual(self.start().status(signed).state, "dropped")
