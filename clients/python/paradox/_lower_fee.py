"""The rate that the node reports, at which a payer signs if it is below that of its file (docs/spec/wishes.md)."""

import math
import time
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ._fees import EarlierFee, fee_at
from ._shares import total_of
from .intent import Intent, Network

# The seconds for which a reported rate is used without asking again, and for which a refusal ends its use.
_RATE_HOLDS = 600
FEE_REFUSALS = ("bad_fee", "fee_raised")


def at_files_rate(network: Network, i: Intent) -> Intent:
    """Returns a payment or a buy without its signature, and with the fee that the network file gives."""
    fee = network.fee(total_of(i))
    return {name: value for name, value in i.items() if name not in ("fee", "sig")} | ({"fee": fee} if fee else {})


def has_lower_fee(network: Network, i: Intent) -> bool:
    """Reports whether an intent is a payment or a buy whose fee is below the one that the network file gives."""
    return i["kind"] in ("pay", "buy") and (i.get("fee") or 0) < network.fee(total_of(i))


class ReportedRate:
    """Keeps the rate of the node's latest answer to /api/network. `survey` requests it, unless it is recent."""

    def __init__(self, network: Network, survey: Callable[[], object]) -> None:
        self._network = network
        self._survey = survey
        self._bps = network.fee_bps
        self._heard = -math.inf
        self._refused = -math.inf
        # The file's network, which also allows every rate that `fee` has used. Drafts are checked against it.
        self.allowing = network

    def hear(self, told: dict[str, Any]) -> None:
        """Takes the node's answer, which is empty if the request has failed."""
        self._heard = time.monotonic()
        if told.get("hash") == self._network.hash and type(bps := told.get("fee_bps")) is int and bps >= 0:
            self._bps = min(bps, self._network.fee_bps)

    def distrust(self) -> None:
        """Makes the next payments use the file's rate, so that a false rate does not cost each a second signature."""
        self._refused = time.monotonic()

    def fee(self, amount: int) -> int:
        """Returns the fee for an amount at the lower of the node's rate and the file's."""
        if not self._network.fee_bps or time.monotonic() - self._refused < _RATE_HOLDS:
            return self._network.fee(amount)
        if time.monotonic() - self._heard >= _RATE_HOLDS:
            self._survey()

        rate = EarlierFee(self._bps)
        if rate.bps < self._network.fee_bps and rate not in self.allowing.earlier_fees:
            self.allowing = replace(self.allowing, earlier_fees=(*self.allowing.earlier_fees, rate))
        return fee_at(rate.bps, amount)
