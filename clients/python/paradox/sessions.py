"""Sessions as a node lists them, and the patience with a node that has not yet decided the slice of one."""

import math
from dataclasses import dataclass, replace
from operator import index
from typing import Any

from ._periods import Period
from .intent import Intent
from .network import NetworkFile

# In seconds. The three in all let a node fetch a slice that it has missed, and let a true refusal come soon.
_LAG_PAUSES = (0.1, 0.2, 0.4, 0.8, 1.6)


@dataclass(frozen=True)
class Session:
    """A wallet's permission for a key to spend one mint. It is a node's word, without a proof.

    Volumes are in base units, and with a window `used` counts confirmed intents. `confirmed` is true if the session
    signs although it is not settled yet. `revoke` is "pending" or "confirmed" while a revoke of the key is not settled.

    A standing session has the `nonce` of its terms, and `expires` is its end. Its periods count from `start`, and
    `used` belongs to the one that ends at `renews`. Without `payees` it can pay anyone.
    """

    key: str
    mint: str
    max_volume: int
    used: int
    expires: int
    actions: tuple[str, ...]
    confirmed: bool
    revoke: str
    nonce: int | None = None
    period: Period | None = None
    payees: tuple[str, ...] = ()
    start: int | None = None
    renews: int | None = None

    @property
    def is_standing(self) -> bool:
        """Reports whether `set_budget` can change the session."""
        return self.nonce is not None

    @property
    def left(self) -> int:
        """Returns what the key can still spend, in this period if it has one. `used` can exceed a lowered limit."""
        return max(0, self.max_volume - self.used)

    @property
    def is_used_up(self) -> bool:
        """Reports whether the session is over for lack of volume. A standing one never is."""
        return not self.is_standing and self.left == 0

    def may_pay(self, payee: str) -> bool:
        """Reports whether the session's payees include a wallet."""
        return not self.payees or payee in self.payees

    def is_of(self, i: Intent) -> bool:
        """Reports whether this is the session that an intent opens."""
        opened = (i.get("to"), i.get("mint"), i.get("max_volume"), i.get("ends") or i["expires"])
        nonce = i["nonce"] if i.get("ends") else None
        return opened == (self.key, self.mint, self.max_volume, self.expires) and nonce == self.nonce


def read_sessions(wallet: dict[str, Any]) -> list[Session]:
    """Reads the sessions of both kinds in the answer about a wallet."""
    return [*map(_read_session, wallet["sessions"]), *map(_read_standing, wallet.get("standing_sessions", ()))]


def pending_of(wallet: dict[str, Any]) -> list[dict[str, Any]]:
    """Returns the unsettled openings and replacements in the answer about a wallet."""
    return [*wallet["pending_sessions"], *wallet.get("pending_standing_sessions", ())]


def terms_of(i: Intent) -> tuple[object, ...]:
    """Returns what an opening grants, apart from its times. Releases differ in whether they add `cancel`."""
    actions = sorted({*i.get("actions", ())} - {"cancel"})
    standing = [i.get("period"), i.get("replaces"), *i.get("payees", ())] if i.get("ends") else []
    return i.get("mint"), i.get("max_volume"), *actions, *standing


def has_same_end(first: Intent, again: Intent) -> bool:
    """Reports whether two openings of one kind ask for the same life, or two standing ones for the same end."""
    if not first.get("ends"):
        return bool(first["expires"] - first["created"] == again["expires"] - again["created"])
    return again["ends"] - first["ends"] in (0, again["created"] - first["created"])


def _read_standing(s: dict[str, Any]) -> Session:
    return replace(
        _read_session(s), nonce=int(s["nonce"]), period=s.get("period"), payees=tuple(s.get("payees", ())),
        start=index(s["start"]), renews=index(s["renews"]) if "renews" in s else None,
    )  # fmt: skip


def _read_session(s: dict[str, Any]) -> Session:
    used = int(s.get("confirmed_used", s["used"]))
    marks = s.get("confirmed") is True, s.get("revoke", "")
    return Session(s["key"], s["mint"], int(s["max_volume"]), used, s["expires"], tuple(s["actions"]), *marks)


def has_prompt_sessions(file: NetworkFile) -> bool:
    """Reports whether a session of a network signs as soon as it is confirmed."""
    return bool(file.fields["params"].get("prompt_sessions"))


def window_of(file: NetworkFile) -> int:
    """Returns the length of a network's window in whole seconds, or 0 if it has none."""
    params = file.fields["params"]
    return math.ceil(params["max_wait_ms"] / 1000) if params.get("slice_ms") else 0


def lag_pauses(file: NetworkFile) -> tuple[float, ...]:
    """Returns the seconds to wait before each new request to a node that lacks a session."""
    return _LAG_PAUSES if has_prompt_sessions(file) else ()


def may_lack_session(result: dict[str, Any]) -> bool:
    """Reports whether a result is the refusal of a node which does not know a key's session in a mint."""
    code = result.get("code")
    return code == "unknown_session" or (code == "action_not_allowed" and result.get("field") == "mint")
