"""A busy client on a network of real processes."""

import collections
import re
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

from test_live import DEADLINE, OnANetwork

ORDERS = 24


class Shop(OnANetwork):
    flags = ("--members", "1", "--observers", "0", "--window", "3s")

    def test_threads_pay_orders_and_wait_for_them(self) -> None:
        client, buyer, seller = self.client, self.wallet("buyer", 50), self.wallet("seller", 1)
        client._crowd.get().note_limit()  # It shares from the first call on, however fast the machine is.
        asked = self.enterContext(mock.patch.object(client, "_ask_once", wraps=client._ask_once))

        def pay(k: int) -> str:
            sent = client.send(buyer, seller.address, "TUSD", "1", memo=f"order {k}", reference=k)
            return client.wait(sent, timeout=DEADLINE).id

        def deliver(k: int) -> str:
            state: Any = ("settled", "confirmed")[k % 2]
            request = client.request(seller.address, "TUSD", "1", f"order {k}")
            return client.wait_for_payment(request, DEADLINE, state=state).id

        with ThreadPoolExecutor(3 * ORDERS) as pool:
            delivered = pool.map(deliver, range(ORDERS))
            paid = list(pool.map(pay, [k for k in range(ORDERS) for _ in range(2)]))  # Each job runs twice at once.
            self.assertEqual((paid[::2], paid[1::2]), (list(delivered), paid[::2]))

        routes = collections.Counter(re.sub(r"\?.*", "", call.args[0]) for call in asked.call_args_list)
        self.assertGreater(routes["/api/statuses"], 0, routes)
        self.assertLess(routes["/api/intents"], ORDERS, routes)
        self.assertEqual(len(list(client.payments(seller.address))), ORDERS)
