"""A client of a node's HTTP API. It believes the network file: what a node says of a decision is checked by its receipt."""

import contextlib
import http.client
import json
import time
import urllib.error
import urllib.parse
import urllib.request
import warnings
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from typing import Any, Literal, overload

from . import intent
from ._arguments import checked_wish, expiry, named
from ._committees import Committees
from ._offers import Offers
from ._owner import Owner, Shown, WithheldError
from ._upkeep import Keeper
from ._unreadable import check_readable, skipping_unreadable
from .confirmation import Slice, verify_confirmation
from .errors import EncodingError, IntentError, NodeError, ProofError, ReferenceConflictError, RefundError, UncertainError
from .errors import UnreadableError
from .network import NetworkFile
from .outbox import Nonces, Outbox, Record, shared, window_full
from .receipt import Committee, Header, verify_receipt
from .request import REFUND_STEM, Request, make_request, refund_memo
from .sessions import Session, has_prompt_sessions, lag_pauses, may_lack_session, read_session
from .signature import Keypair
from .webhook import Headers, WebhookEvent, WebhookPayment, read_webhook

# The longest answer in bytes: a status has a receipt, and a receipt the changes of members before it.
_LONGEST = 16 << 20
# The seconds for which a node may hold a request that waits for a confirmation.
_NODE_WAIT = 5
# What a request raises if its answer is missing or is not a node's.
_NO_ANSWER = (OSError, http.client.HTTPException, EncodingError)
# What an upkeep raises if a node fails, lies or refuses.
_UPKEEP_ERRORS = (NodeError, IntentError, ProofError, KeyError, *_NO_ANSWER)
# The results that stand for a wish before that of its last attempt, the best first.
_RANKS = ("settled", "accepted", "pending", "pruned")
# The seconds before a request's `since` in which a payment counts, because a shop's clock may be ahead.
_CLOCK_MARGIN = 300
# The intents for which a client remembers the key until they are submitted: four full windows of nonces.
_MAX_UNSENT = 4096
# Proxies such as Cloudflare's refuse the default agent of urllib.
_AGENT = "paradox-python/0.1"
_FOREIGN = (
    "another process with this key has signed the same intent for another payment, so this one is not made; pay again, "
    "under another reference if it has one, and let the processes share an Outbox in a file"
)


class _Body(bytes):
    """The JSON of a submission, with the names of its intents' wishes."""

    wishes = ""


@dataclass(frozen=True)
class Status:
    """What became of an intent: pending, accepted, settled or dropped. `header` is that of the height that accepted it, proven by `receipt`.

    `confirmed` is set while the intent has a confirmation that counts, proven by `confirmation`. `voided` is set if one has become void, also
    when the intent is confirmed again or has ended. `void` is the node's claim about that, with `height`, `generation` and `cause`.

    `resumed` is set by `send` if an earlier call has signed the payment, so that this one has made none.
    `stalled` is set if waiting does not help a pending intent, as when its session has run out. It may still settle."""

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

    def voids(self, earlier: Slice | None) -> bool:
        """Reports whether an earlier confirmation is void. The intent may still settle. A node that is only behind voids nothing."""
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
class Balance:
    """A wallet's funds of one mint, in base units. `requested` is what it has asked to withdraw. With a window, `confirmed` is what
    it can spend after all confirmed intents."""

    mint: str
    balance: int
    spendable: int
    requested: int
    confirmed: int | None = None


@dataclass(frozen=True)
class Payment:
    """A settled payment: what the payer signed, and the proven header of the height that accepted it."""

    id: str
    intent: intent.Intent
    header: Header


@dataclass(frozen=True)
class ConfirmedPayment:
    """A payment whose `state` is confirmed, accepted or settled. `confirmed` proves the first, and `header` the others. Until it is
    settled it depends on the chain."""

    id: str
    intent: intent.Intent
    state: str
    header: Header | None
    confirmed: Slice | None


# What names an intent: its id, or a result of the client. The list is what `submit` returns for one intent.
Identified = str | list[str] | intent.Intent | Status | Payment | ConfirmedPayment | WebhookPayment


def _kept(problem: dict[str, Any]) -> tuple[int, tuple[str, ...]]:
    """Returns the first height that a node keeps and the archives that it names, as far as a problem has them."""
    first, archives = problem.get("first"), problem.get("archives")
    urls = [u for u in archives if isinstance(u, str) and u.startswith(("http://", "https://"))] if isinstance(archives, list) else []
    return first if isinstance(first, int) else 0, tuple(urls[:8])


