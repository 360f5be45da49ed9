"""Payment requests and their links (docs/spec/request.md)."""

import contextlib
import hashlib
import re
import urllib.parse
from dataclasses import dataclass

from . import encoding as enc
from . import intent
from .errors import EncodingError, IntentError
from .intent import Intent, Network
from .splitting import Share, Shares, payees_of, split_price

REFUND_STEM = 47  # the length of the prefix that the memos of all refunds of a payment share


@dataclass(frozen=True)
class Request:
    """What a payee asks for. `mint` is a key, `amount` is in base units, `since` and `expires` in unix seconds.

    `amount` is the whole price. The `shares` come out of it, and `to` receives the rest."""

    to: str
    mint: str
    amount: int | None
    reference: str | None
    since: int | None
    link: str
    label: str | None = None
    message: str | None = None
    expires: int | None = None
    return_url: str | None = None
    shares: tuple[Share, ...] = ()


def _parts_of(request: Request) -> dict[str, int]:
    """Returns the least that each payee of a request must receive."""
    shares = dict(request.shares)
    return {request.to: (request.amount or 1) - sum(shares.values()), **shares}


def _is_paid_by(request: Request, payment: Intent) -> bool:
    """Reports whether a payment is for a request, and gives each of its payees at least its part."""
    received = payees_of(payment)
    is_for_it = (payment["to"], payment["mint"], payment.get("memo")) == (request.to, request.mint, request.reference)
    return is_for_it and all(received.get(wallet, 0) >= part for wallet, part in _parts_of(request).items())


# What is only shown, with its bounds. They keep a link short.
_LABEL = re.compile(r".{0,64}", re.DOTALL)
_MESSAGE = re.compile(r".{0,200}", re.DOTALL)
_RETURN = re.compile(r"(?=.{0,512}\Z)https?://[A-Za-z0-9.:\[\]-]+([/?#][!-~]*)?")


def _invalid(detail: str) -> EncodingError:
    return EncodingError(f"payment request: {detail}")


def make_request(
    network: Network,
    page: str,
    to: str,
    mint: str,
    amount: str | None,
    reference: str | None,
    since: int | None,
    *,
    label: str | None = None,
    message: str | None = None,
    expires: int | None = None,
    return_url: str | None = None,
    shares: Shares | None = None,
) -> Request:
    """Checks a request and writes its link. `amount` is in the mint's own unit."""
    m = network.mint(mint)
    enc.unbase58(to, 32)
    base = None if amount is None else intent.base_units(amount, m.decimals)
    if base is not None and not 1 <= base <= intent.MAX_INTEGER:
        raise _invalid(f"the amount {amount} is zero, or more than an intent can hold")
    if reference is not None and not re.fullmatch(r"[!-~]([ -~]{0,62}[!-~])?", reference):
        raise _invalid("the reference must be 1 to 64 ASCII characters, without a space at either end")
    for name, time in ("since", since), ("expires", expires):
        if time is not None and not (isinstance(time, int) and 1 <= time < 10**11):
            raise _invalid(f"{name} is not a time in whole unix seconds")
    if not _LABEL.fullmatch(label or "") or not _MESSAGE.fullmatch(message or ""):
        raise _invalid("the label can have at most 64 characters, and the message 200")
    if return_url and not _RETURN.fullmatch(return_url):
        raise _invalid("return_url must be an http or https URL of at most 512 ASCII characters")

    if base is None and shares:
        raise _invalid("it has shares, and so needs an amount")
    parts = split_price(base or 0, to, shares, m.decimals).shares

    units = base and intent.units(base, m.decimals)
    fields = {"amount": units, "memo": reference, "network": network.hash, "since": since, "spl-token": m.mint}
    fields |= {"label": label, "message": message, "expires": expires, "return": return_url}
    written = {name: urllib.parse.urlencode({name: value}) for name, value in fields.items() if value}
    if parts:
        written["share"] = "&".join(f"share={wallet}:{intent.units(part, m.decimals)}" for wallet, part in parts)

    query = "&".join(written[name] for name in sorted(written))
    link = f"{page.partition('#')[0]}#{'split' if parts else 'pay'}:{to}?{query}"
    return Request(to, m.mint, base, reference, since, link, label, message, expires, return_url, parts)


