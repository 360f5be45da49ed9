"""The seller's scheme, with which upstream makes offers."""

from collections.abc import Mapping
from types import MappingProxyType

from x402.interfaces import PaymentFlowConfig
from x402.schemas import AssetAmount, PaymentRequirements, Price, SupportedKind

from .. import intent


class Offers:
    """Reads prices, and names the seller's store in each offer."""

    scheme = "exact"
    default_asset_transfer_method = "default"
    payment_flows: Mapping[str, PaymentFlowConfig] = MappingProxyType(
        {"default": {"supported": ("authorization", "upfront"), "default": "authorization"}}
    )
    dynamic_extra_fields = ("realm",)  # so that the facilitator sees another realm, and can name the cause

    def __init__(self, network: intent.Network, realm: str, dollar: str | None) -> None:
        self._network, self._realm, self._dollar = network, realm, dollar
        self.protected = False

    def validate_facilitator_support(self, network: str, kind: SupportedKind, extensions: list[str]) -> str | None:
        """Returns why the server must not start."""
        if self.protected:
            return None
        return "upstream's middleware alone would charge for lost answers; call seller.protect(app, routes, server)"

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

    def enhance_payment_requirements(
        self, requirements: PaymentRequirements, supported_kind: SupportedKind, extensions: list[str]
    ) -> PaymentRequirements:
        """Adds the realm to an offer."""
        return requirements.model_copy(update={"extra": {**requirements.extra, "realm": self._realm}})
