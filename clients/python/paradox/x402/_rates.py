"""The rates of the fee that a seller accepts. It pays no fee, so a false rate costs it no more than a false balance."""

import asyncio
import math
import time
from dataclasses import replace
from operator import index
from typing import Any

from .. import intent
from .._fees import EarlierFee, after_change
from .._node import BAD_ANSWER
from ..errors import IntentError
from ._link import Link, log
from ._wire import PaymentError

# The seconds for which the rates are believed. That is shorter than any notice, so no rate ends unseen.
_RATES_HOLD = 60
# The least number of seconds between two requests, because anyone can send a payment with an unknown rate.
_REQUEST_PAUSE = 2


class AcceptedRates:
    """Follows the network's rates and their ends, as the node reports them."""

    def __init__(self, link: Link) -> None:
        self._link = link
        self._network = link.network
        self._asked = -math.inf
        self._request: asyncio.Task[None] | None = None

    async def check(self, payment: intent.Intent) -> None:
        """Raises PaymentError for a fee that the network would refuse only after the work."""
        if self._refusal(payment):
            await self._refresh()  # If the node fails, that is the seller's outage, and not a refusal.
        elif time.monotonic() - self._asked >= _RATES_HOLD:
            try:
                await self._refresh()
            except BAD_ANSWER as error:
                log.info("the node has not reported the rates of the fee: %r", error)

        if refusal := self._refusal(payment):
            raise PaymentError(refusal.code, f"the fee {refusal.detail}")

    def _refusal(self, payment: intent.Intent) -> IntentError | None:
        try:
            intent.check_fee(self._network, payment)
        except IntentError as error:
            return error
        return None

    async def _refresh(self) -> None:
        """Waits for the next request, which all waiting payments share."""
        request = self._request
        if request is None or request.done() or request.get_loop() is not asyncio.get_running_loop():
            request = self._request = asyncio.create_task(self._ask())
        await asyncio.shield(request)

    async def _ask(self) -> None:
        await asyncio.sleep(max(0, self._asked + _REQUEST_PAUSE - time.monotonic()))
        self._asked = time.monotonic()
        self._network = self._read((await self._link.ask("/api/network")).get("amendments", []))

    def _read(self, amendments: list[dict[str, Any]]) -> intent.Network:
        """Returns the network with the node's rates. A node with fewer amendments than the seller's file is behind."""
        network = self._link.network
        if len(amendments) < len(self._link.client.file.fields.get("amendments", [])):
            return network

        rate = network.rates()[0]
        earlier: tuple[EarlierFee, ...] = ()
        for change in (a for a in amendments if "fee_bps" in a):
            end = index(change["time"]) + index(change.get("notice", 0))
            earlier = after_change(earlier, rate, index(change["fee_bps"]), end)
            rate = change["fee_bps"]
        return replace(network, fee_bps=rate, earlier_fees=earlier)
