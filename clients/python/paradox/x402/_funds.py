"""Keeps the open payments of a wallet within its confirmed funds and its session's limit."""

import asyncio
import contextlib
import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from .. import intent
from .._node import BAD_ANSWER
from .._periods import date_of
from ..sessions import Session, has_prompt_sessions, lag_pauses, read_sessions
from ..splitting import payees_of, total_of
from ._link import Link, is_proven, is_taken, signing_key
from ._wire import PaymentError

# How many payments may wait at once for a session that the node lacks. Each costs five requests, and a stranger can
# send any number.
_MOST_LAGGING = 8


@dataclass(eq=False)
class Hold:
    """A reserved payment. A payer adds `id`, and the nonce of `intent`, when it signs."""

    intent: intent.Intent
    id: str = ""
    reviewed: float = 0  # on the monotonic clock


def _cost(holds: Iterable[Hold]) -> int:
    return sum(total_of(h.intent) + (h.intent.get("fee") or 0) for h in holds)


def _session_of(i: intent.Intent, wallet: dict[str, Any]) -> Session | None:
    wanted = i["signer"], i["mint"]
    return next((s for s in read_sessions(wallet) if (s.key, s.mint) == wanted), None)


class Funds:
    """Reserves payments. It believes the node, because a wrong answer costs only a refusal or a run of the handler."""

    def __init__(self, link: Link, actions: set[str]) -> None:
        """Takes the actions that a session must allow."""
        self._link, self._actions = link, actions
        self._holds: set[Hold] = set()
        # For each request to the node, the holds that were open at some time since it began. Its answer may lack them.
        self._readers: dict[object, set[Hold]] = {}
        self._lagging = 0

    async def reserve(self, hold: Hold, patience: float) -> None:
        """Reserves a payment until `release`, or raises a PaymentError.

        The node may have subtracted an open payment already, so one that only those keep back waits for them.
        """
        i, end = hold.intent, time.monotonic() + patience
        while True:
            seen = self._readers[hold] = set(self._holds)
            try:
                wallet = await self._read(i)
            finally:
                del self._readers[hold]

            self._check_rivals(hold)
            others = {h for h in seen if (h.intent["from"], h.intent["mint"]) == (i["from"], i["mint"])}
            shortage = self._shortage(hold, wallet, others)
            if shortage is None:
                for holds in (self._holds, *self._readers.values()):
                    holds.add(hold)
                return
            if time.monotonic() >= end or self._shortage(hold, wallet, set()):
                raise shortage

            while others <= self._holds and time.monotonic() < end:
                await asyncio.sleep(self._link.poll_interval)
                await self._review(others & self._holds)

    def release(self, hold: Hold) -> None:
        """Ends a reservation, if it is one."""
        self._holds.discard(hold)

    async def is_revoked(self, i: intent.Intent) -> bool:
        """Reports whether the node says that the key of a payment has no session left."""
        with contextlib.suppress(*BAD_ANSWER):
            shortage = self._shortage(Hold(i), await self._read(i), set()) if "signer" in i else None
            return shortage is not None and shortage.code == "unknown_session"
        return False

    async def _read(self, i: intent.Intent) -> dict[str, Any]:
        """Reads a payment's wallet. Another node may have confirmed its session a moment ago, so that is waited for."""
        path = f"/api/wallets/{i['from']}?limit=1"
        wallet = await self._link.ask(path)
        if signing_key(i) == i["from"] or not wallet["entries"] or self._lagging >= _MOST_LAGGING:
            return wallet

        self._lagging += 1
        try:
            for pause in lag_pauses(self._link.client.file):
                if _session_of(i, wallet):
                    break
                await asyncio.sleep(pause)
                wallet = await self._link.ask(path)
        finally:
            self._lagging -= 1
        return wallet

    def _check_rivals(self, hold: Hold) -> None:
        def place(h: Hold) -> tuple[object, ...]:
            return h.intent["from"], signing_key(h.intent), h.intent.get("nonce")

        if rival := next((h for h in self._holds if h.id and place(h) == place(hold)), None):
            code = "duplicate_payment" if rival.id == hold.id else "equivocation"
            raise PaymentError(code, f"an open payment has the nonce {hold.intent['nonce']}")

    async def _review(self, holds: set[Hold]) -> None:
        """Releases the holds that the network has decided, whose calls may be slow. Waiting payments share the work."""
        now = time.monotonic()
        due = [h for h in holds if h.id and h.reviewed + self._link.poll_interval <= now]
        for hold in due:
            hold.reviewed = now

        keys = {signing_key(h.intent): h.intent for h in due}
        nonces = {key: await self._link.nonces(i) for key, i in keys.items()}
        for hold in due:
            if is_taken(nonces[signing_key(hold.intent)], hold.intent["nonce"]):
                status = await self._link.status(hold.id)
                if status.state != "pending" or is_proven(status):
                    self.release(hold)

    def _shortage(self, hold: Hold, wallet: dict[str, Any], others: set[Hold]) -> PaymentError | None:
        payer, key, mint, cost = hold.intent["from"], signing_key(hold.intent), hold.intent["mint"], _cost([hold])
        entry = next((e for e in wallet["entries"] if e["mint"] == mint), None)
        if entry is None:
            return PaymentError("no_entry", f"{payer} has no entry for this mint; deposit first")

        if key != payer:
            session = _session_of(hold.intent, wallet)
            prompt = has_prompt_sessions(self._link.client.file)
            if session is None:
                state = "confirmed" if prompt else "settled"
                return PaymentError("unknown_session", f"{key} has no {state} session of {payer} for this mint")
            # The revoke of a confirmed session stays pending until the next height, and stops the key meanwhile.
            if session.revoke == "confirmed" or (prompt and session.revoke == "pending"):
                return PaymentError("unknown_session", f"{payer} has revoked {key}")
            if not self._actions <= set(session.actions):
                return PaymentError("action_not_allowed", f"the session must allow {', '.join(sorted(self._actions))}")
            if missing := next((to for to in payees_of(hold.intent) if not session.may_pay(to)), None):
                return PaymentError("action_not_allowed", f"{missing} is not a payee of the session")
            if session.expires <= time.time() + self._link.window:
                return PaymentError("session_expired", "the session ends within the window; open another one")
            rest = max(0, session.left - _cost(h for h in others if signing_key(h.intent) == key))
            if cost > rest:
                code = "over_budget" if session.is_standing else "session_volume"
                until = f" until {date_of(session.renews):%Y-%m-%d %H:%M:%S} UTC" if session.renews else ""
                return PaymentError(code, f"the payment takes {cost} base units; the session has {rest}{until}")

        free = int(entry.get("confirmed", entry["spendable"])) - _cost(others)
        if cost > free:
            return PaymentError("insufficient_funds", f"the payment takes {cost} base units; {payer} has {free} free")
        return None
