"""Checks the arguments that decide what is signed. Python does not enforce their annotations."""

import difflib
import re
import warnings

from .errors import IntentError
from .intent import Intent

_TEXTS = ("kind", "from", "signer", "to", "mint", "item", "ask", "memo")
_NUMBERS = ("amount", "fee", "quantity", "max_volume")
_OTHERS = ("network", "nonce", "actions", "created", "expires", "v", "sig")
# The fields that a wish can lack without an error, each with the names that other calls have for it.
_SYNONYMS = {
    "to": ("buyer", "recipient"), "expires": ("lifetime", "life", "ttl", "expires_in", "expires_at"),
    "memo": (), "quantity": (),
}
_NETWORK = re.compile(r"(\S+ )?[1-9A-HJ-NP-Za-km-z]{32,44}")  # as an intent names it: a hash, or a name and a hash
# How an object without a name, an empty cell of a table, or an empty container prints.
_NO_NAME = re.compile(r" at 0x|^(nan|NaN|<NA>|b' *'|\(\)|\[]|\{})$")
_MIN_UNIX_TIME = 1_000_000_000  # in 2001; a smaller number is a duration, a year or a date

_OUTBOXES = 'Outbox("outbox.db") keeps references in a file, and Outbox(":memory:") until the process ends'
NO_PATH = f"is missing; {_OUTBOXES}"
NO_OUTBOX = (
    "is missing, so a reference would be paid again in the next run; "
    f'write Client(node, network, outbox=Outbox("outbox.db")). {_OUTBOXES}'
)


def _malformed(field: str, detail: str) -> IntentError:
    return IntentError("bad_encoding", field, detail)


def _warn_ignored(field: str, reason: str) -> None:
    # The level is that of the caller of Client.sign.
    warnings.warn(f"the wish's field {field} is ignored: {reason}", stacklevel=5)


def _check_number(field: str, value: object) -> None:
    if isinstance(value, bool) or not isinstance(value, int):
        raise _malformed(field, f"must be an int, not {type(value).__name__}")


def _is_misnamed(name: str, fields: Intent) -> bool:
    """Reports whether an unknown field may be meant for the intent. Programs also keep their own data in a wish."""
    if name in ("reference", "intent"):
        return fields[name] != fields.get("memo") and "nonce" not in fields
    optional = {"ask": ("to", "memo", "quantity"), "pay": ("memo",)}.get(str(fields.get("kind")), ())
    lacking = [meant for meant in (*optional, "expires") if meant not in fields]
    alike = difflib.get_close_matches(name.lower(), lacking, cutoff=0.75)
    return any(name in _SYNONYMS[meant] for meant in lacking) or any(meant[0] == name[0].lower() for meant in alike)


def checked_wish(wish: Intent, network: str, signer: str) -> Intent:
    """Returns a wish without the fields that are None. It warns of an ignored field that looks like a mistake.

    A wish may be a copy of a signed intent, whose nonce and signer are then replaced, except in a cancel.
    """
    fields = {name: value for name, value in wish.items() if value is not None}
    for name, value in fields.items():
        if name not in (*_TEXTS, *_NUMBERS, *_OTHERS) and _is_misnamed(str(name), fields):
            _warn_ignored(str(name), "docs/spec/intent.md lists the fields of an intent")
        if name in _NUMBERS and value:
            _check_number(name, value)
        if name in _TEXTS and value is not False and not isinstance(value, str):
            raise _malformed(name, f"must be a str, not {type(value).__name__}")

    for name in ("kind", "from"):
        if name not in fields:
            raise _malformed(name, "is missing")
    given = fields.get("network")
    if isinstance(given, str) and _NETWORK.fullmatch(given) and network not in given:
        raise IntentError("wrong_network", "network", f"is {fields['network']}; this client's is {network}")

    if fields["kind"] == "cancel":
        if "nonce" not in fields:
            raise _malformed("nonce", "is missing; a cancel has the nonce that it withdraws, which Client.cancel finds")
        _check_number("nonce", fields["nonce"])
        if fields.get("signer", signer) != signer:
            raise _malformed("signer", f"is {fields['signer']}; only that key can cancel its intents")
    elif fields.get("nonce") and "sig" not in fields:
        _warn_ignored("nonce", "the client chooses it; paradox.intent.sign takes a given one")
    return fields


def expiry(wish: Intent, lifetime: int | None, default: int, longest: int, now: int) -> int:
    """Returns when a wish expires. If both a lifetime and an unsigned wish name an end, the earlier one counts.

    An `expires` that is not a unix time, or is more than `longest` seconds away, is the program's own data.
    """
    ends = []
    if lifetime is not None:
        _check_number("lifetime", lifetime)
        ends.append(now + lifetime)

    if (end := wish.get("expires")) and "sig" not in wish:
        if not isinstance(end, int | float) or not _MIN_UNIX_TIME <= end < now + longest + 1:
            _warn_ignored("expires", f"it is not a unix time within the next {longest} seconds")
        elif int(end) > now or "created" not in wish:  # Otherwise both times are left over from an earlier intent.
            ends.append(int(end))
    return min(ends, default=now + default)


def named(reference: str | None) -> str | None:
    """Returns None for a blank reference. It refuses one that prints its address, which differs in the next run,
    and those that would make different payments one: the empty values of other types, and a function such as `id`."""
    given: object = reference
    if isinstance(given, bool) or callable(given) or (not isinstance(given, str) and _NO_NAME.search(str(given))):
        raise _malformed("reference", f"must be a str, not {type(given).__name__}")
    return reference if reference is not None and str(reference).strip() else None


def required(reference: str | None, call: str) -> str:
    """Returns the reference of a payment or an ask. `call` is the start of the call, which the error completes."""
    if (given := named(reference)) is None:
        example = f'client.{call}, reference=f"order {{order_id}}")'
        raise _malformed(
            "reference",
            f"is missing; write {example} with the id of the order or job, and give each retry the same one",
        )
    return given
