"""Chooses the nonce of a new wish, so that no stored wish stops its key."""

from dataclasses import dataclass
from typing import NamedTuple

from .intent import Intent

WINDOW = 1024  # the nonces of a key above its floor
MARGIN = 60  # seconds for which a nonce is held after its intent's expiry, because leaders' clocks differ
MAX_LEAD = WINDOW * 3 // 4  # how far a key gets ahead of a refused wish before that yields its nonce
_GRACE = 5  # seconds after its signature in which a running call may still be sending an intent
_LIST_GRACE = 30  # the same for a payment that is only signed; x402's payer cancels its own gaps before that


@dataclass(frozen=True)
class Nonces:
    """A node's view of the nonces of a key. `taken` has a 1 for each nonce from `next` on that is in use."""

    floor: int
    next: int
    taken: str

    def is_free(self, nonce: int) -> bool:
        """Reports whether the node knows no intent with a nonce."""
        return 0 < self.next <= nonce and not self.taken.startswith("1", nonce - self.next)

    def is_unused(self) -> bool:
        """Reports whether the node knows no intent of the key."""
        return self.floor == 0 and self.next == 1 and "1" not in self.taken


class Holder(NamedTuple):
    """A stored signature that is not refused, and whose nonce the node may still offer. `age` is in seconds."""

    nonce: int
    kind: str
    age: int


def slot_of(i: Intent) -> tuple[str, str, int]:
    """Returns the wallet, the signing key and the nonce. The network takes one intent for each slot."""
    return i["from"], i.get("signer") or i["from"], i["nonce"]


def is_far_behind(nonces: Nonces, nonce: int) -> bool:
    """Reports whether a key uses a nonce that is more than half a window above the given one."""
    highest = nonces.next + len(nonces.taken) - 1 if nonces.next else nonces.floor + WINDOW
    return highest > nonce + WINDOW // 2


def choose(
    nonces: Nonces, holders: list[Holder], refused: set[int], reserved: set[int], kind: str, *, for_list: bool
) -> int:
    """Returns the nonce for an intent of a kind, or 0. `refused` has the nonces of the refused wishes, and `for_list`
    marks a payment that its call only signs.

    An unused nonce stops the key's window, so stored wishes yield theirs. They stay bound to them all the same."""

    def lowest(held: set[int]) -> int:
        window = range(max(nonces.next, nonces.floor + 1), nonces.floor + WINDOW + 1)
        return next((n for n in window if n not in held and n not in reserved and nonces.is_free(n)), 0)

    def is_abandoned(holder: Holder) -> bool:
        if holder.kind == "ask":  # Upkeep cancels it, and reports that.
            return False
        if kind == "revoke" and holder.nonce == nonces.floor + 1:
            return True
        return holder.age > (_LIST_GRACE if for_list else _GRACE) and is_far_behind(nonces, holder.nonce)

    # A refused wish yields early, so that its gap closes before the window is full. An ask would keep the repeat of
    # that wish waiting for a receipt.
    held = {h.nonce for h in holders}
    unheld, gap = lowest(held | refused), lowest(held)
    if kind != "ask" and unheld > gap + MAX_LEAD:
        return gap
    return unheld or gap or lowest({h.nonce for h in holders if not is_abandoned(h)})
