"""Reports the sales whose proof becomes void."""

from collections.abc import Callable
from dataclasses import dataclass

from ..client import Status
from ._link import Link
from ._wire import Payment


@dataclass(frozen=True)
class VoidSale:
    """A sale whose proof has become void after its answer was released. The payment may still settle.

    `amount` is what the payee has received, without any shares.
    """

    id: str
    payer: str
    mint: str
    amount: int
    height: int


def _place(status: Status) -> tuple[int, int] | None:
    proof = status.header or status.confirmed
    return (proof.height, proof.generation) if proof else None


class VoidWatch:
    """Remembers sales until their height is settled. It asks about single sales only after a void."""

    def __init__(self, link: Link, report: Callable[[VoidSale], None]) -> None:
        self._link, self._report = link, report
        self._sales: dict[str, tuple[VoidSale, int]] = {}  # each with its generation

    def add(self, payment: Payment, proof: Status) -> None:
        """Watches a proven sale."""
        if place := _place(proof):
            i = payment.intent
            sale = VoidSale(payment.id, i["from"], i["mint"], i["amount"], place[0])
            self._sales.setdefault(payment.id, (sale, place[1]))

    async def check(self) -> None:
        """Asks the node once. It stores a void before it counts the height as settled."""
        if not self._sales:
            return
        view = await self._link.ask("/api/status")
        latest, voided = view.get("window", {}).get("generation", 0), view.get("voided", {})

        for sale, generation in list(self._sales.values()):
            if latest > generation or (voided.get("generation") == generation and voided["height"] >= sale.height):
                status = await self._link.status(sale.id)
                if _place(status) != (sale.height, generation):
                    del self._sales[sale.id]
                    self._report(sale)
                elif status.header is None:
                    continue  # A node can show a void confirmation until its time is over.
            if view["chain"]["height"] >= sale.height:
                self._sales.pop(sale.id, None)