def parse_request(network: Network, link: str) -> Request:
    """Reads the link of a request, or its part from # on."""
    page, _, fragment = link.partition("#")
    scheme, _, rest = fragment.partition(":")
    if scheme not in ("pay", "split"):
        raise _invalid("the link has no #pay: or #split: part")
    to, _, text = rest.partition("?")
    query = urllib.parse.parse_qs(text, keep_blank_values=True)

    def get(name: str) -> str | None:
        value, *more = query.get(name, [""])
        if more:
            raise _invalid(f"the link has {name} more than once")
        return value or None

    def time(name: str) -> int | None:
        value = get(name)
        if value is not None and not re.fullmatch(r"[0-9]{1,11}", value):
            raise _invalid(f"{name} is not a time in whole unix seconds")
        return None if value is None else int(value)

    def shown(name: str, form: re.Pattern[str]) -> str | None:
        """Ignores a bad value, because it does not change the payment."""
        value, *more = query.get(name, [""])
        return value if value and not more and form.fullmatch(value) else None

    if _is_damaged(network, f"?{text}", get("spl-token") or ""):
        raise _invalid("the link was cut short or changed on its way")
    if get("network") not in (None, network.hash):
        raise _invalid(f"the link is for another network than {network.name}")
    mint = get("spl-token")
    if mint is None or all(m.mint != mint for m in network.mints):
        raise _invalid(f"the link does not name a token of {network.name}")

    shares = [_read_share(value, network.mint(mint).decimals) for value in query.get("share", []) if value]
    if bool(shares) != (scheme == "split"):
        raise _invalid("a link has shares exactly if it begins with #split:")
    if len({to, *dict(shares)}) <= len(shares):
        raise _invalid("the link names a payee more than once")
    return make_request(
        network, page, to, mint, get("amount"), get("memo"), time("since"), expires=time("expires"), shares=shares,
        label=shown("label", _LABEL), message=shown("message", _MESSAGE), return_url=shown("return", _RETURN),
    )


def _read_share(value: str, decimals: int) -> Share:
    wallet, _, amount = value.partition(":")
    with contextlib.suppress(IntentError):
        if base := intent.base_units(amount, decimals):
            return Share(wallet, base)
    raise _invalid("a share must be a key, a colon and an amount above zero")


# An ampersand that was escaped for HTML, or the punctuation of a sentence after one of the terms.
_DAMAGE = re.compile(r"""&(amp(;|%3[Bb])|#38;)|[?&](amount|expires|memo|network|share|since)=[^&]*[.,;:!?)\]}>'"]\Z""")


def _is_damaged(network: Network, query: str, mint: str) -> bool:
    """Reports whether a link was damaged on its way. Clients write the mint last, so most damage shows there."""
    alike = [m.mint for m in network.mints if m.mint.startswith(mint) or mint.startswith(m.mint)]
    return bool(_DAMAGE.search(query) or (alike and mint not in alike))


def _check_stored(request: Request) -> None:
    """Refuses a request that storage has changed. As a text, an amount could be in either unit."""
    restore = "restore a stored one from its link, with parse_request(client.network, link)"
    if isinstance(request, dict | str) or any(n and isinstance(n, str) for n in (request.amount, request.since)):
        raise TypeError(f"request must be a Request whose amount and since are integers; {restore}")

    has_lost_shares = not request.shares and "#split:" in (request.link or "")
    if has_lost_shares or any(type(amount) is not int for _, amount in request.shares):
        raise TypeError(f"request must have the shares of its link; {restore}")


def refund_memo(payment: str, reference: str | None) -> str:
    """Returns the memo of a payment's refund, which is also the reference of the payment's `to` in the outbox."""
    whole = f"refund {payment.removeprefix('bafkrei')}"
    tag = hashlib.sha256(f"{payment} {reference}".encode()).hexdigest()[:16]
    return whole if reference is None else f"{whole[:REFUND_STEM]} {tag}"


def share_refund_reference(memo: str, wallet: str) -> str:
    """Returns the outbox's reference for the refund of a wallet's share. All payees of a payment use the same memos."""
    return f"{memo} by {wallet}"
