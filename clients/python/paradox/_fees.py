"""The rates of a network's fee, and when each ends (docs/spec/amendments.md)."""

from dataclasses import dataclass


@dataclass(frozen=True)
class EarlierFee:
    """A rate that a network has had. It is valid for intents that expire by `until`, in unix seconds, or for all."""

    bps: int
    until: int | None = None


def fee_at(bps: int, amount: int) -> int:
    """Returns the fee of an amount at a rate in basis points."""
    return amount * bps // 10_000


def after_change(earlier: tuple[EarlierFee, ...], old: int, new: int, end: int) -> tuple[EarlierFee, ...]:
    """Returns the earlier rates once `new` has replaced `old`. A lower one gets an end, unless its notice runs."""
    rates = *earlier, EarlierFee(old)
    return tuple(EarlierFee(e.bps, None if e.bps >= new else e.until or end) for e in rates)
