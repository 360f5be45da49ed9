"""Finds an offer that the upkeep of any device has moved, or is moving (docs/spec/resting.md)."""

import time
from typing import Any

from ._node import Node
from ._nonces import MARGIN, WINDOW, Nonces, is_far_behind
from .errors import NodeError, ProofError
from .intent import Intent, intent_id

FLOOR_LAG = 5.0  # seconds for which a node's nonces may lag behind the end of an intent that it has shown
_POLL = 0.25
_MAX_MOVES_APART = 64


def successor_of(ask: Intent) -> Intent:
    """Returns the only ask that upkeep can sign in the place of another. It keeps the time of creation, so any sale
    that supersedes the old ask supersedes both."""
    return {**ask, "nonce": ask["nonce"] + WINDOW}


def asks_of_offer(ask: Intent) -> list[Intent]:
    """Returns an ask, and then those that its offer can have had before or after it."""
    moves = sorted(range(-_MAX_MOVES_APART, _MAX_MOVES_APART + 1), key=abs)
    nonces = (ask["nonce"] + count * WINDOW for count in moves)
    return [{**ask, "nonce": nonce} for nonce in nonces if nonce > 0]


def has_room_for_successor(nonces: Nonces, ask: Intent) -> bool:
    """Reports whether the nonce of an ask's successor is in the window, and the node knows no intent with it."""
    return nonces.floor >= ask["nonce"] and nonces.is_free(ask["nonce"] + WINDOW)


def await_floor(client: Node, ask: Intent, timeout: float) -> Nonces:
    """Returns the nonces of a cancelled ask's key once their floor has reached it, or after a timeout."""
    deadline = time.monotonic() + timeout
    while True:
        nonces = client._nonces(ask["from"], ask.get("signer") or ask["from"])
        if nonces.floor >= ask["nonce"] or time.monotonic() >= deadline:
            return nonces
        time.sleep(_POLL)


def look_up(client: Node, id: str) -> dict[str, Any]:
    """Returns the node's answer about an intent, which is empty if it does not know it."""
    try:
        return dict(client._ask(f"/api/intents/{id}"))
    except NodeError as error:
        if error.status != 404:
            raise
        return {}


def state_of(client: Node, ask: Intent) -> str:
    """Returns the state of an ask whose signature the node has, or else an empty text."""
    id = intent_id(client.network, ask)
    if not (answer := look_up(client, id)):
        return ""
    client._signed(id, answer)
    return client._status(id, answer).state


def check_reached(client: Node, at: int) -> None:
    """Raises an error if the node says that it has not followed the chain up to a time, in Unix seconds."""
    try:
        chain = client._ask("/api/status").get("chain") or {}
    except NodeError as error:
        if error.status not in (403, 404):  # A proxy may hide the route.
            raise
        return

    if 0 < chain.get("time", 0) < at:
        raise ProofError("the node is behind the chain; wait, or ask another node")


def follow_moves(client: Node, ask: Intent) -> tuple[Intent, bool]:
    """Returns the ask that stands for an offer now, which can be a successor that is not signed yet, and whether
    an upkeep may be moving it. The signatures of the successors bound the search."""
    while is_far_behind(client._nonces(ask["from"], ask["from"]), ask["nonce"]):
        # The nonces are read before the successor, so that one which arrives meanwhile is not taken for another intent.
        state = state_of(client, ask)
        cancelled = state == "dropped" and ask["expires"] + MARGIN >= time.time()
        can_return = cancelled and has_room_for_successor(await_floor(client, ask, FLOOR_LAG), ask)
        if not state_of(client, successor_of(ask)):
            return (successor_of(ask), False) if can_return else (ask, state == "pending")
        ask = successor_of(ask)
    return ask, False
