"""The facilitator that upstream's resource server asks about each payment over HTTP."""

from contextvars import ContextVar
from dataclasses import dataclass, field

from x402.schemas import (
    PaymentPayload,
    PaymentRequirements,
    SettleResponse,
    SupportedKind,
    SupportedResponse,
    VerifyResponse,
)

from ._link import log
from ._offers import Offers
from ._outcomes import OUTAGES, outcome_of, reason_of, refusal_of
from ._sales import Answer, Order, Sales
from ._wire import Payment, PaymentError

_SHARE_STORE = (
    "a payment is for another store than this process has; "
    "a seller's processes must share one store, and keep it over a restart"
)
_UNWRAPPED = "a payment has not passed the middleware of seller.protect; sell an MCP tool with seller.tool"


@dataclass
class Visit:
    """What is known of one request while it passes through upstream's middleware."""

    order: Order | None = None
    running: PaymentRequirements | None = None  # The payment has bought a run of this offer, whose answer must be kept.
    answer: Answer | None = None
    price: object = None  # as the handler has named it
    outage: bool = False
    headers: list[tuple[bytes, bytes]] = field(default_factory=list)  # as the handler has sent them


class Facilitator:
    """Decides on the order that the seller's middleware has read."""

    def __init__(self, network: str, realm: str, sales: Sales, offers: Offers) -> None:
        self._network, self._realm, self._sales, self._offers = network, realm, sales, offers
        self._warned = False
        self.visit: ContextVar[Visit | None] = ContextVar("visit", default=None)

    def get_supported(self) -> SupportedResponse:
        """Names both schemes."""
        kinds = [SupportedKind(x402_version=2, scheme=scheme, network=self._network) for scheme in ("exact", "upto")]
        return SupportedResponse(kinds=kinds)

    async def verify(self, payload: PaymentPayload, requirements: PaymentRequirements) -> VerifyResponse:
        """Checks a payment, and claims its run."""
        visit = self.visit.get() or Visit()
        try:
            order = self._order(visit, payload)
            await self._sales.begin(order, requirements)
        except Exception as error:
            refusal = refusal_of(error)
            visit.outage = refusal.code in OUTAGES
            return VerifyResponse(is_valid=False, invalid_reason=reason_of(refusal), invalid_message=refusal.detail)

        visit.running = requirements
        return VerifyResponse(is_valid=True, payer=order.intent["from"])

    async def settle(self, payload: PaymentPayload, requirements: PaymentRequirements) -> SettleResponse:
        """Collects a payment, or bills a lower one."""
        visit = self.visit.get() or Visit()
        end: Payment | PaymentError | None
        try:
            end = await self._settle(visit, self._order(visit, payload), requirements)
        except Exception as error:
            end = refusal_of(error)

        # Upstream settles a second time after settlement_pending, so a success ends the outage.
        visit.outage = isinstance(end, PaymentError) and end.code in OUTAGES
        return SettleResponse.model_validate(outcome_of(self._network, visit.order, end))

    def note_answer(self, visit: Visit, offer: PaymentRequirements, answer: Answer, price: object) -> bool:
        """Takes the result of a run, and reports whether `settle` will accept its price."""
        visit.answer, visit.price = answer, price
        try:
            self._offers.resolve(price, offer)
        except ValueError:
            return False
        return True

    def check_realm(self, realm: object) -> None:
        """Refuses a payment for another store, and warns of the first."""
        if realm == self._realm:
            return
        if not self._warned:
            self._warned = True
            log.warning(_SHARE_STORE)
        raise PaymentError("wrong_realm", _SHARE_STORE)

    async def _settle(self, visit: Visit, order: Order, requirements: PaymentRequirements) -> Payment | None:
        if requirements.extra.get("paymentFlow") == "upfront":
            await self._sales.begin_paid(order, requirements)
            return order
        if visit.running is None or visit.answer is None:
            raise RuntimeError("upstream settles a payment whose handler has not answered")
        return await self._sales.sell(order, visit.answer, self._offers.resolve(visit.price, visit.running))

    def _order(self, visit: Visit, payload: PaymentPayload) -> Order:
        self.check_realm(payload.accepted.extra.get("realm"))
        if visit.order is None:
            raise RuntimeError(_UNWRAPPED)
        return visit.order
