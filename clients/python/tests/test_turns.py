"""What the threads of one outbox wait for while another thread's request gets no answer."""

import contextlib
import threading
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

import paradox
from lives.book import PLAYER, WALLET
from lives.life import MEMORY, living
from paradox._upkeep import Keeper
from references import fresh

BOUND = 20  # seconds after which a thread that is held up fails its test


class Turns(unittest.TestCase):
    def setUp(self) -> None:
        self.life = self.enterContext(living(1, [paradox], MEMORY))
        self.sick, self.well = self.life.clients["first"], self.life.clients["second"]
        self.threads = self.enterContext(ThreadPoolExecutor(2))

    @contextlib.contextmanager
    def frozen_in(self, call: Callable[[], object]) -> Iterator[None]:
        """Keeps a call of the first client waiting for its nonces."""
        has_frozen, may_end = threading.Event(), threading.Event()

        def freeze(*_: Any) -> None:
            has_frozen.set()
            may_end.wait()
            raise TimeoutError

        with mock.patch.object(self.sick, "_nonces", freeze):
            self.threads.submit(call)
            try:
                self.assertTrue(has_frozen.wait(BOUND))
                yield
            finally:
                may_end.set()

    def pay(self) -> str:
        sending = self.threads.submit(self.well.send, WALLET, PLAYER.address, "USDC", "5", reference="rent")
        return sending.result(BOUND).state

    def test_a_frozen_upkeep_holds_up_neither_a_payment_nor_another_wallet(self) -> None:
        with self.frozen_in(lambda: Keeper(self.sick, WALLET, WALLET.address).make_room("pay")):
            self.assertEqual(self.pay(), "pending")
            self.threads.submit(Keeper(self.well, PLAYER, PLAYER.address).make_room, "pay").result(BOUND)

    def test_the_asks_of_a_wallet_are_moved_by_one_thread(self) -> None:
        frozen = self.frozen_in(lambda: Keeper(self.sick, WALLET, WALLET.address).make_room("pay"))
        with frozen, mock.patch("paradox._mover.Mover.finish_all") as finish:
            Keeper(self.well, WALLET, WALLET.address).resume()
        finish.assert_not_called()

    def test_a_frozen_refund_holds_up_no_payment(self) -> None:
        order = self.well.wait(self.well.send(PLAYER, WALLET.address, "USDC", "7", reference=fresh()))
        with self.frozen_in(lambda: self.sick.refund(WALLET, order)):
            self.assertEqual(self.pay(), "pending")
