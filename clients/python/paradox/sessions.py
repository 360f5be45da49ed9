"""Sessions as a node lists them, and the patience with a node that has not yet decided the slice of one."""

from dataclasses import dataclass
from typing import Any

from .intent import Intent
from .network import NetworkFile

# In seconds. The three in all let a node fetch a slice that it has missed, and let a true refusal come soon.
_LAG_PAUSES = (0.1, 0.2, 0.4, 0.8, 1.6)


@dataclass(frozen=True)
class Session:
    """A wallet's permission for a key to spend one mint. It is a node's word, without a proof.

    Volumes are in base units, and with a window `used` counts confirmed intents. `confirmed` is true if the session
    signs although it is not settled yet. `revoke` is "pending" or "confirmed" while a revoke of the key is not settled.
    """

    key: str
    mint: str
    max_volume: int
    used: int
    expires: int
    actions: tuple[str, ...]
    confirmed: bool
    revoke: str

    def is_of(self, i: Intent) -> bool:
        """Reports whether this is the session that an intent opens."""
        opened = (i.get("to"), i.get("mint"), i.get("max_volume"), i["expires"])
        return opened == (self.key, self.mint, self.max_volume, self.expires)


def read_session(s: dict[str, Any]) -> Session:
    """Reads a session of the answer about a wallet."""
    used = int(s.get("confirmed_used", s["used"]))
    marks = s.get("confirmed") is True, s.get("revoke", "")
    return Session(s["key"], s["mint"], int(s["max_volume"]), used, s["expires"], tuple(s["actions"]), *marks)


def has_prompt_sessions(file: NetworkFile) -> bool:
    """Reports whether a session of a network signs as soon as it is confirmed."""
    return bool(file.fields["params"].get("prompt_sessions"))


def lag_pauses(file: NetworkFile) -> tuple[float, ...]:
    """Returns the seconds to wait before each new request to a node that lacks a session."""
    return _LAG_PAUSES if has_prompt_sessions(file) else ()


def may_lack_session(result: dict[str, Any]) -> bool:
    """Reports whether a result is the refusal of a node which does not know a key's session in a mint."""
    code = result.get("code")
    return code == "unknown_session" or (code == "action_not_allowed" and result.get("field") == "mint")
