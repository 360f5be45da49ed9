"""Paradox for x402: pay with httpx, and sell with FastAPI (docs/build/x402.md). It needs the extra `x402`."""

try:
    from ._payer import Payer, UnansweredCall
    from ._seller import Seller
    from ._voids import VoidSale
    from ._wire import PaymentError
except ModuleNotFoundError as error:
    error.add_note("paradox.x402 needs the package's extra: pip install 'phantom-paradox[x402]'")
    raise

__all__ = ["Payer", "PaymentError", "Seller", "UnansweredCall", "VoidSale"]
