"""What a standing session adds to the checks and the text of an intent (docs/spec/standing.md)."""

from typing import Any

from . import encoding as enc
from ._periods import LAST_DATE, PERIODS, date_of
from .errors import EncodingError, IntentError

FIELDS = ("ends", "payees", "period", "replaces")
MAX_PAYEES = 8  # so that a person can still read the text in a wallet
MAX_LIFE = 366 * 86_400  # in seconds; it covers a leap year
PAYEES_RULE = f"must be a list of 1 to {MAX_PAYEES} keys"


def is_standing(i: dict[str, Any]) -> bool:
    """Reports whether an intent opens or replaces a standing session."""
    return i["kind"] == "session" and bool(i.get("ends"))


def payee_bytes(payees: object) -> list[bytes]:
    """Returns the keys of a list of payees, or raises IntentError."""
    try:
        if isinstance(payees, list | tuple) and len(payees) <= MAX_PAYEES and all(isinstance(p, str) for p in payees):
            return [enc.unbase58(payee, 32) for payee in payees]
    except EncodingError as error:
        raise IntentError("bad_encoding", "payees", PAYEES_RULE) from error
    raise IntentError("bad_encoding", "payees", PAYEES_RULE)


def check_terms(i: dict[str, Any]) -> None:
    """Makes those checks of a session's standing terms whose code is bad_encoding."""
    if not is_standing(i):
        if any(i.get(name) for name in FIELDS):
            raise _malformed("ends", "is missing; a session with period, payees or replaces must have it")
        return

    if not i["expires"] <= i["ends"] <= LAST_DATE:
        raise _malformed("ends", "must be from expires to the year 9999, in unix seconds")
    if i.get("period") and i["period"] not in PERIODS:
        raise _malformed("period", "must be minute, hour, day, week or month")
    if not 0 <= (i.get("replaces") or 0) < 2**63 or i.get("replaces") == i["nonce"]:
        raise _malformed("replaces", "must be the nonce of another session")
    if "cancel" in i["actions"]:
        raise _malformed("actions", "has cancel, which a standing session always permits; leave it out")
    if i.get("payees") and "buy" in i["actions"]:
        raise _malformed("actions", "has buy, which pays any seller; a session with payees can only pay")

    keys = payee_bytes(i.get("payees") or [])
    if keys != sorted(set(keys)):
        raise _malformed("payees", "must be sorted as bytes, each once")


def in_words(i: dict[str, Any], lines: dict[str, str], limit: str) -> list[str]:
    """Returns the lines of the text, given those of an ordinary session by their fields, and the limit in its unit."""
    often = f"each {i['period']}" if i.get("period") else "in all"
    whom = "only the payees below" if i.get("payees") else "anyone"
    summary = f'the key in "to" may spend up to {limit} {often} from your wallet without asking you again'

    terms = [f"\npayee: {payee}" for payee in i.get("payees") or ["anyone"]]
    terms.append(f"\nends: {i['ends']}{_dated(i['ends'])}, or when you revoke the key")
    if i.get("replaces"):
        terms.append(f"\nreplaces: {i['replaces']}, your earlier terms for this key; what it has spent still counts")

    added = {
        "kind": f"\nsummary: {summary}, and can pay {whom}",
        "max_volume": f" {often}, fees included{''.join(terms)}",
        "created": _dated(i["created"]),
        "expires": f"{_dated(i['expires'])}, the deadline to submit this approval",
    }
    return [line + added.get(field, "") for field, line in lines.items()]


def _dated(at: int) -> str:
    return f" ({date_of(at):%Y-%m-%d %H:%M} UTC)"


def _malformed(field: str, detail: str) -> IntentError:
    return IntentError("bad_encoding", field, detail)
