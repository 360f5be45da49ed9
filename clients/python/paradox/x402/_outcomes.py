"""What a seller tells a payer about a payment, over HTTP and MCP."""

from typing import Any

from ._link import log
from ._wire import Payment, PaymentError

# The refusals that are the seller's own trouble, which no other payment would help.
OUTAGES = ("unexpected_error", "settlement_pending")
# The refusals whose remedy the offer's `error` names too, because no other field reaches the payer before a run.
_EXPLAINED = ("wrong_realm", "bad_fee", "fee_raised")


class Bill(PaymentError):
    """Asks for the final payment of the ceiling `id`. `due` is in base units."""

    def __init__(self, id: str, due: int) -> None:
        super().__init__("payment_due", f"the price is {due} base units; sign the final payment", id)
        self.due = due


def refusal_of(error: Exception) -> PaymentError:
    """Returns what the payer learns of an error. A fault on the seller's side goes to the operator instead."""
    if isinstance(error, PaymentError):
        return error
    log.error("a sale has failed: %r", error)
    return PaymentError("unexpected_error", "the seller's store, node, books or program has failed")


def reason_of(refusal: PaymentError) -> str:
    """Returns the `error` of the offer that accompanies a refusal."""
    return str(refusal) if refusal.code in _EXPLAINED else refusal.code


def outcome_of(network: str, order: Payment | None, end: Payment | PaymentError | None) -> dict[str, Any]:
    """Returns the settlement response for an order. `end` is its proven payment, its refusal, or None if it is free."""
    outcome: dict[str, Any] = {"success": not isinstance(end, PaymentError), "network": network}
    if order:
        outcome["payer"] = order.intent["from"]

    if not isinstance(end, PaymentError):
        return outcome | {"transaction": end.id if end else "", "amount": str(end.price if end else 0)}

    outcome |= {"transaction": order.id if order else "", "errorReason": end.code, "errorMessage": end.detail}
    return outcome | {"amount": str(end.due)} if isinstance(end, Bill) else outcome
