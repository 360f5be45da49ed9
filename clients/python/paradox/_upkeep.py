"""Decides which resting intents must go when a key has no free nonce (docs/spec/resting.md)."""

from ._mover import Mover
from ._nonces import WINDOW, Nonces
from ._offers import Offers
from ._owner import Owner, Shown, Signer
from .intent import Intent
from .outbox import window_full
from .signature import Keypair

_REACH = WINDOW * 7 // 8  # a node that has so many later intents has lost the oldest one
_GAIN = 256  # the nonces that an upkeep frees at least, so that the next one is that far off
_MAX_PENDING_SHOWN = 200  # the pending intents that a node lists of a wallet
_PASSING = ("", "deferred", "undone", "not_yet_valid")  # the codes of a pending intent that pass by themselves


def _oldest(asks: list[Intent], floor: int) -> list[Intent]:
    """Returns the sorted asks whose cancels free enough nonces, or none if no ask holds the floor."""
    if not asks or asks[0]["nonce"] != floor + 1:
        return []

    # If an ask stays, the floor rises to the nonce before it, and the successor of each moved ask takes one nonce.
    for moved, stays in enumerate(asks):
        rise = stays["nonce"] - 1 - floor
        if rise - moved >= _GAIN:
            return asks[:moved]
    return asks


class Keeper:
    """Performs the upkeep of one key."""

    def __init__(self, client: Signer, key: Keypair, wallet: str) -> None:
        self._client = client
        self._key = key
        self._wallet = wallet
        self._mover = Mover(client, key, wallet)
        self._owner = Owner(client, key)
        self._offers = Offers(client.outbox, client.network, wallet, key.address)

    def resume(self) -> None:
        """Continues an interrupted upkeep. It waits neither for a height nor for another thread's upkeep."""
        turn = self._client.outbox._upkeep_lock(self._wallet)
        if turn.acquire(blocking=False):
            try:
                self._mover.finish_all(wait=False)
            finally:
                turn.release()

    def make_room(self, kind: str) -> None:
        """Frees a nonce for an intent of a kind, or raises an error that names what holds the oldest one."""
        with self._client.outbox._upkeep_lock(self._wallet):
            self._mover.finish_all(wait=True)
            nonces = self._client._nonces(self._wallet, self._key.address)
            if not self._offers.has_room(nonces, kind):
                self._unblock(nonces, kind)

    def _unblock(self, nonces: Nonces, kind: str) -> None:
        own = self._offers.own(nonces.floor + 1)
        if nonces.next == nonces.floor + 1:  # The node lacks the intent for which the outbox holds the oldest nonce.
            if own is None or own["kind"] != "ask" or len(nonces.taken) <= _REACH:
                raise window_full("the oldest was signed, but the node does not have it")
            self._mover.displace([own])
            return

        oldest = _oldest([ask for ask in self._mover.resting_asks() if ask["nonce"] > nonces.floor], nonces.floor)
        if not oldest:
            self._unblock_other(self._pending_with(nonces.floor + 1, own), kind)
        elif len(oldest) < WINDOW:
            self._mover.displace(oldest)
        elif kind == "ask":
            raise window_full("open asks hold all of them, so cancel the oldest")
        else:
            self._mover.displace(oldest[:1], "open asks held all nonces of the key")

    def _unblock_other(self, old: Shown, kind: str) -> None:
        """Removes an intent that is not an ask. A payment that waits for funds yields only to a revoke."""
        rests = not old.held and old.status.code not in _PASSING
        if rests and (old.status.stalled or old.signed["kind"] != "pay" or kind == "revoke"):
            self._mover.displace([old.signed], "it could not settle")
        elif kind == "revoke":
            self._owner._settles(old.status.id)
        else:
            remedy = "; cover or cancel it" if rests else ""
            raise window_full(f"the oldest is the {old.signed['kind']} {old.status.id}{remedy}")

    def _pending_with(self, nonce: int, own: Intent | None) -> Shown:
        listed = self._client._ask(f"/api/wallets/{self._wallet}?limit=1")["pending"]

        # A list that the node has cut is not worth a request per intent. One of them can name the head of its queue.
        if len(listed) >= _MAX_PENDING_SHOWN:
            why = self._client._ask(f"/api/intents/{listed[0]}").get("pending") or {}
            listed = [why.get("blocked_by", listed[0])]

        for id in [self._client._id(own), *listed] if own else listed:
            for shown in self._owner.show([id]):
                i = shown.signed
                if (i["from"], i.get("signer", i["from"]), i["nonce"]) == (self._wallet, self._key.address, nonce):
                    return shown
        raise window_full(f"the oldest has the nonce {nonce}")