class Client:
    """Speaks with one node of a network."""

    def __init__(
        self, node: str, file: NetworkFile, timeout: float = 10, *, outbox: Outbox | None = None, retry_wait: float = 30, least: Committee | None = None
    ):
        """Takes the node's address, such as http://127.0.0.1:8080, and the seconds that it may take for an answer. Without an `outbox` in a file,
        references last as long as the process. `retry_wait` bounds the seconds that one request waits for a rate limit. `least` refuses every
        proof of an earlier committee, old receipts included: take it from the vault, or from a proof that you trust."""
        self._least, self._committees = least, Committees(file, least, self._ask_network)
        self.node, self.file, self.network, self.timeout = node.rstrip("/"), file, file.network, timeout
        self.outbox, self.retry_wait = outbox or shared(f"{self.node} {file.hash}"), retry_wait
        self._owners: dict[str, Owner] = {}  # by signature, of the intents that `submit` has yet to make way for
        self._keepers: dict[str, Keeper] = {}  # by signature, of the intents whose submission upkeep follows
        self._inspected: dict[tuple[str, str], int] = {}

    def pay(
        self, key: Keypair, to: str, mint: str, amount: str, *, wallet: str | None = None, memo: str | None = None, lifetime: int | None = None, reference: str | None = None
    ) -> intent.Intent:
        """Signs a payment and sends nothing. Keep the result until its fate is known, and submit it again after an error: it is one payment, however often
        it is submitted. Each call signs another payment, unless it has a known `reference`. `amount` is in the mint's own unit, such as "1.5"; `wallet` is
        the payer where the key is a session's."""
        return self.sign(key, self._payment(wallet or key.address, to, mint, amount, memo), lifetime, reference=reference)

    def send(
        self, key: Keypair, to: str, mint: str, amount: str, *, wallet: str | None = None, memo: str | None = None, lifetime: int | None = None, reference: str | None = None
    ) -> Status:
        """Signs a payment as `pay` does, and submits it. It is paid once `wait` finds it settled. After UncertainError, repeat the call: all calls with
        one reference are one payment, and so is a call without one that repeats an uncertain or stalled one within its lifetime, unless `status` or
        `wait` has shown its end. A blank reference is none."""
        reference = named(reference)
        draft = self._draft(key, self._payment(wallet or key.address, to, mint, amount, memo), lifetime)
        record = (reference is None and self._repeated(draft)) or self._begin(key, draft, reference)
        id = intent.intent_id(self.network, record.attempts[0])
        try:
            result = self._deliver(record, key, draft)
            self._keep_room(record.attempts)
        except BaseException as error:
            if reference is None and (record.resumed or not isinstance(error, IntentError)):
                self.outbox.mark(id, "sent" if isinstance(error, IntentError) and error.code == "nonce_used" else "open")
                self.outbox.prolong(id, draft)
            if isinstance(error, (NodeError, ProofError, *_NO_ANSWER)):
                raise UncertainError(id, str(error)) from error
            raise
        if record.resumed:
            self.outbox.mark(id, "sent")
        earlier = record.resumed and any(intent.intent_id(self.network, a) == result.id for a in record.attempts)
        return replace(result, resumed=earlier)

    def _repeated(self, draft: intent.Intent) -> Record | None:
        """Returns the uncertain wish that a draft continues. A lapsed one is continued only if it has paid nothing and can be signed anew."""
        while (record := self.outbox.claim(draft)) and record.lapsed:
            id = intent.intent_id(self.network, record.attempts[0])
            try:
                results = self._submit(list(record.attempts))
            except BaseException as error:
                self.outbox.mark(id, "open")
                if isinstance(error, (NodeError, *_NO_ANSWER)):
                    raise UncertainError(id, str(error)) from error
                raise
            if "signer" not in draft and all(r.get("code") == "expired" for r in results):
                break
            self.outbox.mark(id, "sent")
        return record

    def _payment(self, payer: str, to: str, mint: str, amount: str, memo: str | None) -> intent.Intent:
        m = self.network.mint(mint)
        base = intent.base_units(amount, m.decimals)
        return {"kind": "pay", "from": payer, "to": to, "mint": m.mint, "amount": base, "fee": self.network.fee(base) or None, "memo": memo}

    def _deliver(self, record: Record, key: Keypair, draft: intent.Intent, *, renew: bool = False, signed_anew: bool = False) -> Status:
        """Submits all attempts of a record. An expired one that the node does not know is signed anew under the same nonce, so that at most one settles.
        With `renew`, so is one that the node has dropped."""
        results = self._submit(list(record.attempts))
        ends = [r.get("state") or r.get("code") for r in results]
        result = next((r for rank in _RANKS for r, end in zip(results[::-1], ends[::-1]) if end == rank), results[-1])
        id, code, last = result["id"], result.get("code"), record.attempts[-1]
        if renew and result.get("state") == "dropped" and draft["created"] >= last["expires"]:
            code = "expired"
        if result.get("state") == "pending" and record.resumed and "signer" in last and not signed_anew:
            status = self.status(id)
            if status.stalled and status.code == "session_expired" and len(results) < intent.MAX_LIST:  # an earlier session had no room for it
                signed = intent.sign(self.network, key, {**draft, "nonce": last["nonce"], "created": max(draft["created"], last["created"] + 1)})
                return self._deliver(self.outbox.renew(self.network, record, signed), key, draft, signed_anew=True)
        if not code:
            why = result.get("pending") or {}
            return Status(id, "pending", why.get("code", ""), why.get("detail", "")) if result["state"] == "pending" else self.status(id)

        if result.get("foreign"):
            raise IntentError(code, "", _FOREIGN)
        again = result["again"] or len(results) > 1
        doubt = UncertainError(id, f"the node refuses it as {code}: {result.get('detail', '')}", code)
        if code == "pruned" or (again and (code == "nonce_used" or (code == "expired" and "signer" in last)) and self._may_hide(id)):
            raise doubt
        if code == "expired" and record.resumed and draft["created"] >= last["expires"] and len(results) < intent.MAX_LIST:
            signed = intent.sign(self.network, key, {**draft, "nonce": last["nonce"]})
            return self._deliver(self.outbox.renew(self.network, record, signed), key, draft)
        if code == "expired" and again:
            raise doubt
        note = "; it was sent before and may still settle, so repeat only the same call" if again and code != "nonce_used" else ""
        raise IntentError(code, result.get("field", ""), result.get("detail", "") + note)

    def _may_hide(self, id: str) -> bool:
        """Reports whether a refused intent may have settled all the same: the node has it by now, or lacks heights."""
        try:
            self._ask(f"/api/intents/{id}")
        except NodeError as error:
            return error.status != 404 or error.first > 0
        return True

    def ask(self, key: Keypair, item: str, mint: str, amount: str, *, to: str | None = None, memo: str | None = None, lifetime: int = 86_400) -> intent.Intent:
        """Signs an offer of an item for a price, and sends nothing. `items` and `deposited_item` return the names of items; `to` is the only one who may buy."""
        m = self.network.mint(mint)
        wish = {"kind": "ask", "from": key.address, "item": item, "mint": m.mint, "amount": intent.base_units(amount, m.decimals), "to": to, "memo": memo}
        with contextlib.suppress(NodeError, ProofError, KeyError, *_NO_ANSWER):  # `submit` looks again
            Owner(self, key).warn_of_cheaper(wish, stacklevel=3)
        return self.sign(key, wish, lifetime)

    def change_price(self, key: Keypair, ask: Identified, amount: str) -> intent.Intent:
        """Cancels an ask, waits for that, and submits and returns the same offer at another price. It raises IntentError with `ask_taken` if the ask
        was sold first. A repeated call makes no further ask."""
        id = self._id(ask)
        answer = self._ask(f"/api/intents/{id}")
        status, old = self._status(id, answer), self._signed(id, answer)
        if old["kind"] != "ask" or old["from"] != key.address:
            raise IntentError("bad_encoding", "ask", f"{id} is not an ask of {key.address}")
        wish = {name: old.get(name) for name in ("kind", "from", "item", "quantity", "mint", "to", "memo")}
        wish["amount"] = intent.base_units(amount, self.network.mint(old["mint"]).decimals)
        signed = self.sign(key, wish, old["expires"] - old["created"], reference=f"new price of {id}")

        Owner(self, key).withdraw(Shown(status, old))
        self.submit(signed)
        return signed

    def buy(self, key: Keypair, ask: Identified, *, wallet: str | None = None, lifetime: int | None = None) -> intent.Intent:
        """Signs the purchase of what an ask offers, at its price, and sends nothing. The ask's id covers its terms, so the node cannot name another price; `wallet` is the
        buyer where the key is a session's."""
        ask = self._id(ask)
        offer = self._signed(ask, self._ask(f"/api/intents/{ask}"))
        if offer["kind"] != "ask":
            raise ProofError(f"the node {self.node} gives something else than the ask {ask}")
        wish = {"kind": "buy", "ask": ask, "mint": offer["mint"], "amount": offer["amount"], "fee": self.network.fee(offer["amount"]) or None}
        return self.sign(key, {**wish, "from": wallet or key.address}, lifetime)

    def cancel(self, key: Keypair, target: Identified, *, lifetime: int | None = None) -> intent.Intent:
        """Signs the cancel of an ask or another pending intent of the same key, and sends nothing."""
        id = self._id(target)
        i = target if isinstance(target, dict) and "sig" in target else self._signed(id, self._ask(f"/api/intents/{id}"))
        if (signer := i.get("signer", i["from"])) != key.address:
            raise IntentError("bad_signature", "sig", f"only {signer}, which has signed {id}, can cancel it")

        i, movable = Owner(self, key).find_latest(i) if i["kind"] == "ask" else (i, False)
        signed = self.sign(key, {"kind": "cancel", "from": i["from"], "nonce": i["nonce"]}, lifetime)
        if movable:
            self._keep_owner(signed, Owner(self, key, i))
        return signed

    def _id(self, given: Identified) -> str:
        if isinstance(given, dict) and "sig" in given:
            return intent.intent_id(self.network, given)
        id = given[0] if isinstance(given, list) and len(given) == 1 else getattr(given, "id", given)
        if not isinstance(id, str):
            raise IntentError("bad_encoding", "id", f"must be one id, signed intent, status or payment, not this {type(given).__name__}")
        return id

    def items(self, wallet: str, *, confirmed: bool = False) -> list[str]:
        """Returns the names of a wallet's items, as the node tells them: the settled ones, or those after all confirmed sales."""
        names: list[str] = []
        after: str | None = ""
        while after is not None:
            page = self._ask(f"/api/wallets/{wallet}?limit=200&after={urllib.parse.quote(after, safe='')}")
            names += page.get("confirmed_items", page["items"]) if confirmed else page["items"]
            following = page.get("next")
            after = following if following and following > after else None
        return names

    def balances(self, wallet: str) -> dict[str, Balance]:
        """Returns a wallet's funds by the symbols of their mints, as the node tells them."""
        entries = self._ask(f"/api/wallets/{wallet}?limit=1")["entries"]
        return {
            self.network.mint(e["mint"]).symbol: Balance(
                e["mint"], int(e["balance"]), int(e["spendable"]), int(e["requested"]), int(e["confirmed"]) if "confirmed" in e else None
            )
            for e in entries
        }

    def sessions(self, wallet: str) -> list[Session]:
        """Returns a wallet's sessions, as the node tells them."""
        return [read_session(s) for s in self._ask(f"/api/wallets/{wallet}?limit=1")["sessions"]]

    def pending_sessions(self, wallet: str) -> list[intent.Intent]:
        """Returns the sessions that a wallet has signed and that cannot sign yet."""
        listed = self._ask(f"/api/wallets/{wallet}?limit=1").get("pending_sessions", [])
        found = []
        for session in listed:
            with skipping_unreadable():
                if not session.get("signs") and (signed := self._proven(session["id"])[1]):
                    found.append(signed)
        return found

    def payments(self, to: str, *, memo: str | None = None, mint: str | None = None, since: int | None = None, least: int = 1) -> Iterator[Payment]:
        """Yields the settled payments to a wallet, the newest first, each checked by its signature and its receipt. `since` is in unix seconds, and
        `least` in base units. If the node lacks heights that may have one, a NodeError with `first` follows the last payment. One of a later
        format is left out, and UnreadableError then follows."""
        for payment in self._payments(to, memo, mint, since, least, unsettled=False):
            assert payment.header  # a settled one has it
            yield Payment(payment.id, payment.intent, payment.header)

    def _payments(self, to: str, memo: str | None, mint: str | None, since: int | None, least: int, *, unsettled: bool) -> Iterator[ConfirmedPayment]:
        wanted = {"kind": "pay", "to": to} | ({"memo": memo} if memo else {}) | ({"mint": self.network.mint(mint).mint} if mint else {})
        seen: set[str] = set()
        unreadable = None
        for listed in self._history(to, {"direction": "in", "memo": memo, "since": since}, unsettled, "further payments; ask an archive, or pass since"):
            if listed["id"] in seen or int(listed.get("amount", least)) < least:
                continue
            seen.add(listed["id"])
            try:
                status, signed = self._proven(listed["id"])
            except UnreadableError as error:
                unreadable = error
                continue
            if status.header and status.header.time < (since or 0) and self._committees.has_ended(status.header.epoch):
                continue  # a past committee can sign for any time within its epoch
            if status.state != "settled" and not (unsettled and listed.get("state") != "settled"):
                raise ProofError(f"the node {self.node} lists {status.id} as a settled payment, and does not prove it")
            if (status.header or status.confirmed) and wanted.items() <= signed.items() and signed["amount"] >= least:
                yield ConfirmedPayment(status.id, signed, status.state if status.header else "confirmed", status.header, status.confirmed)
        if unreadable:
            raise unreadable

    def _history(self, wallet: str, only: dict[str, Any], unsettled: bool, doubt: str) -> Iterator[dict[str, Any]]:
        """Yields the payments in a wallet's history as the node lists them, and then raises if it lacks heights that may have one."""
        query = {k: v for k, v in {"kind": "pay", "limit": 200, **only}.items() if v}
        cursors, lacking = set(), None
        while query.get("after") not in cursors:
            cursors.add(query.get("after"))
            page = self._ask(f"/api/wallets/{wallet}/history?{urllib.parse.urlencode(query)}")
            lacking = page if page.get("first") else lacking
            yield from (h for h in (page.get("unsettled", []) if unsettled else []) + page["history"] if "id" in h)
            if not page.get("next"):
                break
            query["after"] = page["next"]
        else:
            raise EncodingError(f"{self.node}: the pages of the history do not end")
        if lacking:
            raise NodeError(200, "pruned", f"it lacks heights that may have {doubt}", 0, *_kept(lacking))

    def _proven(self, id: str) -> tuple[Status, intent.Intent]:
        """Returns the status of an intent and what was signed."""
        answer = self._ask(f"/api/intents/{id}")
        status = self._status(id, answer)
        if status.state == "dropped":
            return status, {}
        return status, self._signed(id, answer)

    def _signed(self, id: str, answer: dict[str, Any]) -> intent.Intent:
        """Returns the verified intent of a status."""
        check_readable(id, answer)
        signed = intent.from_json(self.network, json.dumps(answer.get("intent"), ensure_ascii=False))
        if intent.verify(self.network, signed) != id:
            raise ProofError(f"the node {self.node} shows another intent than {id}")
        return signed

    def request(
        self, to: str, mint: str, amount: str, reference: str, *, since: int | None = None, page: str | None = None,
        label: str | None = None, message: str | None = None, expires: int | None = None, return_url: str | None = None,
    ) -> Request:
        """Makes a request for a payment. Give its `link` to the payer; `page` is by default the node's wallet page. The checkout shows `label`
        and `message` as text, takes no payment from `expires` on, and leads back to `return_url`. `since` may be five minutes ahead."""
        page = page or f"{self.node}/wallet"
        return make_request(self.network, page, to, mint, amount, reference, since, label=label, message=message, expires=expires, return_url=return_url)

    @overload
    def find_payment(self, request: Request, *, state: Literal["settled"] = "settled") -> Payment | None: ...
    @overload
    def find_payment(self, request: Request, *, state: Literal["confirmed"]) -> ConfirmedPayment | None: ...
    def find_payment(self, request: Request, *, state: str = "settled") -> Payment | ConfirmedPayment | None:
        """Returns the settled payment that has a request's payee, mint and reference, and at least its amount. With the state "confirmed", one
        that is confirmed or accepted counts too."""
        if state not in ("confirmed", "settled"):
            raise ValueError(f"state must be confirmed or settled, not {state!r}")
        if not request.reference:
            raise EncodingError("payment request: without a reference, its payment cannot be told from any other")
        since, least = request.since and max(1, request.since - _CLOCK_MARGIN), request.amount or 1
        if state == "confirmed":
            return next(self._payments(request.to, request.reference, request.mint, since, least, unsettled=True), None)
        return next(self.payments(request.to, memo=request.reference, mint=request.mint, since=since, least=least), None)

    @overload
    def wait_for_payment(self, request: Request, timeout: float = 1800, *, state: Literal["settled"] = "settled") -> Payment: ...
    @overload
    def wait_for_payment(self, request: Request, timeout: float = 1800, *, state: Literal["confirmed"]) -> ConfirmedPayment: ...
    def wait_for_payment(self, request: Request, timeout: float = 1800, *, state: Any = "settled") -> Payment | ConfirmedPayment:
        """Waits until `find_payment` finds one. It outlasts a node that fails or lacks old heights; TimeoutError names the last such cause."""
        end = time.monotonic() + timeout
        while True:
            cause = ""
            try:
                payment: Payment | ConfirmedPayment | None = self.find_payment(request, state=state)
                if payment:
                    return payment
            except (NodeError, *_NO_ANSWER) as error:
                if not request.reference:
                    raise
                cause = f": {error}"
            if time.monotonic() > end:
                raise TimeoutError(f"no payment of {request.reference!r} is found after {timeout} s{cause}")
            time.sleep(0.5)

    def read_webhook(self, secret: str, headers: Headers, body: bytes | str) -> WebhookEvent:
        """Checks the signature and the time of a call of a node's webhook, and returns its payments. `body` is as it came, not parsed."""
        return read_webhook(self.network, secret, headers, body)

    def refund(
        self, key: Keypair, payment: Identified, amount: str | None = None, *, reference: str | None = None
    ) -> Status:
        """Pays a settled payment back to its payer, once for each `reference` and once without: an earlier refund from any machine is returned
        instead. `amount` is in the mint's own unit, and by default all that was received. The refunds of a payment add up to at most that.
        `key` is the payee's or one of its session keys. The fee comes on top. A refund that has expired unpaid is signed anew."""
        with self.outbox.refunding():
            return self._refund(key, self._id(payment), amount, named(reference))

    def _refund(self, key: Keypair, payment: str, amount: str | None, reference: str | None) -> Status:
        status, paid = self._proven(payment)
        if status.state != "settled" or status.header is None or paid["kind"] != "pay":
            raise RefundError(f"{status.id} cannot be refunded: it is {status.state}, and must be a settled payment")
        m = self.network.mint(paid["mint"])
        whole = intent.units(paid["amount"], m.decimals)
        amount = whole if amount is None else amount
        base = intent.base_units(amount, m.decimals)
        if base > paid["amount"]:
            raise RefundError(f"{status.id} cannot be refunded: {amount} {m.symbol} is more than the {whole} {m.symbol} that it paid")

        # The nonces are asked for first: a refund elsewhere is then either seen, or competes for the same nonce.
        nonces = self._nonces(paid["to"], key.address)
        memo = refund_memo(status.id, reference)
        unseen, left = self._unseen_refund(memo), paid["amount"]  # before the history, which then has all others
        for earlier, signed in self._refunds(status.id, status.header, paid):
            if signed["memo"] != memo:
                left = max(0, left - signed["amount"])
            elif signed["amount"] != base:
                raise self._conflict(memo, [signed])
            else:
                return earlier

        if base > left:
            rest = f"{intent.units(left, m.decimals)} {m.symbol}"
            raise RefundError(f"{status.id} cannot be refunded: {amount} {m.symbol} is more than the {rest} that its other refunds leave")
        if unseen:
            other = f"its refund of {intent.units(unseen, m.decimals)} {m.symbol}"
            raise RefundError(f"{status.id} cannot be refunded yet: {other} may still arrive; repeat that call first, or let it expire")

        draft = self._draft(key, self._payment(paid["to"], paid["from"], m.mint, amount, memo), None)
        if not self.outbox.attempts(memo) and not Offers(self.outbox, self.network, paid["to"], key.address).has_room(nonces):
            self._make_room(key, paid["to"], "pay", nonces)
            if self._nonces(paid["to"], key.address).floor > nonces.floor:
                return self._refund(key, payment, amount, reference)
        record = self._begin(key, draft, memo, nonces)
        first = intent.intent_id(self.network, record.attempts[0])
        try:
            return self._deliver(record, key, draft, renew=True)
        except (NodeError, ProofError, *_NO_ANSWER) as error:
            raise UncertainError(first, str(error)) from error
        except IntentError as error:
            if error.code != "nonce_used" or not record.resumed:
                raise
        self.outbox.forget_attempts(first)  # another intent has their nonce, so none can settle
        return self._refund(key, payment, amount, reference)

    def _refunds(self, id: str, header: Header, paid: intent.Intent) -> Iterator[tuple[Status, intent.Intent]]:
        """Yields the refunds of a payment that are settled or may settle."""
        stem, seen = refund_memo(id, None)[:REFUND_STEM], set()
        window = self.file.fields["params"]["max_wait_ms"] // 1000  # a height's time can be so far ahead
        only = {"direction": "out", "with": paid["from"], "since": max(1, header.time - window - _CLOCK_MARGIN)}
        for listed in self._history(paid["to"], only, True, f"a refund of {id}; ask an archive"):
            if listed["id"] in seen or not listed.get("memo", "").startswith(stem):
                continue
            seen.add(listed["id"])
            status, signed = self._proven(listed["id"])
            if {"kind": "pay", "from": paid["to"], "to": paid["from"]}.items() <= signed.items() and signed.get("memo", "").startswith(stem):
                yield status, signed

    def _unseen_refund(self, memo: str) -> int:
        """Returns the amount of another refund in the outbox that may still arrive, which no history shows, or 0. The node then offers its nonce."""
        for other in self.outbox.unexpired(memo[:REFUND_STEM]):
            if other["kind"] == "pay" and other.get("memo") != memo and other["network"] == self.network.hash:
                if self._nonces(other["from"], other.get("signer") or other["from"]).is_free(other["nonce"]):
                    return int(other["amount"])
        return 0

    def sign(self, key: Keypair, wish: intent.Intent, lifetime: int | None = None, *, reference: str | None = None) -> intent.Intent:
        """Fills in network, times and a nonce of its own, and signs. `wish` has the other fields of docs/spec/intent.md; those that are None are left out.
        A cancel has the nonce that it withdraws. A known `reference` returns what was signed for it. `lifetime` is in seconds, by default
        that of the network file; a wish can have `expires` instead. A session that repeats an unsettled one returns that one."""
        draft, owner = self._draft(key, wish, lifetime), Owner(self, key)
        if draft["kind"] == "session" and named(reference) is None:
            with contextlib.suppress(NodeError, KeyError, *_NO_ANSWER):  # leaders leave a copy out
                if first := owner.repeated(draft):
                    return first
        if draft["kind"] == "ask" and "quantity" not in draft:
            with contextlib.suppress(NodeError, KeyError, *_NO_ANSWER):  # the item may not be issued yet
                draft = owner.after_last_sale(draft)
        if draft["kind"] == "cancel" and "signer" not in draft:
            intent.check(self.network, draft)
            successor = Offers(self.outbox, self.network, key.address, key.address).end(draft["nonce"])
            draft["nonce"] = (successor or draft)["nonce"]

        signed = self._begin(key, draft, named(reference)).attempts[-1]
        if signed["kind"] in ("ask", "buy", "session", "revoke") and "signer" not in signed:
            self._keep_owner(signed, owner)
        return signed

    def _keep_owner(self, signed: intent.Intent, owner: Owner) -> None:
        self._owners[signed["sig"]] = owner
        if len(self._owners) > _MAX_UNSENT:
            self._owners.pop(next(iter(self._owners)), None)

    def _make_way(self, signed: intent.Intent) -> dict[str, Any] | None:
        """Does for an intent of `sign` what `Owner.make_way` does, and warns of cheaper asks. It returns a result if
        the intent is not to be sent."""
        if (owner := self._owners.get(signed.get("sig", ""))) is None:
            return None
        try:
            owner.warn_of_cheaper(signed, stacklevel=5)
            cancel = owner.make_way(signed)
        except WithheldError as error:
            id = self._id(signed)
            if not self.outbox.has_sent(id):
                self.outbox.refused(id)
            return {"id": id, "code": "session_exists", "field": "to", "detail": str(error)}
        except (NodeError, IntentError, *_NO_ANSWER) as error:
            if isinstance(error, NodeError) and error.status == 404:  # a proxy may pass only some routes
                return None
            if signed["kind"] not in ("ask", "revoke"):  # nothing may keep a wallet from stopping a key
                raise
            warnings.warn(f"the wallet's pending intents could not be checked: {error}", stacklevel=4)
            return None
        self._owners.pop(signed["sig"], None)
        return {"id": cancel} if cancel else None

    def _draft(self, key: Keypair, wish: intent.Intent, lifetime: int | None) -> intent.Intent:
        now = int(time.time())
        i = checked_wish(wish, self.network.hash, key.address)
        longest = self.network.max_age.get(i["kind"], self.network.max_age["default"])
        end = expiry(i, lifetime, self.file.lifetime, longest, now)
        i |= {"network": self.network.hash, "created": now, "expires": end}
        if i["from"] != key.address:
            i["signer"] = key.address
        if i["kind"] != "cancel":
            i.pop("nonce", None)
        return i

    def _nonces(self, wallet: str, signer: str) -> Nonces:
        n = self._ask(f"/api/user/nonce?wallet={wallet}&signer={signer}")
        return Nonces(int(n.get("floor", int(n["next"]) - 1)), int(n["next"]), n.get("taken", ""))

    def _begin(self, key: Keypair, draft: intent.Intent, reference: str | None, nonces: Nonces | None = None) -> Record:
        try:
            if reference is not None and (record := self.outbox.find(draft, reference)):
                return record
            if nonces:
                return self._sign_first(key, draft, reference, nonces)
            return self._sign_with_room(key, draft, reference)
        except ReferenceConflictError as error:
            attempts = [a for a in self.outbox.attempts(error.reference) if a["network"] == self.network.hash]
            conflict = self._conflict(error.reference, attempts) if attempts else error
            if not self.outbox.pass_on(error.reference, draft, conflict.id, conflict.state):
                raise conflict from None
        return self._begin(key, draft, reference, nonces)

    def _sign_first(self, key: Keypair, draft: intent.Intent, reference: str | None, nonces: Nonces) -> Record:
        record = self.outbox.begin(self.network, draft, reference, nonces, lambda i: intent.sign(self.network, key, i))
        if draft["kind"] not in ("cancel", "revoke"):
            self._keepers[record.attempts[-1]["sig"]] = Keeper(self, key, draft["from"], nonces.floor)
            if len(self._keepers) > _MAX_UNSENT:
                self._keepers.pop(next(iter(self._keepers)), None)
        return record

    def _sign_with_room(self, key: Keypair, draft: intent.Intent, reference: str | None) -> Record:
        nonces = self._nonces(draft["from"], key.address)
        try:
            return self._sign_first(key, draft, reference, nonces)
        except NodeError:  # The outbox raises it only for a full window.
            self._make_room(key, draft["from"], draft["kind"], nonces)
        return self._sign_first(key, draft, reference, self._nonces(draft["from"], key.address))

    def _make_room(self, key: Keypair, wallet: str, kind: str, nonces: Nonces) -> None:
        try:
            Keeper(self, key, wallet, nonces.floor).make_room(kind)
        except _UPKEEP_ERRORS as error:
            if isinstance(error, NodeError) and error.code == "nonce_out_of_window":
                raise
            raise window_full(str(error)) from error

    def _keep_room(self, submitted: Iterable[intent.Intent]) -> None:
        """Performs the upkeep that follows a submission, once for each key. A failure only warns."""
        due = {(s["from"], s.get("signer")): (keeper, s["nonce"]) for s in submitted if (keeper := self._keepers.pop(s["sig"], None))}
        for keeper, nonce in due.values():
            try:
                keeper.keep_room(nonce, self._inspected)
            except _UPKEEP_ERRORS as error:
                warnings.warn(f"freeing the key's nonces is left to a later call: {error}", stacklevel=3)

    def _conflict(self, reference: str, attempts: list[intent.Intent]) -> ReferenceConflictError:
        """Returns the error that names the attempt which has come furthest."""
        found = []
        for signed in attempts:
            id, state = intent.intent_id(self.network, signed), "unknown"
            with contextlib.suppress(NodeError, ProofError, KeyError, *_NO_ANSWER):
                state = self.status(id).state
            found.append((id, signed, state))
        order = {"dropped": -1, "pending": 1, "accepted": 2, "settled": 3}
        id, earlier, state = max(reversed(found), key=lambda f: order.get(f[2], 0))

        what = f"of the kind {earlier['kind']}"
        if earlier["kind"] == "pay":
            m = self.network.mint(earlier["mint"])
            what = f"a payment of {intent.units(earlier['amount'], m.decimals)} {m.symbol} to {earlier['to']}"
        return ReferenceConflictError(reference, id, earlier, state, what)

    def submit(self, signed: Iterable[intent.Intent] | intent.Intent) -> list[str]:
        """Submits signed intents, 256 with each request, and returns their ids. The first refused one is an IntentError; the others may have been taken.
        A refusal says nothing of an earlier sending: with `expired` or `pruned` the intent may be settled, or may still settle.

        For what this client has signed with a wallet's own key, it first cancels the old asks for the item of a buy and the pending sessions of a
        revoked key, and revokes a spent key if a session needs its place. A revoke that has nothing left to end gets the id of the cancel.
        The cancel of an ask that another device is moving gets the id of its successor's cancel."""
        given = [signed] if isinstance(signed, dict) else list(signed)
        try:
            early = [self._make_way(s) for s in given]
            answers = iter(self._submit([s for s, result in zip(given, early) if result is None]))
            results = [result or next(answers) for result in early]
        except (NodeError, *_NO_ANSWER) as error:
            error.add_note("The intents may have arrived all the same: submit the same ones again, and sign no others.")
            raise
        for result in results:
            if result.get("code") == "expired" and result["again"]:
                raise UncertainError(result["id"], "it was sent before, and the node refuses it as expired by its clock", "expired")
            if result.get("code"):
                raise IntentError(result["code"], result.get("field", ""), result.get("detail", ""))
        self._keep_room(given)
        return [result["id"] for result in results]

    def _submit(self, signed: list[intent.Intent]) -> list[dict[str, Any]]:
        """Returns the node's result for each intent, with its id, and with `again` for whether it may have left before."""
        ids = [intent.verify(self.network, s) for s in signed]
        before, wishes = self.outbox.sending(ids), self.outbox.wishes(ids)
        answers = self._post(signed, wishes)
        for pause in lag_pauses(self.file):  # another node may have confirmed a session a moment ago
            if not (lacking := [k for k, r in enumerate(answers) if may_lack_session(r)]):
                break
            time.sleep(pause)
            for k, answer in zip(lacking, self._post([signed[k] for k in lacking], [wishes[k] for k in lacking])):
                answers[k] = answer

        results = [{**r, "id": id, "again": id in before} for r, id in zip(answers, ids)]
        for r, wish in zip(results, wishes):
            r["foreign"] = wish is None or (r.get("foreign") is True and not r["again"])
            if r["foreign"]:
                self.outbox.mark(r["id"], "foreign")
                r.update(state=None, code="equivocation", detail=_FOREIGN)
            if r.get("code") not in (None, "", "nonce_used", "equivocation") and not r["again"]:
                self.outbox.refused(r["id"])
        return results

    def _post(self, signed: list[intent.Intent], wishes: list[str | None]) -> list[dict[str, Any]]:
        """Sends intents in full lists, and returns the node's result for each."""
        results: list[dict[str, Any]] = []
        for k in range(0, len(signed), intent.MAX_LIST):
            part = signed[k : k + intent.MAX_LIST]
            body = _Body(f'{{"intents":[{",".join(intent.to_json(self.network, s) for s in part)}]}}'.encode())
            body.wishes = ".".join(wish or "" for wish in wishes[k : k + intent.MAX_LIST])
            answer = self._ask("/api/intents", body).get("results")
            if not isinstance(answer, list) or len(answer) != len(part) or not all(r.get("state") or r.get("code") for r in answer):
                raise EncodingError(f"{self.node}/api/intents: the answer does not have one result for each intent")
            results += answer
        return results

    def committee(self) -> Committee:
        """Returns the newest committee that the client has verified, in a proof or in the node's answers."""
        return self._committees.newest()

    def _ask_network(self) -> dict[str, Any]:
        try:
            return dict(self._ask_once("/api/network", None))
        except (NodeError, *_NO_ANSWER):
            return {}

    def status(self, id: Identified) -> Status:
        """Returns what became of an intent. An acceptance is checked by its receipt."""
        id = self._id(id)
        status = self._status(id, self._ask(f"/api/intents/{id}"))
        self.outbox.conclude(id, status.state)
        return status

    def _status(self, id: str, answer: dict[str, Any]) -> Status:
        check_readable(id, answer)
        status, proof = self._state(id, answer), answer.get("confirmed")
        if isinstance(void := answer.get("voided"), dict):
            status = replace(status, voided=True, void=void)
        if not proof:
            return status
        confirmed = verify_confirmation(self.file, proof, least=self._least)
        if proof["id"] != id:
            raise ProofError(f"the node {self.node} proves another intent than {id}")
        now = time.time()
        counts = not confirmed.is_ahead(now) and self._committees.admit_confirmation(proof, confirmed.height) and now < confirmed.until
        return replace(status, confirmed=confirmed, confirmation=proof) if counts else status

    def _state(self, id: str, answer: dict[str, Any]) -> Status:
        state, why = answer["state"], answer.get("pending") or answer.get("dropped") or {}
        if state not in ("accepted", "settled"):
            return Status(id, state, why.get("code", ""), why.get("detail", ""), stalled=why.get("stalled") is True)
        proof = answer["accepted"].get("proof") or self._ask(f"/api/rounds/{answer['accepted']['height']}/proof/{id}")
        header = verify_receipt(self.file, proof, least=self._least)
        if proof["id"] != id:
            raise ProofError(f"the node {self.node} proves another intent than {id}")
        self._committees.admit_receipt(proof, header, lambda: self._signed(id, answer)["created"] if answer.get("intent") else 0)
        return Status(id, state, header=header, receipt=proof)

    def wait(self, id: Identified, state: str = "settled", timeout: float | None = None) -> Status:
        """Waits until an intent is in the state, settled or dropped. "confirmed" ends with `confirmed` set, or with a later state; without a window it
        means accepted. The timeout is two minutes by default, plus the network's window. It outlasts a node or a proxy that fails.
        TimeoutError names the state that it was in last, and is no failure: the intent may still settle. A stalled intent raises IntentError."""
        def reached(status: Status) -> bool:
            return status.state == state or (state == "confirmed" and bool(status.confirmed or status.header))

        return self._wait(self._id(id), state, timeout, reached)

    def wait_for_session(self, id: Identified, timeout: float | None = None) -> Status:
        """Waits as `wait` does, until the key of a session intent can sign under it or the intent is dropped. With `prompt_sessions` that is
        once it is confirmed, unless it replaces a session of the same key and mint. Otherwise it is once it is settled."""
        if not has_prompt_sessions(self.file):
            return self.wait(id, "settled", timeout)
        return self._wait(self._id(id), "confirmed", timeout, self._signs_unsettled)

    def _signs_unsettled(self, status: Status) -> bool:
        """Reports whether a session intent is proven, and the node lists its session as one that signs before it settles."""
        if not (status.confirmed or status.header):
            return False
        with contextlib.suppress(NodeError, KeyError, *_NO_ANSWER):  # the wait outlasts a node that fails
            opened = self._signed(status.id, self._ask(f"/api/intents/{status.id}"))
            return any(s.confirmed and s.is_of(opened) for s in self.sessions(opened["from"]))
        return False

    def _wait(self, id: str, state: str, timeout: float | None, reached: Callable[[Status], bool]) -> Status:
        params = self.file.fields["params"]
        window = params["max_wait_ms"] / 1000 if params.get("slice_ms") else 0
        timeout = 120 + window if timeout is None else timeout
        end, confirmed, voided = time.monotonic() + timeout, None, False
        known = False
        while True:
            held = state == "confirmed" and window and min(self.timeout, end - time.monotonic()) > _NODE_WAIT
            try:
                status = self._status(id, self._ask(f"/api/intents/{id}?wait=confirmed")) if held else self.status(id)
            except UnreadableError:
                raise
            except (NodeError, KeyError, *_NO_ANSWER) as error:
                if isinstance(error, NodeError) and (error.first or (error.status in (400, 404) and not known and not self.outbox.has_sent(id))):
                    raise
                if time.monotonic() > end:
                    text = f"the state of {id} is not known after {timeout} s: {error}; it may still settle, ask for its status later"
                    raise TimeoutError(text) from error
                time.sleep(0.5)
                continue

            known = True
            voided, confirmed = voided or status.voided or status.voids(confirmed), status.confirmed or confirmed
            if status.state in ("settled", "dropped") or reached(status):
                self.outbox.conclude(id, status.state)
                self._note_wait(status)
                return replace(status, voided=voided)
            if status.stalled:
                self._note_wait(status)
                raise IntentError(status.code, "", f"{status.detail}; {id} stays pending until it is cancelled or expires")
            if time.monotonic() > end:
                raise TimeoutError(f"{id} is {status.state} after {timeout} s: {status.code} {status.detail}; it goes on by itself, ask for its status later")
            time.sleep(0.5)

    def _note_wait(self, status: Status) -> None:
        """Makes the next equal `send` continue a payment whose wait has failed although it may be paid."""
        attempts = self.outbox.delegated(status.id)
        earlier = attempts[:-1] if attempts[-1:] == [status.id] else []  # Any other attempt has had its retry.
        replaced = status.state == "dropped" and any(map(self._may_have_paid, earlier))
        if attempts and (status.stalled or replaced):
            self.outbox.mark(status.id, "open")
        elif attempts and (status.confirmed or status.header):
            self.outbox.conclude(status.id, "settled")

    def _may_have_paid(self, id: str) -> bool:
        try:
            return self._ask(f"/api/intents/{id}")["state"] != "dropped"
        except (NodeError, *_NO_ANSWER) as error:
            return getattr(error, "status", 0) != 404

    def _ask(self, path: str, body: bytes | None = None) -> Any:
        """Sends a request, and repeats it for as long as the client waits for a rate limit."""
        left = self.retry_wait
        while True:
            try:
                return self._ask_once(path, body)
            except NodeError as error:
                if error.status != 429 or not 0 < error.retry_after <= left:
                    raise
                left -= error.retry_after
                time.sleep(error.retry_after)

    def _ask_once(self, path: str, body: bytes | None) -> Any:
        headers = {"User-Agent": _AGENT}
        if body:
            wishes = body.wishes if isinstance(body, _Body) else ""
            headers["Content-Type"] = "application/json" + (f"; wishes={wishes}" if wishes.strip(".") else "")
        request = urllib.request.Request(self.node + path, data=body, headers=headers)
        try:
            with urllib.request.urlopen(request, timeout=self.timeout) as response:
                return self._read(response.read(_LONGEST + 1), path)
        except urllib.error.HTTPError as error:
            with error:
                data = error.read(_LONGEST + 1)
            answer = {} if error.code == 429 and not data.startswith(b"{") else self._read(data, path)  # a proxy's limit has a page
            if "results" in answer:
                return answer  # refused intents have a code each
            wait = error.headers.get("Retry-After", "0")
            text = " ".join(filter(None, (answer.get("detail"), answer.get("remedy"))))
            raise NodeError(error.code, answer.get("code", ""), text, int(wait) if wait.isdecimal() else 0, *_kept(answer)) from None

    def _read(self, data: bytes, path: str) -> Any:
        try:
            answer = json.loads(data)
        except ValueError:
            answer = None
        if len(data) > _LONGEST or not isinstance(answer, dict):
            raise EncodingError(f"{self.node}{path}: the answer is not the JSON of a node")
        return answer
