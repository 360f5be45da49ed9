"""A wallet without an entry cannot revoke a session, whose key could then spend the wallet's next deposit."""

import time

from ._node import NO_ANSWER, reading_answer
from .client import Client
from .errors import NodeError, TransactionError


def refuse_stranding(client: Client, wallet: str, mint: str) -> None:
    """Raises if the entry of a mint is a wallet's last, and a standing session lives.

    Only a synced node that answers can stop a closing, because the way out must not depend on the network."""
    try:
        with reading_answer():
            keys = _stranded_keys(client, wallet, mint)
    except (NodeError, *NO_ANSWER):
        return

    if keys:
        cause = "this is the last entry, and without it the wallet could not revoke its standing sessions"
        raise TransactionError(f"{cause}. First revoke {' and '.join(sorted(keys))}")


def _stranded_keys(client: Client, wallet: str, mint: str) -> set[str]:
    told = client._ask(f"/api/wallets/{wallet}?limit=1")
    listed = [*told.get("standing_sessions", ()), *told.get("pending_standing_sessions", ())]
    keys = {s["key"] for s in listed if s["expires"] > time.time() and s.get("revoke") != "confirmed"}
    if not keys or not client._ask("/api/status")["synced"]:
        return set()

    # The chain shows at once that another entry is being closed, and the node's state only later.
    others = [held for held in client._ask(f"/api/vault/wallets/{wallet}")["mints"] if held["mint"] != mint]
    return set() if any("entry" in held and not held["entry"].get("closing") for held in others) else keys
