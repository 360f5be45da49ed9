"""Applies the amendments of a network file to the founders' rules (docs/spec/amendments.md)."""

import re
from typing import Any, NamedTuple

from . import encoding as enc
from ._fees import EarlierFee, after_change
from .errors import EncodingError

_MAX_AMENDMENTS = 255
_MAX_BYTES = 340  # of an amendment in dag-cbor
_MAX_MINTS = 64
_MAX_DECIMALS = 18
_MAX_FEE_BPS = 100
_MAX_FURTHER_NOTICE = 90 * 86_400  # seconds
_NOTICE_MARGIN = 60  # seconds by which an intent can be dated ahead of its height
_MAX_TIME = 253_402_300_799
# The numbers that an amendment can raise, with their greatest values.
_GREATEST = {
    "version": 5,
    "max_intents": 100_000,
    "max_batch_bytes": 32 << 20,
    "max_wallets": 60_000,
    "max_items": 1 << 20,
    "settler_bps": 10_000,
}
_REFETCH = "fetch the file again from a node"
_UPGRADE = "it may be a rule of a later release, so upgrade the client"


class Rules(NamedTuple):
    """What the amendments of a file leave."""

    mints: list[dict[str, Any]]
    params: dict[str, int]
    fee_bps: int
    earlier_fees: tuple[EarlierFee, ...]
    version: int


def highest_fee(f: dict[str, Any]) -> int:
    """Returns the highest rate that an amendment of a file can set, in basis points."""
    return max(_MAX_FEE_BPS, int(f["fee_bps"]))


def hashed_mint(m: dict[str, Any]) -> dict[str, Any]:
    """Returns a mint as dag-cbor has it. A classic one has no program and accepts nothing."""
    return {
        "mint": enc.unbase58(m["mint"], 32),
        "symbol": m["symbol"],
        "decimals": m["decimals"],
        "token_2022": 1 if m.get("token_2022") else None,
        "accepts": m.get("accepts") or None,
    }


def amended(f: dict[str, Any]) -> Rules:
    """Returns the rules after all amendments of a file, whose fields stay as they are."""
    mints = list(f["mints"])
    numbers = {"version": f["version"], **f["params"]}
    fee = f["fee_bps"]
    earlier: tuple[EarlierFee, ...] = ()
    height = 0
    time = f["time"]

    listed = f.get("amendments", [])
    if "amendments" in f and not (isinstance(listed, list) and 1 <= len(listed) <= _MAX_AMENDMENTS):
        raise _invalid("amendments", f"is not a list of 1 to {_MAX_AMENDMENTS}")

    for k, adoption in enumerate(listed):
        at = f"amendments[{k}]"
        _check_keys(at, adoption, {"height", "time", "mint", "fee_bps", "notice", *_GREATEST})
        height = _number(f"{at}.height", adoption.get("height"), height + 1, 2**63 - 1)
        time = _number(f"{at}.time", adoption.get("time"), time, _MAX_TIME)

        changes: dict[str, Any] = {}
        for name, most in _GREATEST.items():
            if adoption.get(name, 0) != 0:
                changes[name] = numbers[name] = _number(f"{at}.{name}", adoption[name], numbers.get(name, 0) + 1, most)
        if "mint" in adoption:
            mints.append(_added_mint(f"{at}.mint", adoption["mint"], mints))
            changes["mint"] = hashed_mint(mints[-1])

        rate, notice = _fee_change(at, adoption, f, fee)
        if rate != fee:
            earlier = after_change(earlier, fee, rate, time + notice)
            fee = rate
            changes |= {"fee_bps": rate, "notice": notice or None}

        if not changes or len(enc.encode_cbor(changes)) > _MAX_BYTES:
            raise _invalid(at, f"changes nothing, or has more than {_MAX_BYTES} bytes")

    version = numbers.pop("version")
    return Rules(mints, numbers, fee, earlier, version)


def _fee_change(at: str, adoption: dict[str, Any], f: dict[str, Any], current: int) -> tuple[int, int]:
    """Returns the rate after an amendment, and the seconds for which lower ones stay valid."""
    rate = current
    if "fee_bps" in adoption:
        rate = _number(f"{at}.fee_bps", adoption["fee_bps"], 0, highest_fee(f))
        if rate == current:
            raise _invalid(f"{at}.fee_bps", f"is {rate} already")

    notice = adoption.get("notice", 0)
    if rate > current:
        least = f["withdraw_delay"] + f["max_age"]["default"] + _NOTICE_MARGIN
        return rate, _number(f"{at}.notice", notice, least, least + _MAX_FURTHER_NOTICE)
    if notice != 0:
        raise _invalid(f"{at}.notice", "is set, but the fee does not rise")
    return rate, 0


def _added_mint(at: str, listed: dict[str, Any], others: list[dict[str, Any]]) -> dict[str, Any]:
    _check_keys(at, listed, {"mint", "symbol", "decimals", "token_2022", "accepts"})
    if len(others) >= _MAX_MINTS:
        raise _invalid(at, f"is one more than the {_MAX_MINTS} allowed")
    if not any(enc.unbase58(listed["mint"], 32)):
        raise _invalid(f"{at}.mint", "is missing")
    if not re.fullmatch("[A-Za-z0-9]{1,10}", listed["symbol"]):
        raise _invalid(f"{at}.symbol", "is not 1-10 of A-Z a-z 0-9")

    for name in ("mint", "symbol"):
        if any(other[name] == listed[name] for other in others):
            raise _invalid(f"{at}.{name}", "is also that of another mint")

    return {**listed, "decimals": _number(f"{at}.decimals", listed.get("decimals", 0), 0, _MAX_DECIMALS)}


def _check_keys(at: str, value: object, known: set[str]) -> None:
    if not isinstance(value, dict):
        raise _invalid(at, "is not an object")
    if unknown := value.keys() - known:
        raise _invalid(f"{at}.{min(unknown)[:40]}", "is unknown", _UPGRADE)


def _number(field: str, value: object, least: int, most: int) -> int:
    if type(value) is not int:
        raise _invalid(field, "is not a number")
    if value < least:
        raise _invalid(field, f"is {value}, and must be at least {least}")
    if value > most:
        raise _invalid(field, f"is {value}, and must be at most {most}", _UPGRADE)
    return value


def _invalid(field: str, problem: str, remedy: str = _REFETCH) -> EncodingError:
    return EncodingError(f"network file: {field} {problem}; {remedy}")
