"""Paradox for x402: pay for and sell HTTP requests and MCP tools (docs/build/x402.md). It needs the extra `x402`."""

try:
    from ._books import Sale
    from ._payer import Payer
    from ._purchases import Purchase
    from ._seller import Seller
    from ._unanswered import UnansweredCall
    from ._voids import VoidSale
    from ._wire import PaymentError
except ModuleNotFoundError as error:
    error.add_note("paradox.x402 needs the package's extra: pip install 'phantom-paradox[x402]'")
    raise

__all__ = ["Payer", "PaymentError", "Purchase", "Sale", "Seller", "UnansweredCall", "VoidSale"]
