"""Turns the terms of `Client.set_budget` into the draft of a standing session (docs/spec/standing.md)."""

import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal

from . import encoding as enc
from . import intent
from ._arguments import check_number
from ._node import reading_answer
from ._owner import Owner
from ._periods import Period, bounds
from ._repeats import failed_openings
from ._standing import MAX_LIFE, payee_bytes
from .errors import IntentError
from .intent import Intent
from .sessions import Session, terms_of, window_of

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


@dataclass(frozen=True)
class Change:
    """One call of `set_budget`. `terms` are those of `budget_terms`."""

    wish: Intent
    terms: Intent
    lifetime: int | None
    ends: int | None
    has_actions: bool  # whether the caller has specified them


def draft_budget(owner: Owner, change: Change) -> Intent:
    """Returns the draft that opens a standing session, or replaces the one that the node lists.

    A node's word decides only which session that is, and an end that is at most the default one."""
    for name, number in ("lifetime", change.lifetime), ("ends", change.ends):
        if number is not None:
            check_number(name, number)
    if change.lifetime is not None and change.ends is not None:
        raise IntentError("bad_encoding", "ends", "cannot be combined with lifetime")

    first = _draft(owner, change, None)
    failed = _failed_changes(owner, first) if change.lifetime is None and change.ends is None else []
    with reading_answer():
        listed = _settled_session(owner, first, failed)
    if listed is None:
        owner.await_order()  # The key may have just been revoked.
        return _draft(owner, change, None)

    if not listed.is_standing:
        raise IntentError("session_exists", "to", f"key {listed.key} has an ordinary session; revoke it first")
    if listed.period != change.terms.get("period"):
        detail = f"of the key's budget is {listed.period or 'none'}, and cannot change; revoke the key first"
        raise IntentError("session_exists", "period", detail)
    if not change.has_actions and {*listed.actions} - {"cancel"} == {"buy"}:
        raise IntentError("bad_encoding", "actions", "must be specified, because the key's budget can only buy")

    draft = _draft(owner, change, listed)
    repeated = next((i for i in failed if i["nonce"] == listed.nonce), None)
    if repeated or (change.lifetime is None and change.ends is None and _changes_terms(draft, listed)):
        draft["ends"] = min(draft["ends"], listed.expires)
        draft["expires"] = min(draft["expires"], draft["ends"])
    if repeated and repeated["expires"] > draft["created"]:  # An expired opening is not continued, but replaced.
        draft["replaces"] = repeated["replaces"]
    return draft


def _draft(owner: Owner, change: Change, replaced: Session | None) -> Intent:
    client = owner.client
    life = min(max(_SIGNATURE_LIFE, 2 * window_of(client.file) + 60), client.network.max_age["default"])
    draft = client._draft(owner.key, change.wish, life) | change.terms
    now = draft["created"]

    lifetime = change.lifetime if change.ends is None else change.ends - now
    if change.ends is not None and change.ends <= now:
        raise IntentError("bad_encoding", "ends", "must be a time in the future, in unix seconds")

    draft["ends"] = now + (MAX_LIFE if lifetime is None else lifetime)
    draft["expires"] = min(draft["expires"], draft["ends"])
    intent.check(client.network, draft | {"nonce": 1})

    if lifetime is None:
        draft["ends"] = _default_end(draft.get("period"), replaced, now)
    return draft | {"replaces": replaced.nonce} if replaced else draft


def _default_end(period: Period | None, replaced: Session | None, now: int) -> int:
    """Returns the end of the last whole period within 366 days. A remainder after it would have a whole limit."""
    start = min(replaced.start or now, now) if replaced else now
    return bounds(period, start, now + MAX_LIFE)[0] if period else now + MAX_LIFE


def _changes_terms(draft: Intent, listed: Session) -> bool:
    old = listed.max_volume, {*listed.payees}, {*listed.actions} - {"cancel"}
    return old != (draft["max_volume"], {*draft.get("payees", ())}, {*draft["actions"]})


def _failed_changes(owner: Owner, draft: Intent) -> list[Intent]:
    """Returns the stored changes to a draft's terms whose caller was told of a failure."""
    changes = (i for i in failed_openings(owner.client, draft) if "replaces" in i)
    return [i for i in changes if terms_of(i) == terms_of(draft | {"replaces": i["replaces"]})]


def _settled_session(owner: Owner, draft: Intent, failed: list[Intent]) -> Session | None:
    """Returns the live session of a draft's key and mint, once no change is under way but those that it repeats."""
    listed, opens, revokes = owner.changes(draft["to"])
    own = {i["sig"] for i in failed}
    changes = [s for s in opens if s.signed["mint"] == draft["mint"] and s.signed["sig"] not in own] + revokes
    if waiting := [s.status.id for s in changes if not s.status.stalled]:
        for id in waiting:
            owner._settles(id)
        listed, _, _ = owner.changes(draft["to"])

    wanted = draft["to"], draft["mint"]
    live = (s for s in listed if s.expires > time.time() and not s.is_used_up)
    return next((s for s in live if (s.key, s.mint) == wanted), None)
