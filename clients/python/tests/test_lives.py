"""A few drawn lives, and the turns that are rare in them. `make sim-lives-py` runs many more."""

import math
import unittest
from typing import Any
from unittest import mock

import paradox
from lives.book import LONGEST, PLAYER, WALLET, Entry
from lives.life import FILE_STORE, MEMORY, Job, living
from lives.seeds import seeds
from lives.world import LIE
from paradox import IntentError, NodeError, ReferenceConflictError, UncertainError, _proofs
from references import fresh

HOUR = 3600
COMMAND = "PYTHONPATH=clients/python:clients/python/tests clients/python/.venv/bin/python -m unittest test_lives.Drawn"


class Drawn(unittest.TestCase):
    def test_each_payment_is_made_once(self) -> None:
        for seed in seeds(1, 9):
            store = FILE_STORE if seed % 3 else MEMORY
            with self.subTest(f"replay: SEED={seed} {COMMAND}"), living(seed, [paradox], store) as life:
                life.run()
                self.assertEqual(life.faults, [])


class Turns(unittest.TestCase):
    def setUp(self) -> None:
        self.life = self.enterContext(living(1, [paradox], FILE_STORE))
        self.world, self.client = self.life.world, self.life.clients["first"]
        self.node = self.world.nodes["first"]

    def send(self, key: paradox.Keypair = WALLET, reference: str = "rent", **more: Any) -> paradox.Status:
        return self.client.send(key, PLAYER.address, "USDC", "5", wallet=WALLET.address, reference=reference, **more)

    def expire(self, key: paradox.Keypair = WALLET) -> None:
        self.node.fault = "is full"
        self.assertRaises(IntentError, self.send, key)
        self.world.sleep(HOUR)
        self.world.heal()

    def offer(self, name: str, client: paradox.Client | None = None) -> str:
        client = client or self.client
        return client.submit(client.ask(WALLET, f"{WALLET.address}/{name}", "USDC", "1", reference=fresh()))[0]

    def want_paid(self, count: int) -> None:
        self.world.sleep(HOUR)
        self.assertEqual(self.world.paid(5), count)

    def test_only_the_option_renews_a_cancelled_reference(self) -> None:
        self.client.wait(self.client.submit(self.client.cancel(WALLET, self.send())))
        self.assertIn("renew=True", self.send().detail)
        self.want_paid(0)
        for _ in range(2):
            self.send(renew=True)
            self.want_paid(1)

    def test_own_offers_make_way_and_stay(self) -> None:
        asks = [self.offer("axe")]
        self.client.pay(WALLET, PLAYER.address, "USDC", "1", reference=fresh())
        self.expire()
        self.client.pay(WALLET, PLAYER.address, "USDC", "1", reference=fresh())  # It leaves a gap between the asks.
        asks.append(self.offer("bow"))
        self.assertRaisesRegex(IntentError, "renew=True", self.send)
        self.assertRaisesRegex(IntentError, "let it expire", self.send, renew=True)

        self.world.sleep(HOUR)
        self.send(renew=True)
        self.want_paid(1)
        self.assertEqual([self.client.status(ask).state for ask in asks], ["pending"] * 2)

    def renew_above_lost_ask(self) -> tuple[str, str, str]:
        """Returns an ask that no node has, a higher one with the nonce of a payment, and the renewal's error."""
        self.node.fault = "loses requests"
        lost = self.client.ask(WALLET, f"{WALLET.address}/axe", "USDC", "1", reference=fresh())
        self.assertRaises(OSError, self.client.submit, lost)
        self.expire()
        ask = self.offer("bow")
        with self.assertRaisesRegex(IntentError, "let it expire") as refusal:
            self.send(renew=True)
        return self.client._id(lost), ask, str(refusal.exception)

    def test_a_lost_ask_in_the_way_is_named_and_can_be_cancelled_by_its_id(self) -> None:
        lost, ask, told = self.renew_above_lost_ask()
        self.assertIn(f"cancel the ask {lost}", told)

        self.client.wait(self.client.submit(self.client.cancel(WALLET, lost)))
        self.send(renew=True)
        self.want_paid(1)
        self.assertEqual(self.client.status(ask).state, "pending")

    def test_the_id_of_a_lost_ask_cancels_no_other_with_its_nonce(self) -> None:
        self.node.fault = "loses requests"
        lost = self.client.ask(WALLET, f"{WALLET.address}/axe", "USDC", "1", reference=fresh())
        self.assertRaises(OSError, self.client.submit, lost)
        self.world.heal()

        self.offer("bow", self.life.device)
        self.assertRaises(NodeError, self.client.cancel, WALLET, self.client._id(lost))

    def test_a_left_over_payment_stays_pending_while_its_renewals_are_refused(self) -> None:
        def send() -> paradox.Status:
            return self.client.send(self.life.key, PLAYER.address, "USDC", "5", wallet=WALLET.address, reference="job")

        self.world.book.is_funded = False
        first, status, admit = send(), self.node.status, self.node.admit

        def refuse_renewal(i: Any) -> Any:
            return admit(i) if self.client._id(i) == first.id else {"code": "session_volume"}

        left_over = {"pending": {"code": "session_expired", "stalled": True}}
        self.enterContext(mock.patch.object(self.node, "status", lambda id: status(id) | left_over))
        self.enterContext(mock.patch.object(self.node, "admit", refuse_renewal))

        for _ in range(3):
            self.assertRaises(IntentError, self.client.wait, first)
            self.world.sleep(2)
            self.assertEqual(send().state, "pending")

    def test_a_lost_ask_is_in_the_way_only_until_it_expires(self) -> None:
        lost, ask, _ = self.renew_above_lost_ask()
        self.world.sleep(23 * HOUR)
        self.assertRaises(NodeError, self.client.cancel, WALLET, lost)

        self.send(renew=True)
        self.assertEqual(self.client.status(ask).state, "pending")
        self.want_paid(1)

    def test_no_offer_is_cancelled_above_that_of_another_device(self) -> None:
        foreign = self.offer("axe", self.life.device)
        self.expire()
        own = self.offer("bow")
        self.assertRaisesRegex(IntentError, f"{foreign} is in the way", self.send, renew=True)
        self.assertEqual(list(self.world.book.having("pending")), [foreign, own])

    def test_an_uncertain_payment_has_a_way_past_an_ask(self) -> None:
        self.node.fault = "loses requests"
        self.assertRaises(UncertainError, self.send)
        self.world.heal()
        self.offer("axe", self.life.device)
        self.life.finish(Job(5, WALLET, "rent"))
        self.want_paid(1)

    def test_another_device_cancels_an_offer_in_the_middle_of_its_move(self) -> None:
        self.expire()
        ask, device = self.offer("bow"), self.life.device
        with mock.patch("paradox._mover.Mover._offer_again", side_effect=KeyboardInterrupt):
            self.assertRaises(KeyboardInterrupt, self.send, renew=True)
        device.wait(device.submit(device.cancel(WALLET, ask)))
        self.send(renew=True)
        self.want_paid(1)
        self.assertEqual(self.world.offers(f"{WALLET.address}/bow"), 0)

    def test_an_expired_part_behind_an_offer_does_not_stop_the_whole_refund(self) -> None:
        order = self.client.wait(self.client.send(PLAYER, WALLET.address, "USDC", "5", reference=fresh()))
        self.world.book.is_funded = False
        self.client.refund(WALLET, order, "3", reference="part")
        self.world.sleep(HOUR)
        self.world.heal()
        ask = self.offer("axe")
        self.client.refund(WALLET, order)
        self.want_paid(1)
        self.assertEqual((self.world.paid(3), self.client.status(ask).state), (0, "pending"))

    def test_the_renewal_of_another_worker_is_no_proof_of_a_loss(self) -> None:
        self.world.book.is_funded = False
        self.send()
        self.world.sleep(HOUR)
        self.world.heal()
        find = _proofs._Search.find_user

        def renew_first(search: Any, refusal: str) -> Any:
            with mock.patch.object(_proofs._Search, "find_user", find):
                self.client.wait(self.send(renew=True))
            return find(search, refusal)

        with mock.patch.object(_proofs._Search, "find_user", renew_first):
            self.send(renew=True)
        self.want_paid(1)

    def test_a_session_payment_is_renewed_while_its_nonce_is_remembered(self) -> None:
        self.expire(key := self.life.key)
        self.world.sleep(LONGEST - 2 * HOUR)
        self.node.prune()
        self.send(key)
        self.want_paid(1)

    def test_a_node_that_hides_a_payment_gets_no_signature_once_its_nonce_is_forgotten(self) -> None:
        self.send(key := self.life.key)
        self.want_paid(1)
        self.life.replace_key()
        self.world.sleep(2 * LONGEST)
        self.world.book.sessions[key.address] = math.inf

        for refusal in {"code": "expired"}, {"code": "pruned"}:
            admit = self.node.admit

            def hide(i: Any, admit: Any = admit, refusal: Any = refusal) -> Any:
                return refusal if i["expires"] < self.world.now else admit(i)

            with mock.patch.multiple(self.node, admit=hide, kept=dict):
                for signer in key, self.life.key:
                    self.assertRaisesRegex(UncertainError, "only the payee can tell", self.send, signer, renew=True)
        self.want_paid(1)

    def test_an_unpaid_session_payment_is_uncertain_after_a_month_until_it_is_forgotten(self) -> None:
        self.expire(key := self.life.key)
        self.world.sleep(LONGEST)
        for _ in range(2):
            self.assertRaisesRegex(UncertainError, r"outbox.forget\('rent'\)", self.send, key, renew=True)
        self.want_paid(0)

        self.client.outbox.forget("rent")
        self.send(key)
        self.want_paid(1)

    def test_a_session_key_renews_what_lost_its_nonce_months_ago(self) -> None:
        self.expire(key := self.life.key)
        self.send(key, "another")
        self.world.sleep(2 * LONGEST)
        self.assertRaisesRegex(IntentError, "renew=True", self.send, key)
        self.send(key, renew=True)
        self.want_paid(2)

    def test_a_wallets_own_key_renews_after_any_time(self) -> None:
        self.expire()
        self.world.sleep(2 * LONGEST)
        self.send()
        self.want_paid(1)

    def test_a_new_key_is_told_to_renew_the_earlier_one(self) -> None:
        self.node.fault = "loses requests"
        self.life.call(job := Job(5, self.life.key, "rent", node="first"))
        self.world.heal()
        self.life.jobs.append(job)
        self.life.replace_key()
        self.world.sleep(HOUR)
        self.life.obey(job, self.life.call(job))
        self.assertEqual(self.life.call(job), "settled")

    def test_a_kept_receipt_answers_only_for_a_deleted_height(self) -> None:
        self.node.prune()
        paid, book = self.client.wait(self.send()), self.world.book
        with mock.patch.dict(book.entries, clear=True):
            self.assertRaises(NodeError, self.client.status, paid)

        self.node.prune()
        signed = book.entries[paid.id].signed
        self.assertEqual([self.client.wait(self.send()), self.client.wait(self.client.submit(signed))], [paid] * 2)
        with mock.patch.object(book, "used", set()):  # The chain has undone the height.
            self.assertRaises(NodeError, self.client.status, paid)

        with mock.patch.dict(book.entries, {paid.id: Entry(signed, code="undone")}):
            self.client.status(paid)
        self.assertRaises(UncertainError, self.send)

    def test_a_later_receipt_for_its_nonce_outweighs_a_kept_one(self) -> None:
        del self.world.book.entries[self.client.wait(self.send()).id]
        self.world.book.used.clear()
        self.world.sleep(HOUR)
        self.node.prune()
        self.client.wait(self.send(reference="another"))
        self.assertRaisesRegex(IntentError, "renew=True", self.send)

    def test_a_receipt_that_was_undone_unseen_does_not_answer_once_its_nonce_is_reused(self) -> None:
        del self.world.book.entries[self.client.wait(self.send()).id]
        self.world.book.used.clear()
        self.life.device.send(WALLET, PLAYER.address, "USDC", "1", reference=fresh())
        self.want_paid(0)
        self.node.prune()
        self.assertRaisesRegex(UncertainError, "archive", self.send)

        self.life.clients["archive"].send(WALLET, PLAYER.address, "USDC", "5", reference="rent", renew=True)
        self.want_paid(1)

    def test_without_old_events_a_kept_receipt_answers_only_in_its_generation(self) -> None:
        self.client.wait(self.send())
        self.node.prune()
        with mock.patch.object(self.node, "events", return_value=None):
            self.assertRaisesRegex(UncertainError, "archive", self.send)
            self.node.generation = 0
            self.assertEqual(self.send().state, "settled")

    def test_no_word_renews_what_was_seen_settled_once_its_nonce_is_forgotten(self) -> None:
        paid = self.client.wait(self.send(key := self.life.key)).id
        self.life.replace_key()
        self.world.sleep(2 * LONGEST)
        self.world.book.sessions[key.address] = math.inf
        self.node.behind = self.world.book.copy()
        for entries in {paid: Entry(self.world.book.entries[paid].signed, "dropped")}, {}:
            self.node.behind.entries = entries
            for signer in key, self.life.key:
                self.assertRaisesRegex(UncertainError, "only the payee can tell", self.send, signer, renew=True)
        self.want_paid(1)

    def test_a_new_key_takes_over_nothing_that_a_gap_can_hide(self) -> None:
        self.node.fault = LIE
        self.assertRaises(IntentError, self.send, self.life.key)
        self.want_paid(1)
        self.world.heal()
        self.node.prune()
        self.life.replace_key()
        self.assertRaises(ReferenceConflictError, self.send, self.life.key)
