"""Cancels the resting intents that would leave a key without a free nonce, and offers the outbox's own asks again.

docs/spec/resting.md has the rules."""

import urllib.parse
import warnings
from typing import Any

from . import intent
from ._moved import FLOOR_LAG, await_floor, has_room_for_successor, state_of, successor_of
from ._nonces import WINDOW, Nonces, is_far_behind
from ._offers import CANCELLED_BY_USER, Offers
from ._owner import Owner, Shown, Signer
from ._unreadable import skipping_unreadable
from .errors import DisplacedWarning, IntentError, NodeError
from .intent import Intent
from .outbox import window_full
from .signature import Keypair

_REACH = WINDOW * 7 // 8  # a node that has so many later intents has lost the oldest one
_GAIN = 256  # the nonces that an upkeep frees at least, so that the next one is that far off
_CANCELS_AT_ONCE = 48  # it leaves the user some of the 64 cancels that a node pools for a wallet
_MAX_ASK_PAGES = 32  # a wallet can have 1,024 asks, and a page of 200 can be short
_MAX_PENDING_SHOWN = 200  # the pending intents that a node lists of a wallet
_PASSING = ("", "deferred", "undone", "not_yet_valid")  # the codes of a pending intent that pass by themselves
_BUSY = ("rate_limited", "pool_full")


def _oldest(asks: list[Intent], floor: int) -> list[Intent]:
    """Returns the sorted asks whose cancels free enough nonces, or none if no ask holds the floor."""
    if not asks or asks[0]["nonce"] != floor + 1:
        return []
    return [ask for k, ask in enumerate(asks) if ask["nonce"] <= floor + k + _GAIN]


