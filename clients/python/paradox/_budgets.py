"""Turns the terms of `Client.set_budget` into the draft of a standing session (docs/spec/standing.md)."""

import time
from collections.abc import Iterable
from typing import Literal

from . import encoding as enc
from . import intent
from ._arguments import check_number
from ._node import reading_answer
from ._owner import Owner
from ._periods import Period, bounds
from ._standing import MAX_LIFE, payee_bytes
from .errors import IntentError
from .intent import Intent
from .sessions import Session, window_of

type Payees = Iterable[str] | Literal["anyone"]

_SIGNATURE_LIFE = 600  # seconds; a node can keep a refused signature for so long


def budget_terms(payees: Payees, period: Period | None, actions: Iterable[str]) -> Intent:
    """Returns the fields of a standing session for a caller's terms. Only the word "anyone" leaves the payees out."""
    terms: Intent = {"actions": sorted({*actions} - {"cancel"})}
    if period is not None:
        terms["period"] = period or "none"  # An empty one is a mistake, which the intent's check names.
    if payees == "anyone":
        return terms

    if isinstance(payees, str) or not isinstance(payees, Iterable) or not (listed := list(dict.fromkeys(payees))):
        raise IntentError("bad_encoding", "payees", 'must be a list of 1 to 8 addresses, or "anyone"')
    return terms | {"payees": [enc.base58(key) for key in sorted(payee_bytes(listed))]}


def draft_budget(owner: Owner, wish: Intent, terms: Intent, lifetime: int | None) -> Intent:
    """Returns the draft that opens a standing session, or replaces the one that the node lists.

    A node's word decides only which session that is, and on which boundary its default end falls."""
    if lifetime is not None:
        check_number("lifetime", lifetime)

    first = _draft(owner, wish, terms, lifetime, None)
    with reading_answer():
        listed = _settled_session(owner, first)
    if listed is None:
        owner.await_order()  # The key may have just been revoked.
        return _draft(owner, wish, terms, lifetime, None)

    if not listed.is_standing:
        raise IntentError("session_exists", "to", f"key {listed.key} has an ordinary session; revoke it first")
    if listed.period != terms.get("period"):
        detail = f"of the key's budget is {listed.period or 'none'}, and cannot change; revoke the key first"
        raise IntentError("session_exists", "period", detail)
    return _draft(owner, wish, terms, lifetime, listed)


def _draft(owner: Owner, wish: Intent, terms: Intent, lifetime: int | None, replaced: Session | None) -> Intent:
    client = owner.client
    life = min(max(_SIGNATURE_LIFE, 2 * window_of(client.file) + 60), client.network.max_age["default"])
    draft = client._draft(owner.key, wish, life) | terms
    now = draft["created"]

    draft["ends"] = now + (MAX_LIFE if lifetime is None else lifetime)
    draft["expires"] = min(draft["expires"], draft["ends"])
    intent.check(client.network, draft | {"nonce": 1})

    if lifetime is None and "period" in terms:  # A remainder after the last boundary would have a whole limit.
        start = min(replaced.start or now, now) if replaced else now
        draft["ends"] = bounds(terms["period"], start, now + MAX_LIFE)[0]
    return draft | {"replaces": replaced.nonce} if replaced else draft


def _settled_session(owner: Owner, draft: Intent) -> Session | None:
    """Returns the live session of a draft's key and mint, once no other change of it is under way."""
    listed, opens, revokes = owner.changes(draft["to"])
    changes = [s for s in opens if s.signed["mint"] == draft["mint"]] + revokes
    if waiting := [s.status.id for s in changes if not s.status.stalled]:
        for id in waiting:
            owner._settles(id)
        listed, _, _ = owner.changes(draft["to"])

    wanted = draft["to"], draft["mint"]
    live = (s for s in listed if s.expires > time.time() and not s.is_used_up)
    return next((s for s in live if (s.key, s.mint) == wanted), None)
