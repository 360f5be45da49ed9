"""Payment requests and their links (docs/spec/request.md)."""

import re
import urllib.parse
from dataclasses import dataclass

from . import encoding as enc
from . import intent
from .errors import EncodingError
from .intent import Network


@dataclass(frozen=True)
class Request:
    """What a payee asks for. `mint` is a key, `amount` is in base units, and `since` in unix seconds."""

    to: str
    mint: str
    amount: int | None
    reference: str | None
    since: int | None
    link: str


def _invalid(detail: str) -> EncodingError:
    return EncodingError(f"payment request: {detail}")


def make_request(
    network: Network, page: str, to: str, mint: str, amount: str | None, reference: str | None, since: int | None
) -> Request:
    """Checks a request and writes its link. `amount` is in the mint's own unit."""
    m = network.mint(mint)
    enc.unbase58(to, 32)
    base = None if amount is None else intent.base_units(amount, m.decimals)
    if base is not None and not 1 <= base <= intent.MAX_INTEGER:
        raise _invalid(f"the amount {amount} is zero, or more than an intent can hold")
    if reference is not None and not re.fullmatch(r"[!-~]([ -~]{0,62}[!-~])?", reference):
        raise _invalid("the reference must be 1 to 64 ASCII characters, without a space at either end")
    if since is not None and not (isinstance(since, int) and 1 <= since < 10**11):
        raise _invalid("since is not a time in whole unix seconds")

    units = base and intent.units(base, m.decimals)
    fields = {"amount": units, "memo": reference, "network": network.hash, "since": since, "spl-token": m.mint}
    query = urllib.parse.urlencode({k: v for k, v in fields.items() if v is not None})
    return Request(to, m.mint, base, reference, since, f"{page.partition('#')[0]}#pay:{to}?{query}")


def parse_request(network: Network, link: str) -> Request:
    """Reads the link of a request, or its part from # on."""
    page, _, fragment = link.partition("#")
    if not fragment.startswith("pay:"):
        raise _invalid("the link has no #pay: part")
    to, _, text = fragment.removeprefix("pay:").partition("?")
    query = urllib.parse.parse_qs(text, keep_blank_values=True)

    def get(name: str) -> str | None:
        value, *more = query.get(name, [""])
        if more:
            raise _invalid(f"the link has {name} more than once")
        return value or None

    if get("network") not in (None, network.hash):
        raise _invalid(f"the link is for another network than {network.name}")
    mint, since = get("spl-token"), get("since")
    if mint is None or all(m.mint != mint for m in network.mints):
        raise _invalid(f"the link does not name a token of {network.name}")
    if since is not None and not re.fullmatch(r"[0-9]{1,11}", since):
        raise _invalid("since is not a time in whole unix seconds")
    return make_request(network, page, to, mint, get("amount"), get("memo"), None if since is None else int(since))
