"""A wait returns only an intent that has got where its caller wants it."""

import unittest
from unittest import mock

import paradox
from lives.book import FILE, PLAYER, WALLET
from lives.life import FILE_STORE, living
from paradox import DroppedError, IntentError
from paradox._crowd import POLL

HOUR = 3600


class Polls(unittest.TestCase):
    def setUp(self) -> None:
        life = self.enterContext(living(1, [paradox], FILE_STORE))
        self.world, self.client = life.world, life.clients["first"]
        self.world.book.is_funded = False
        self.sent = self.client.send(WALLET, PLAYER.address, "USDC", "5", reference="prize")

    def pause_before_poll(self, timeout: float) -> float:
        first_poll = mock.patch.object(self.client, "_ask", side_effect=KeyboardInterrupt)
        with mock.patch("time.sleep") as sleep, first_poll, self.assertRaises(KeyboardInterrupt):
            self.client.wait(self.sent, timeout=timeout)
        return sum(call.args[0] for call in sleep.call_args_list)

    def test_the_answer_to_a_submission_is_its_first_poll(self) -> None:
        self.assertAlmostEqual(self.pause_before_poll(60), POLL, 2)

    def test_an_older_payment_is_polled_at_once(self) -> None:
        self.world.sleep(POLL)
        self.assertAlmostEqual(self.pause_before_poll(60), 0, 2)

    def test_the_pause_ends_with_the_timeout(self) -> None:
        self.assertAlmostEqual(self.pause_before_poll(0.1), 0.1, 2)


class Drops(unittest.TestCase):
    def setUp(self) -> None:
        self.life = self.enterContext(living(1, [paradox], FILE_STORE))
        self.world, self.client = self.life.world, self.life.clients["first"]
        self.world.book.is_funded = False

    def send(self) -> paradox.Status:
        return self.client.send(WALLET, PLAYER.address, "USDC", "5", reference="prize", lifetime=8)

    def test_a_job_whose_payment_expires_fails(self) -> None:
        sent = self.send()
        for state in "confirmed", "accepted", "settled":
            with self.subTest(state), self.assertRaises(IntentError) as caught:
                self.client.wait(sent, state)
            self.assertEqual((caught.exception.code, caught.exception.status.id), ("expired", sent.id))

    def test_the_repeated_job_is_told_how_to_go_on(self) -> None:
        self.send()
        self.world.sleep(HOUR)
        self.assertRaisesRegex(DroppedError, "renew=True", self.client.wait, self.send())

    def test_a_program_can_still_ask_for_a_drop(self) -> None:
        sent = self.send()
        self.assertEqual([self.client.wait(sent, "dropped").state, self.client.status(sent).state], ["dropped"] * 2)

    def test_a_dropped_session_fails_its_wait(self) -> None:
        terms = {"to": PLAYER.address, "mint": FILE.network.mint("USDC").mint, "max_volume": 5, "actions": ["pay"]}
        opening = self.client.sign(WALLET, {"kind": "session", "from": WALLET.address, **terms})
        self.client.submit([opening, self.client.cancel(WALLET, opening)])

        for is_prompt in False, True:
            with self.subTest(is_prompt), mock.patch("paradox.client.has_prompt_sessions", return_value=is_prompt):
                self.assertRaises(DroppedError, self.client.wait_for_session, opening)