class Keeper:
    """Performs the upkeep of one key."""

    def __init__(self, client: Signer, key: Keypair, wallet: str) -> None:
        self._client = client
        self._key = key
        self._wallet = wallet
        self._floor_lag = FLOOR_LAG  # zero once an unused nonce is known to hold the floor back
        self._owner = Owner(client, key)
        self._offers = Offers(client.outbox, client.network, wallet, key.address)

    def resume(self) -> None:
        """Continues an interrupted upkeep. It waits neither for a height nor for another thread's upkeep."""
        turn = self._client.outbox._upkeep_lock
        if turn.acquire(blocking=False):
            try:
                self._finish_all(wait=False)
            finally:
                turn.release()

    def make_room(self, kind: str) -> None:
        """Frees a nonce for an intent of a kind, or raises an error that names what holds the oldest one."""
        with self._client.outbox._upkeep_lock:
            self._finish_all(wait=True)
            nonces = self._client._nonces(self._wallet, self._key.address)
            if not self._offers.has_room(nonces, kind):
                self._unblock(nonces, kind)

    def _unblock(self, nonces: Nonces, kind: str) -> None:
        own = self._offers.own(nonces.floor + 1)
        if nonces.next == nonces.floor + 1:  # The node lacks the intent for which the outbox holds the oldest nonce.
            if own is None or own["kind"] != "ask" or len(nonces.taken) <= _REACH:
                raise window_full("the oldest was signed, but the node does not have it")
            self._displace([own])
            return

        oldest = _oldest([ask for ask in self._resting_asks() if ask["nonce"] > nonces.floor], nonces.floor)
        if not oldest:
            self._unblock_other(self._pending_with(nonces.floor + 1, own), kind)
        elif len(oldest) < WINDOW:
            self._displace(oldest)
        elif kind == "ask":
            raise window_full("open asks hold all of them, so cancel the oldest")
        else:
            self._displace(oldest[:1], "open asks held all nonces of the key")

    def _unblock_other(self, old: Shown, kind: str) -> None:
        """Removes an intent that is not an ask. A payment that waits for funds yields only to a revoke."""
        rests = not old.held and old.status.code not in _PASSING
        if rests and (old.status.stalled or old.signed["kind"] != "pay" or kind == "revoke"):
            self._displace([old.signed], "it could not settle")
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

        for id in [self._id(own), *listed] if own else listed:
            for shown in self._owner.show([id]):
                i = shown.signed
                if (i["from"], i.get("signer", i["from"]), i["nonce"]) == (self._wallet, self._key.address, nonce):
                    return shown
        raise window_full(f"the oldest has the nonce {nonce}")

    def _resting_asks(self, **only: str) -> list[Intent]:
        """Returns the key's asks that the node lists, in the order of their nonces."""
        if self._wallet != self._key.address:
            return []

        asks = []
        query = {"from": self._wallet, "show": "all", "limit": "200", **only}
        for _ in range(_MAX_ASK_PAGES):
            page = self._client._ask(f"/api/asks?{urllib.parse.urlencode(query)}")
            for listed in page["asks"]:
                with skipping_unreadable():
                    asks.append(self._client._signed(listed["id"], listed))
            if not page.get("next"):
                break
            query["after"] = page["next"]
        return sorted((i for i in asks if i["kind"] == "ask" and i["from"] == self._wallet), key=lambda i: i["nonce"])

    def _displace(self, intents: list[Intent], reason: str | None = None) -> None:
        """Cancels intents, and waits for that. Without a reason to end them, it offers the outbox's asks again."""
        for first in range(0, len(intents), _CANCELS_AT_ONCE):
            group = intents[first : first + _CANCELS_AT_ONCE]
            if first:
                nonces = self._client._nonces(self._wallet, self._key.address)
                group = [ask for ask in group if is_far_behind(nonces, ask["nonce"])]

            for old in group:
                cancel = self._cancel_of(old)
                ended = reason or self._why_not_again(old)
                if not ended:
                    cancel["expires"] -= 1  # This announces a successor.
                self._offers.note(old, cancel=self._sign(cancel), ended=ended)
            self._finish_all(wait=True)

    def _cancel_of(self, old: Intent) -> Intent:
        return self._client._draft(self._key, {"kind": "cancel", "from": self._wallet, "nonce": old["nonce"]}, None)

    def _why_not_again(self, ask: Intent) -> str | None:
        own = self._offers.own(ask["nonce"])
        if own is None or own["sig"] != ask["sig"]:
            return "another outbox has signed it"
        shown = self._owner.show([self._id(ask)])
        return None if shown and not shown[0].status.stalled else "it could not be bought"

    def _finish_all(self, *, wait: bool) -> None:
        """Submits the key's stored cancels, and concludes those that have ended. With `wait`, it waits for them."""
        moves = self._offers.unfinished()
        answers = self._client._submit([cancel for _, cancel in moves]) if moves else []
        for (old, cancel), answer in zip(moves, answers, strict=True):
            if wait or answer.get("state") not in ("pending", "accepted"):
                self._finish(old, cancel, answer)

    def _finish(self, old: Intent, cancel: Intent, answer: dict[str, Any]) -> None:
        """Waits for the end of an intent's cancel, given the node's answer to it, and concludes the offer."""
        code = answer.get("code") or ""
        refusal = IntentError(code, "", f"cancelling {self._id(old)}: {answer.get('detail', '')}")
        if code in _BUSY:
            raise refusal

        report = None
        if code == "pruned":
            report = DisplacedWarning(self._id(old), old, reason="the node cannot prove that the cancel has settled")
        elif code == "equivocation":  # Another cancel is pending, and frees the nonce just as well.
            self._offers.note(old, ended=CANCELLED_BY_USER)
            self._offers.drop_cancel(old)
            self._owner._settles_itself(self._id(old))
        elif not code and self._owner._settles(answer["id"]):
            try:
                report = self._offer_again(old, cancel)
            except (NodeError, IntentError) as error:  # It must not keep the other cancels from freeing nonces.
                warnings.warn(f"renewing the ask {self._id(old)} is left to a later call: {error}", stacklevel=2)
                return

        try:
            if report:
                self._offers.note(old, ended=report.reason or None)
                warnings.warn(report, stacklevel=2)
        finally:
            self._offers.drop_cancel(old)
        if code not in ("", "pruned", "equivocation", "nonce_used", "expired"):
            raise refusal

    def _offer_again(self, old: Intent, cancel: Intent) -> DisplacedWarning:
        """Submits the successor of an intent whose cancel has settled, unless its offer has ended."""
        if state_of(self._client, successor_of(old)) not in ("", "dropped"):  # It was sent before a crash.
            return DisplacedWarning(self._id(old), old, successor=self._id(successor_of(old)))

        rivals = self._resting_asks(item=old["item"]) if old["kind"] == "ask" else []
        if any(rival["created"] > cancel["created"] for rival in rivals):
            self._offers.note(old, ended="the wallet has named a new price since")
        elif self._has_parted(old):
            self._offers.note(old, ended="the item has changed hands")

        nonces = await_floor(self._client, old, self._floor_lag)
        if nonces.floor < old["nonce"]:
            self._floor_lag = 0

        ask = self._offers.successor(old, nonces, self._sign)
        if isinstance(ask, str):
            self._retract(old, cancel, nonces)
            return DisplacedWarning(self._id(old), old, reason=ask)

        (result,) = self._client._submit([ask])
        if result.get("code") in _BUSY:
            raise IntentError(result["code"], "", result.get("detail", ""))
        if result.get("code"):
            return DisplacedWarning(self._id(old), old, reason=f"the node refuses it as {result['code']}")
        return DisplacedWarning(self._id(old), old, successor=result["id"])

    def _retract(self, old: Intent, cancel: Intent, nonces: Nonces) -> None:
        """Cancels the nonce of an announced successor that will not come. The user may be cancelling it too, so no
        payment should get it."""
        draft = self._cancel_of(successor_of(old))
        is_announced = cancel["expires"] - cancel["created"] < draft["expires"] - draft["created"]
        if is_announced and has_room_for_successor(nonces, old) and not self._offers.own(draft["nonce"]):
            wish = {"kind": "cancel", "from": self._wallet, "nonce": draft["nonce"]}
            self._client._submit([self._client.sign(self._key, wish)])

    def _has_parted(self, old: Intent) -> bool:
        """Reports whether an ask is for a unique item that the wallet has not owned ever since."""
        if old["kind"] != "ask" or "quantity" in old:
            return False
        try:
            item = self._client._ask(f"/api/items/{urllib.parse.quote(old['item'], safe='/:')}?limit=1")
        except NodeError as error:
            if error.status != 404:
                raise
            return True
        owner = item.get("confirmed_owner", item["owner"])
        parted = item.get("confirmed_parted") or self._owner._parted_at(old["item"])
        return bool(owner != self._wallet or parted >= old["created"])

    def _sign(self, draft: Intent) -> Intent:
        return intent.sign(self._client.network, self._key, draft)

    def _id(self, signed: Intent) -> str:
        return intent.intent_id(self._client.network, signed)
