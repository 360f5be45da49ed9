"""Moves asks to new nonces (docs/spec/resting.md).

A move has four steps. Each stores its result first, so that the key's next call continues after a crash.

1. `displace` stores the cancel of the old ask.
2. `finish_all` submits that, and `_finish` waits for its receipt.
3. `_offer_again` stores and submits the successor, unless the offer has ended.
4. `_conclude` reports the result, and forgets the cancel."""

import urllib.parse
import warnings
from typing import Any

from . import intent
from ._moved import FLOOR_LAG, await_floor, check_reached, has_room_for_successor, state_of, successor_of
from ._nonces import Nonces, is_far_behind
from ._offers import CANCELLED_BY_USER, Offers
from ._owner import Owner, Signer
from ._proofs import INTENT_ID
from ._unreadable import skipping_unreadable
from .errors import DisplacedWarning, IntentError, NodeError
from .intent import Intent
from .signature import Keypair

_CANCELS_AT_ONCE = 48  # it leaves the user some of the 64 cancels that a node pools for a wallet
_MAX_ASK_PAGES = 32  # a wallet can have 1,024 asks, and a page of 200 can be short
_BUSY = ("rate_limited", "pool_full")
_FORGOTTEN = ("pruned", "nonce_used", "expired")  # the answers to a cancel whose height the node has deleted
_UNPROVEN = "the node cannot prove that the cancel has settled; look for a sale before you list it again"


class Mover:
    """Cancels the intents of one key, and offers the outbox's own asks again."""

    def __init__(self, client: Signer, key: Keypair, wallet: str) -> None:
        self._client = client
        self._key = key
        self._wallet = wallet
        self._floor_lag = FLOOR_LAG  # zero once an unused nonce is known to hold the floor back
        self._owner = Owner(client, key)
        self._offers = Offers(client.outbox, client.network, wallet, key.address)

    def resting_asks(self, **only: str) -> list[Intent]:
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

    def displace(self, intents: list[Intent], reason: str | None = None) -> None:
        """Cancels intents, and waits for that. Without a reason to end them, it offers the outbox's asks again."""
        for first in range(0, len(intents), _CANCELS_AT_ONCE):
            group = intents[first : first + _CANCELS_AT_ONCE]
            if first:  # The groups before may have freed enough.
                nonces = self._client._nonces(self._wallet, self._key.address)
                group = [ask for ask in group if is_far_behind(nonces, ask["nonce"])]

            for old in group:
                cancel = self._cancel_of(old)
                ended = reason or self._why_not_again(old)
                if not ended:
                    cancel["expires"] -= 1  # This announces a successor.
                self._offers.note(old, cancel=self._sign(cancel), ended=ended)
            self.finish_all(wait=True)

    def _cancel_of(self, old: Intent) -> Intent:
        return self._client._draft(self._key, {"kind": "cancel", "from": self._wallet, "nonce": old["nonce"]}, None)

    def _why_not_again(self, ask: Intent) -> str | None:
        own = self._offers.own(ask["nonce"])
        if own is None or own["sig"] != ask["sig"]:
            return "another outbox has signed it"
        shown = self._owner.show([self._id(ask)])
        return None if shown and not shown[0].status.stalled else "it could not be bought"

    def finish_all(self, *, wait: bool) -> None:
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

        if code in _FORGOTTEN:
            self._finish_forgotten(old, cancel, code)
        elif code == "equivocation":  # Another cancel is pending, and frees the nonce just as well.
            if not self._names_move(answer.get("detail", "")):
                self._offers.note(old, ended=CANCELLED_BY_USER)
                self._offers.drop_cancel(old)
            self._owner._settles_itself(self._id(old))
        elif code:
            self._offers.drop_cancel(old)
            raise refusal
        elif not self._owner._settles(answer["id"]):  # The ask was sold, or its user's cancel came first.
            self._offers.drop_cancel(old)
        else:
            self._offer_again_or_later(old, cancel)

    def _names_move(self, detail: str) -> bool:
        """Reports whether a refusal names the cancel of a move, which a node can hold long after it has expired."""
        named = INTENT_ID.search(detail)
        if named is None:
            return False

        try:
            return self._owner._announces(self._client._signed(named[0], self._client._ask(f"/api/intents/{named[0]}")))
        except NodeError as error:
            if error.status != 404:
                raise
            return False

    def _finish_forgotten(self, old: Intent, cancel: Intent, code: str) -> None:
        """Concludes an offer whose cancel may have settled in a height that the node has deleted or not yet reached."""
        state = state_of(self._client, old)
        if state in ("accepted", "settled"):
            self._offers.drop_cancel(old)
            return

        if not self._offers.has_successor(old):  # That is signed only after the cancel's receipt.
            if code == "expired" and state != "dropped":
                check_reached(self._client, cancel["expires"])
                if state == "pending":
                    self._offers.drop_cancel(old)
                    return
            self._offers.note(old, ended=_UNPROVEN)

        self._offer_again_or_later(old, cancel)  # It also reports an offer that has ended.

    def _offer_again_or_later(self, old: Intent, cancel: Intent) -> None:
        try:
            self._conclude(old, self._offer_again(old, cancel))
        except (NodeError, IntentError) as error:  # It must not keep the other cancels from freeing nonces.
            warnings.warn(f"renewing the ask {self._id(old)} is left to a later call: {error}", stacklevel=2)

    def _conclude(self, old: Intent, report: DisplacedWarning) -> None:
        """Reports a cancelled intent, and forgets its cancel even if warnings are errors."""
        try:
            self._offers.note(old, ended=report.reason or None)
            warnings.warn(report, stacklevel=2)
        finally:
            self._offers.drop_cancel(old)

    def _offer_again(self, old: Intent, cancel: Intent) -> DisplacedWarning:
        """Submits the successor of an intent whose cancel has settled, unless its offer has ended."""
        if state_of(self._client, successor_of(old)) not in ("", "dropped"):  # It was sent before a crash.
            return DisplacedWarning(self._id(old), old, successor=self._id(successor_of(old)))

        rivals = self.resting_asks(item=old["item"]) if old["kind"] == "ask" else []
        if any(rival["created"] > cancel["created"] for rival in rivals):
            self._offers.note(old, ended="the wallet has named a new price since")
        elif self._has_parted(old):
            self._offers.note(old, ended="the item has changed hands")

        # An earlier call has waited for a stored successor, and each payment until the move ends would do so again.
        lag = 0 if self._offers.has_successor(old) else self._floor_lag
        nonces = await_floor(self._client, old, lag)
        if lag and nonces.floor < old["nonce"]:
            self._floor_lag = 0

        ask = self._offers.successor(old, nonces, self._sign)
        if isinstance(ask, str):
            self._retract(old, cancel, nonces)
            return DisplacedWarning(self._id(old), old, reason=ask)

        (result,) = self._client._submit([ask])
        may_be_behind = result.get("code") == "nonce_out_of_window" and not self._is_floor_held_back(cancel)
        if result.get("code") in _BUSY or may_be_behind:
            raise IntentError(result["code"], "", result.get("detail", ""))
        if result.get("code"):
            return DisplacedWarning(self._id(old), old, reason=f"the node refuses it as {result['code']}")
        return DisplacedWarning(self._id(old), old, successor=result["id"])

    def _is_floor_held_back(self, cancel: Intent) -> bool:
        """Reports whether the node has settled a cancel, and still shows an unused nonce below it. Otherwise it may
        only be behind, and the successor is tried again until it expires."""
        if state_of(self._client, cancel) != "settled":
            return False
        return bool(0 < self._client._nonces(self._wallet, self._key.address).next < cancel["nonce"])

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
