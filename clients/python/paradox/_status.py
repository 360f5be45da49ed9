"""The results in which a client reports intents."""

from dataclasses import dataclass, field
from typing import Any

from . import intent
from .confirmation import Slice
from .receipt import Header
from .webhook import WebhookPayment, WebhookShare


@dataclass(frozen=True)
class Status:
    """What became of an intent: pending, accepted, settled or dropped. `header` is that of the height that accepted it,
    proven by `receipt`.

    `confirmed` is set while the intent has a confirmation that counts, proven by `confirmation`. `voided` is set if one
    has become void, also when the intent is confirmed again or has ended. `void` is the node's claim about that, with
    `height`, `generation` and `cause`.

    `resumed` is set by `send` and `refund` if an earlier call has signed the payment, so that this one has made none.
    `stalled` is set if waiting does not help a pending intent, as when its session has run out. It may still settle.

    `successor` is set if upkeep has moved an ask. All fields but `id` then describe its latest successor. In the middle
    of a move, the offer is pending."""

    id: str
    state: str
    code: str = ""
    detail: str = ""
    header: Header | None = None
    receipt: dict[str, Any] | None = None
    confirmed: Slice | None = None
    confirmation: dict[str, Any] | None = None
    voided: bool = False
    void: dict[str, Any] | None = None
    resumed: bool = field(default=False, compare=False)
    stalled: bool = False
    successor: str | None = None

    def voids(self, earlier: Slice | None) -> bool:
        """Reports whether an earlier confirmation is void. The intent may still settle. A node that is only behind
        voids nothing."""
        if earlier is None:
            return False
        if self.confirmed:
            return self.confirmed != earlier
        if self.void and (self.void.get("height"), self.void.get("generation")) == (earlier.height, earlier.generation):
            return True
        if self.header:
            return bool(self.header.height != earlier.height)
        return self.state == "dropped" or self.code == "undone"


@dataclass(frozen=True)
class Payment:
    """A settled payment: what the payer signed, and the proven header of the height that accepted it."""

    id: str
    intent: intent.Intent
    header: Header


@dataclass(frozen=True)
class ConfirmedPayment:
    """A payment whose `state` is confirmed, accepted or settled. `confirmed` proves the first, and `header` the others.
    Until it is settled it depends on the chain."""

    id: str
    intent: intent.Intent
    state: str
    header: Header | None
    confirmed: Slice | None


@dataclass(frozen=True)
class ReceivedShare:
    """A settled share: the wallet `to` has received `amount`, in base units. `intent` is the payment or the buy that
    has paid it, and the amount of that intent belongs to others. `ask` is the offer that a buy has taken."""

    id: str
    intent: intent.Intent
    header: Header
    to: str
    mint: str
    amount: int
    ask: dict[str, Any] | None = None


# What names an intent: its id, or a result of the client. The list is what `submit` returns for one intent.
Identified = (
    str | list[str] | intent.Intent | Status | Payment | ConfirmedPayment | ReceivedShare
    | WebhookPayment | WebhookShare
)
