"""Uses up the nonce of a payment, and finds the proof of what has taken it."""

import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass

from .. import intent
from .._call import may_be_forgotten
from .._proofs import seek_with_user
from ..client import Status
from ..signature import Keypair
from ._link import MARGIN, Link, is_proven, log
from ._wire import Payment, PaymentError, final_memo


@dataclass(frozen=True)
class Charge:
    """The proven payment of a call. Amounts are in base units, and `amount` includes any shares."""

    id: str
    amount: int
    fee: int


@dataclass(frozen=True)
class _End:
    """A proven end. `charge` is None if a cancel or another intent has the nonce."""

    charge: Charge | None


def _paid(payment: Payment) -> _End:
    return _End(Charge(payment.id, payment.price, payment.intent.get("fee") or 0))


def _is_under_way(status: Status) -> bool:
    return status.state in ("pending", "accepted") and not status.stalled


class Ending:
    """One wait for the end of a payment: its final payment, itself, or its cancel."""

    def __init__(
        self, link: Link, key: Keypair | None, payment: Payment, read_final: Callable[[], Awaitable[Payment | None]],
        *, is_inherited: bool,
    ) -> None:
        """Takes the key that may cancel the payment, if there is one. Another process can add a final payment.

        `is_inherited` is set if another process has signed the payment, so that this one may have reused its nonce.
        """
        self._link, self._key, self._payment, self._read_final = link, key, payment, read_final
        self._needs_search = is_inherited or payment.intent["expires"] + MARGIN < time.time()
        self._cancel: intent.Intent | None = None
        self._refusal: PaymentError | None = None  # of the latest step

    async def wait(self, seconds: float, *, expected: bool) -> Charge | None:
        """Returns the charge, or None if there can be none. With `expected`, a payment gets some seconds to show.

        Without a proof it raises `settlement_pending`, whose cause is the refusal of the cancel, if there was one.
        """
        end = await self._link.persist(seconds, lambda: self._step(expected))
        if isinstance(end, _End):
            return end.charge

        id = self._payment.id
        detail = f"neither {id} nor its cancel is confirmed; call resume() later, or repeat the call's reference"
        raise PaymentError("settlement_pending", detail, id) from self._refusal

    async def _step(self, expected: bool) -> _End | PaymentError | None:
        is_pending = False
        for own in filter(None, (await self._read_final(), self._payment)):
            status = await self._link.status(own.id, wait=expected)
            if is_proven(status):
                return _paid(own)
            is_pending |= _is_under_way(status)

        earlier, self._refusal = self._refusal, None
        try:
            if self._needs_search and not is_pending and (found := await self._search(earlier)):
                return found if isinstance(found, _End) else None
            return _End(None) if await self._link.submit(self._signed_cancel()) else None
        except PaymentError as error:  # A payment may have taken the nonce, which the next step shows.
            log.info("the cancel of %s is refused: %s", self._payment.id, error)
            self._needs_search = True
            self._refusal = None if is_pending else error
            return self._refusal if earlier else None  # A second refusal ends the wait, such as that of a revoked key.

    def _signed_cancel(self) -> intent.Intent:
        """With the payment's time, every run signs the same cancel, and so finds the proof of an earlier run's."""
        if self._cancel is not None:
            return self._cancel

        i, now, lifetime = self._payment.intent, int(time.time()), self._link.client.file.lifetime
        if self._key is None:
            raise PaymentError("bad_signature", "only the key that has signed a payment can cancel it")
        if self._may_be_forgotten():  # Then a cancel would be confirmed beside a settled payment.
            raise PaymentError("expired", "the network may have forgotten the nonces of the session key")

        created = i["created"] if i["created"] + lifetime > now + self._link.window + self._link.proof_wait else now
        draft = {name: value for name, value in i.items() if name in ("network", "from", "signer", "nonce")}
        draft |= {"kind": "cancel", "created": created, "expires": created + lifetime}
        self._cancel = intent.sign(self._link.network, self._key, draft)
        return self._cancel

    def _may_be_forgotten(self) -> bool:
        client = self._link.client
        return may_be_forgotten(client, self._payment.intent, {"expires": time.time() + client.file.lifetime})

    async def _search(self, refusal: PaymentError | None) -> _End | bool:
        """Looks for the intent that has the nonce. Without a proof, it reports whether one is about to come.

        It raises a PaymentError if a cancel would withdraw another intent of the key.
        """
        link, payment = self._link, self._payment
        proof, signed = await link.run(seek_with_user, link.client, payment.intent, refusal.detail if refusal else "")
        if signed is None:
            if await link.run(link.client.outbox._is_promised, payment.id, payment.intent):
                raise PaymentError("equivocation", "the outbox has given the nonce to another intent")
            return False

        user = Payment(intent.intent_id(link.network, signed), signed)
        status = proof.status if proof else await link.status(user.id, wait=signed["kind"] != "ask")
        if user.id == payment.id or signed.get("memo") == final_memo(payment):
            return _paid(user) if is_proven(status) else _is_under_way(status)
        if is_proven(status) and (proof or (status.state != "settled" and not self._may_be_forgotten())):
            return _End(None)
        if status.state == "settled" or signed["kind"] != "cancel":
            raise PaymentError("equivocation", f"{user.id} has the nonce, which does not prove the payment's end")
        return _is_under_way(status)
