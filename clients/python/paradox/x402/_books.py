"""Reports each sale to the seller's books before its payment is submitted."""

import asyncio
import inspect
from collections.abc import Callable
from dataclasses import dataclass

from ..splitting import Share, shares_of
from ._link import Link, signing_key
from ._wire import Payment


@dataclass(frozen=True)
class Sale:
    """A payment that is about to be submitted, with its request. It counts once the payee's history has `id`.

    `payer` is the wallet, `signer` its own key or that of a session. `amount` is what the payee receives, and
    `shares` what each further payee does, in base units.
    """

    id: str
    payer: str
    signer: str
    mint: str
    amount: int
    method: str
    url: str
    shares: tuple[Share, ...] = ()


class Books:
    """Calls the seller's hook `on_sale`."""

    def __init__(self, link: Link, hook: Callable[[Sale], object] | None) -> None:
        self._link, self._hook = link, hook

    async def enter(self, payment: Payment, method: str, url: str) -> None:
        """Returns once the hook has taken a sale. It raises no PaymentError, since its failure is not the payer's."""
        if self._hook is None:
            return

        i = payment.intent
        sale = Sale(payment.id, i["from"], signing_key(i), i["mint"], i["amount"], method, url, shares_of(i))
        try:
            async with asyncio.timeout(self._link.proof_wait):
                if inspect.isawaitable(result := await self._link.run(self._hook, sale)):
                    await result
        except Exception as error:
            raise RuntimeError(f"on_sale has failed for {payment.id}, which is not submitted: {error!r}") from error
