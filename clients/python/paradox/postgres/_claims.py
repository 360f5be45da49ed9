"""Which nonce a worker takes, and which rows it sends for others. Time never decides whether something is paid."""

from .._nonces import MARGIN, MAX_LEAD, WINDOW, Nonces, is_far_behind
from ._table import Claim, Row

_GRACE = 10  # seconds for which a wish is left to its own call
_SHORT_GRACE = 1  # the same once its key has used half of its nonces
_MAX_SKIP = 128  # how far above the lowest free nonce a worker draws its own; an older gap is filled first
_MAX_ABANDONED = 8  # the payments of other calls that one call sends


def can_yield(claim: Claim, nonces: Nonces, now: int) -> bool:
    """Reports whether another wish may take the nonce of a row."""
    if claim.expires < now - MARGIN or claim.state == "refused":
        return True
    if claim.state == "lent":  # Its payer's cancel would end the wish that has got its nonce.
        return False
    may_await_list = claim.state == "signed" and not is_far_behind(nonces, claim.nonce)
    return claim.age >= _GRACE and not may_await_list


def choose(nonces: Nonces, claims: list[Claim], now: int, skip: int = 0) -> int:
    """Returns the lowest unclaimed nonce after `skip` others, unless an unused one is about to stop the key, or 0."""
    held = {claim.nonce for claim in claims}
    unheld = [n for n in range(nonces.floor + 1, nonces.floor + WINDOW + 1) if nonces.is_free(n) and n not in held]
    gap = next((claim.nonce for claim in claims if can_yield(claim, nonces, now)), 0)
    if not unheld or (gap and unheld[0] > gap + MAX_LEAD):
        return gap
    may_skip = skip < len(unheld) and unheld[skip] <= unheld[0] + _MAX_SKIP
    return unheld[skip if may_skip else 0]


def abandoned(nonces: Nonces, claims: list[Claim], now: int) -> list[Row]:
    """Returns the payments whose calls seem to have died before a node had them."""
    rows = []
    for claim in claims:
        wait = _SHORT_GRACE if is_far_behind(nonces, claim.nonce) else _GRACE
        if claim.row and claim.state == "open" and claim.expires > now and claim.idle >= wait:
            rows.append(claim.row)

    # A late opening or revoke could undo what the wallet has done since.
    return [row for row in rows if row.last["kind"] == "pay"][:_MAX_ABANDONED]
