"""Gets a receipt for the nonce of an unpaid wish that an ask has taken (docs/spec/wishes.md)."""

import time

from ._moved import FLOOR_LAG, await_floor
from ._mover import _CANCELS_AT_ONCE, Mover
from ._node import BAD_ANSWER
from ._nonces import WINDOW
from ._owner import Owner, Signer
from ._proofs import user_of
from ._upkeep import _MAX_PENDING_SHOWN
from .intent import Intent
from .signature import Keypair

_SIGNED_BELOW = "an earlier intent of the key has not reached the node; repeat its call or let it expire"


class Blockers:
    """Moves the asks of a wallet's own key. A successor fits only once all lower nonces are used."""

    def __init__(self, client: Signer, key: Keypair) -> None:
        self._client = client
        self._key = key
        self._mover = Mover(client, key, key.address)
        self._owner = Owner(client, key)

    def clear(self, attempt: Intent) -> str:
        """Moves the ask that has the nonce of a payment, if there is one. It returns advice if the ask stays."""
        if attempt["from"] != self._key.address or "signer" in attempt:
            return ""
        ask = user_of(self._client, attempt)
        if ask is None or ask["kind"] != "ask" or ask["expires"] <= time.time():
            return ""

        try:
            with self._client.outbox._upkeep_lock(self._key.address):
                self._mover.finish_all(wait=True)
                is_open = any(not shown.held for shown in self._owner.show([self._client._id(ask)]))
                return self._move_through(ask) if is_open else ""
        except BAD_ANSWER as error:
            return f"the ask that holds the nonce could not be moved: {error}"

    def _move_through(self, last: Intent) -> str:
        if not self._is_own(last):
            return self._advice(last)

        resting = self._mover.resting_asks()
        asks = [ask for ask in resting if ask["nonce"] < last["nonce"]] + [last]
        pending = self._client._ask(f"/api/wallets/{self._key.address}?limit=1")["pending"]
        others = self._owner._own(sorted(set(pending) - set(map(self._client._id, resting))))
        below = [s.signed for s in others if "signer" not in s.signed and s.signed["nonce"] < last["nonce"]]
        if unmovable := [ask for ask in asks if not self._is_own(ask)] + below:
            return self._advice(unmovable[0])
        if advice := self._cancel_gaps(last):
            return advice

        # A list that the node has cut can hide an intent between two asks, so they then move one by one.
        count = _CANCELS_AT_ONCE if len(pending) < _MAX_PENDING_SHOWN else 1
        for first in range(0, len(asks), count):
            before = {**last, "nonce": asks[first]["nonce"] - 1}
            if await_floor(self._client, before, FLOOR_LAG).floor < before["nonce"]:
                return self._advice(last)
            self._mover.displace(asks[first : first + count])
        return ""

    def _cancel_gaps(self, last: Intent) -> str:
        """Uses up the free nonces below an ask. It returns advice if it cannot."""
        client, wallet = self._client, self._key.address
        nonces = client._nonces(wallet, wallet)
        gaps = list(filter(nonces.is_free, range(last["nonce"] - WINDOW, last["nonce"])))
        for nonce in gaps:
            if client.outbox._is_promised("", {**last, "nonce": nonce}):  # Another node may have that intent.
                own = self._owner._offers.own(nonce)
                way = f", or cancel the {own['kind']} {client._id(own)} with this outbox" if own else ""
                return _SIGNED_BELOW + way

        for first in range(0, len(gaps), _CANCELS_AT_ONCE):
            wishes = [{"kind": "cancel", "from": wallet, "nonce": n} for n in gaps[first : first + _CANCELS_AT_ONCE]]
            cancels = [client.submit(client.sign(self._key, wish))[0] for wish in wishes]
            if not all(map(self._owner._settles, cancels)):
                return _SIGNED_BELOW
        return ""

    def _is_own(self, ask: Intent) -> bool:
        own = self._owner._offers.own(ask["nonce"])
        return own is not None and own["sig"] == ask["sig"]

    def _advice(self, blocker: Intent) -> str:
        what = f"the {blocker['kind']} {self._client._id(blocker)}"
        return f"{what} is in the way; wait for its end or cancel it, then repeat this call"
