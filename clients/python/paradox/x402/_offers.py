"""The seller's schemes, with which upstream makes offers."""

from collections.abc import Mapping
from types import MappingProxyType

from x402.http import x402HTTPResourceServer
from x402.interfaces import PaymentFlowConfig
from x402.schemas import AssetAmount, PaymentRequirements, Price, SupportedKind

from .. import intent
from ..network import NetworkFile, require_splits
from ..splitting import Shares
from ._splits import extra_of
from ._wire import base_units_of

_NO_PRICE = (
    "a handler under upto has named no price, so its answer is not sold; "
    "name one on every path, or 100% for the ceiling"
)


class Offers:
    """Reads prices, and names the seller's store in each offer."""

    scheme = "exact"
    default_asset_transfer_method = "default"
    payment_flows: Mapping[str, PaymentFlowConfig] = MappingProxyType(
        {"default": {"supported": ("authorization", "upfront"), "default": "authorization"}}
    )
    dynamic_extra_fields = ("realm",)  # so that the facilitator sees another realm, and can name the cause

    def __init__(self, file: NetworkFile, realm: str, dollar: str | None, shares: Shares | None) -> None:
        self._file, self._network, self._realm, self._dollar, self._shares = file, file.network, realm, dollar, shares
        self.protected = False

    def validate_facilitator_support(self, network: str, kind: SupportedKind, extensions: list[str]) -> str | None:
        """Returns why the server must not start."""
        if self.protected:
            return None
        return (
            "upstream's middleware and its MCP wrappers would charge for lost answers; "
            "call seller.protect(app, routes, server), or decorate a tool with seller.tool(price)"
        )

    def parse_price(self, price: Price, network: str) -> AssetAmount:
        """Reads a price such as "0.001 TUSD" or "$0.001", or one in base units."""
        if isinstance(price, dict):
            price = AssetAmount(**price)
        if isinstance(price, AssetAmount):
            return price.model_copy(update={"asset": self._network.mint(price.asset).mint})

        amount, _, symbol = str(price).strip().removeprefix("$").partition(" ")
        if not (name := symbol.strip() or self._dollar):
            raise ValueError(f'write the price "{price}" with its mint, such as "0.001 USDC", or name the dollar')
        mint = self._network.mint(name)
        return AssetAmount(asset=mint.mint, amount=str(intent.base_units(amount, mint.decimals)))

    def get_asset_decimals(self, asset: str, network: str) -> int:
        """Returns the decimals of a mint, without which upstream refuses a handler's price in dollars."""
        return self._network.mint(asset).decimals

    def resolve(self, named: object, offer: PaymentRequirements) -> int:
        """Returns in base units the price that a handler has named. Only under `exact` may that be None."""
        ceiling = int(offer.amount)
        if named is None and offer.scheme == "upto":
            raise ValueError(_NO_PRICE)
        if named is None:
            return ceiling

        dollar = self._network.mint(self._dollar) if self._dollar else None
        decimals = dollar.decimals if dollar and dollar.mint == offer.asset else None
        price = base_units_of(x402HTTPResourceServer.resolve_settlement_override_amount(str(named), offer, decimals))
        if price is None or price > ceiling:
            raise ValueError(f"the handler's price {named!r:.40} is not a number of base units from 0 to {ceiling}")
        if price < ceiling and offer.scheme != "upto":
            raise ValueError(f"the handler's price {named!r:.40} is below the offer's, which needs the scheme upto")
        return price

    def enhance_payment_requirements(
        self, requirements: PaymentRequirements, supported_kind: SupportedKind, extensions: list[str]
    ) -> PaymentRequirements:
        """Does what `complete` does, for upstream."""
        return self.complete(requirements)

    def complete(self, offer: PaymentRequirements) -> PaymentRequirements:
        """Adds the realm and the splits to an offer."""
        terms = {"payTo": offer.pay_to, "asset": offer.asset, "amount": offer.amount, "extra": offer.extra}
        extra = extra_of(self._network, terms, self._shares)
        if "splits" in extra:
            require_splits(self._file)
        return offer.model_copy(update={"extra": extra | {"realm": self._realm}})


class UptoOffers(Offers):
    """Makes offers whose amount is a ceiling. The price is known only after the run, so none is paid upfront."""

    scheme = "upto"
    payment_flows: Mapping[str, PaymentFlowConfig] = MappingProxyType(
        {"default": {"supported": ("authorization",), "default": "authorization"}}
    )
