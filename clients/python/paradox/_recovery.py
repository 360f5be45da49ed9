"""Brings an outbox that was lost, or restored from a backup, up to date with a subscription's newest payment."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple

from ._charges import Term, reference_of, term_of
from ._identity import Identity
from ._node import behind_error, is_behind, kept_heights, reading_answer
from ._nonces import MARGIN, WINDOW, Nonces
from ._receipts import keep
from ._sender import Sender
from ._status import Status
from .errors import EncodingError, NodeError, ProofError
from .intent import Intent
from .receipt import parse_header
from .splitting import payees_of

_MAX_PAGES = 1000  # of one search; a page has up to 200 intents of the wallet, and can be empty
_MAX_LOOKBACK = WINDOW  # stored payments that are read for a nonce; one that stays unused keeps so many in view
_LONGEST_TERM = 33 * 86_400  # no payment is for a longer time: a month of 31 days and its grace

type _Json = dict[str, Any]


class Span(NamedTuple):
    """The part of a history that a search needs: that from the unix second `since`, and above the `height`."""

    since: int
    height: int


class _Found(NamedTuple):
    """A verified intent of the key. `term` is set if it is a payment of the subscription, which may be pending."""

    status: Status
    signed: Intent
    term: Term | None


@dataclass(frozen=True)
class Recovery:
    """Compares what the outbox knows with the network. Its methods report whether the outbox has changed.

    The outbox has `count` payments, and would let the next one begin at `paid_until`. `approval` is set if it has none.
    """

    client: Sender
    identity: Identity
    wallet: str
    count: int
    last: Intent | None
    paid_until: int
    approval: Span | None

    def search(self, *, is_strict: bool) -> bool:
        """Looks for a newer payment than the outbox has, and stores it. It raises if the node is behind. With
        `is_strict`, it also raises if the node lacks heights that may have a newer payment."""
        newer = [(term, found) for term, found in self._newest_payments(is_strict) if term.until > self.paid_until]
        for _, found in sorted(newer, key=lambda pair: -pair[0].until):
            (record,) = self.client.outbox._records([found.status.id])
            if not (record and record.named):
                self._adopt(found)
                return True
        return self._is_overtaken()

    def review(self, nonces: Nonces, *, is_excluded: bool) -> bool:
        """Searches if the key has used a nonce that the outbox lacks.

        A nonce that the outbox has can still hide a payment: a later one reuses that of an expired payment, and all of
        them once the network has forgotten the key. So it also searches unless the session excludes another payment."""
        used = _latest_in(nonces)
        if not (lacking := self._lacking(used)):
            return bool(used) and not is_excluded and self.search(is_strict=False)

        if self._is_overtaken() or self.search(is_strict=True):
            return True
        self._account_for(lacking)
        return False

    def _lacking(self, used: set[int]) -> set[int]:
        """Returns the nonces that no stored payment has. A cancel has the nonce of its payment."""
        if not self.last or (max(used, default=0) < self.last["nonce"] and self._settled_height()):
            return used  # With a payment, the network has forgotten the key's nonces, and these are new.

        left = used - {self.last["nonce"]}
        for number in range(self.count - 1, max(0, self.count - _MAX_LOOKBACK), -1):
            if not left:
                break
            left -= {stored["nonce"] for stored in self.client.outbox.attempts(reference_of(self.identity.key, number))}
        return left

    def _settled_height(self) -> int:
        """Returns the height in the stored receipt of the last payment, or 0."""
        kept = self.last and self.client.outbox._kept_receipt(self.client._id(self.last))
        body = kept[1].get("header_body") if kept else None  # A withdrawn receipt has only its id.
        return parse_header(bytes.fromhex(body)).height if body else 0

    def _span(self) -> Span:
        """Returns where a payment that the outbox lacks can be. Nothing is signed before a paid time ends."""
        if not self.last:
            return self.approval or Span(0, 0)

        # A worker whose node was behind may have signed the last one, although an earlier payment covers its time.
        term, height = term_of(self.last), self._settled_height()
        return Span(term.until - MARGIN if height else term.start - _LONGEST_TERM, height)

    def _newest_payments(self, is_strict: bool) -> list[tuple[Term, _Found]]:
        """Returns the unsettled payments, and the newest settled one."""
        since, height = self._span()
        payments: list[tuple[Term, _Found]] = []
        lacking: _Json = {}
        for page, row in self._rows({"direction": "out", "with": self.identity.to, "since": since}):
            lacking = page if page.get("first") else lacking
            if row and (found := self._verify(row)) and found.term:
                payments.append((found.term, found))
                if row.get("state") == "settled" and found.status.header:
                    height = max(height, found.status.header.height)
                    break

        if is_strict and kept_heights(lacking)[0] > height + 1:
            raise _lacking_error(lacking)
        return payments

    def _account_for(self, nonces: set[int]) -> None:
        """Raises unless each of some used nonces is that of an intent which pays for no further time. So a node cannot
        admit a nonce and hide its payment."""
        left = {str(nonce) for nonce in nonces}
        lacking: _Json = {}
        for page, row in self._rows({"kind": None}):
            lacking = page if page.get("first") else lacking
            found = self._verify(row) if str(row.get("nonce")) in left else None
            if found and not (found.term and found.term.until > self.paid_until):
                left.discard(str(found.signed["nonce"]))
            if not left:
                return

        if not lacking:
            raise ProofError(f"the node's history does not explain the nonce {min(left)} of the subscription's key")
        if not self.last:  # Otherwise the search has shown that the deleted heights are older than that payment.
            raise _lacking_error(lacking)

    def _rows(self, only: _Json) -> Iterator[tuple[_Json, _Json]]:
        """Yields the key's rows in the wallet's history with their pages, the newest first. Each page begins with an
        empty row. It raises if the node is behind."""
        for number, (page, rows) in enumerate(self.client._history_pages(self.wallet, only, unsettled=True)):
            if is_behind(page):
                raise behind_error()
            if number == _MAX_PAGES:
                raise EncodingError(f"the customer's history has more than {_MAX_PAGES} pages")

            with reading_answer():
                own = [row for row in rows if row.get("signer") == self.identity.key and row.get("state") != "dropped"]
            yield from ((page, row) for row in ({}, *own))

    def _verify(self, row: _Json) -> _Found | None:
        """Returns the intent of a row, unless it has just been dropped. It raises if the row's claim is not proven."""
        is_settled = row.get("state") == "settled"
        status, signed = self.client._proven(str(row["id"]))
        if status.state == "dropped" and not is_settled:
            return None

        is_own = (signed.get("from"), signed.get("signer")) == (self.wallet, self.identity.key)
        if not is_own or (is_settled and not (status.header or status.confirmed)):
            raise ProofError(f"the node lists {status.id} as an intent of the subscription, and does not prove that")

        # The same approval allows a payment of which the payee has only a share.
        is_payment = signed["kind"] == "pay" and self.identity.to in payees_of(signed)
        return _Found(status, signed, Term.read(signed.get("memo", "")) if is_payment else None)

    @property
    def _next_reference(self) -> str:
        return reference_of(self.identity.key, self.count + 1)

    def _is_overtaken(self) -> bool:
        """Reports whether another worker has stored the next payment meanwhile."""
        return bool(self.client.outbox.attempts(self._next_reference))

    def _adopt(self, found: _Found) -> None:
        """Stores a payment under the next number. The outbox then knows the paid time, so it answers for the key."""
        outbox = self.client.outbox
        self.identity.check(found.signed)
        outbox._mark(found.signed)

        outbox._retrying(lambda: outbox._add_sent(found.status.id, found.signed, self._next_reference))
        keep(outbox, found.status)


def _latest_in(nonces: Nonces) -> set[int]:
    """Returns the last nonce of a key's unbroken run of used ones, and the used ones above it."""
    above = {nonces.next + k for k, bit in enumerate(nonces.taken[:WINDOW]) if bit == "1"}
    return {nonces.next - 1 if nonces.next else nonces.floor + WINDOW, *above} - {0}


def _lacking_error(page: _Json) -> NodeError:
    detail = "it lacks heights that may have a payment of the subscription. Ask an archive"
    return NodeError(200, "pruned", detail, 0, *kept_heights(page))
