"""Checks the arguments that decide what is signed. Python does not enforce their annotations."""

import difflib
import numbers
import re
import uuid
import warnings
from typing import Protocol

from ._shares import FIELD_OF_KIND
from .errors import IntentError
from .intent import Intent

_TEXTS = ("kind", "from", "signer", "to", "mint", "item", "ask", "memo")
_NUMBERS = ("amount", "fee", "quantity", "max_volume")
_OTHERS = ("network", "nonce", "actions", "created", "expires", "v", "sig")
# The fields that a wish can lack without an error, each with the names that other calls have for it.
_SYNONYMS = {"expires": ("lifetime", "life", "ttl", "expires_in", "expires_at"), "shares": ("split", "splits")}
_OPTIONAL = {"ask": ("memo", "quantity", "shares"), "pay": ("memo", "shares"), "issue": ("royalty",)}
_BASE58 = "[1-9A-HJ-NP-Za-km-z]"
_ADDRESS = f"{_BASE58}{{32,44}}"
_NETWORK = re.compile(rf"(\S+ )?{_ADDRESS}")  # as an intent names it: a hash, or a name and a hash
_MIN_UNIX_TIME = 1_000_000_000  # in 2001; a smaller number is a duration, a year or a date

_SET_BUDGET = "leave it out, or call set_budget for a period, payees or an end"
_OUTBOXES = 'Outbox("outbox.db") keeps references in a file, and Outbox(":memory:") until the process ends'
NO_PATH = f"is missing; {_OUTBOXES}"
NO_OUTBOX = (
    "is missing, so a reference would be paid again in the next run; "
    f'write Client(node, network, outbox=Outbox("outbox.db")). {_OUTBOXES}'
)


class ObjectId(Protocol):
    """MongoDB's id, from the package bson."""

    @property
    def binary(self) -> bytes: ...


# Each value of these types prints as a text of its own, and as the same one in every run.
type Reference = str | int | uuid.UUID | ObjectId


class ReferenceTypeError(IntentError):
    """A reference has another type. `text` is how it prints."""

    def __init__(self, reference: object) -> None:
        detail = f"must be a str, an int, a UUID or an ObjectId, not {type(reference).__name__}"
        super().__init__("bad_encoding", "reference", detail)
        self.text = f"{reference}"


def _malformed(field: str, detail: str) -> IntentError:
    return IntentError("bad_encoding", field, detail)


def _warn_ignored(field: str, reason: str) -> None:
    # The level is that of the caller of Client.sign.
    warnings.warn(f"the wish's field {field} is ignored: {reason}", stacklevel=5)


def check_number(field: str, value: object) -> None:
    if isinstance(value, bool) or not isinstance(value, int):
        raise _malformed(field, f"must be an int, not {type(value).__name__}")


def _is_misnamed(name: str, fields: Intent) -> bool:
    """Reports whether an unknown field may be meant for the intent. Programs also keep their own data in a wish."""
    if name in ("reference", "intent"):
        return fields[name] != fields.get("memo") and "nonce" not in fields
    optional = _OPTIONAL.get(str(fields.get("kind")), ())
    lacking = [meant for meant in (*optional, "expires") if meant not in fields]
    alike = difflib.get_close_matches(name.lower(), lacking, cutoff=0.75)
    is_synonym = any(name in _SYNONYMS.get(meant, ()) for meant in lacking)
    return is_synonym or any(meant[0] == name[0].lower() for meant in alike)


def _party_meant(name: str, fields: Intent) -> str | None:
    """Returns `to` or `from` if a wish lacks it, and has an unknown field that resembles it."""
    plain = name.lower().replace("_", "")
    if "from" not in fields:
        return "from" if plain in ("wallet", "payer", "sender") or _is_alike(plain, "from") else None
    if "to" in fields or fields.get("kind") != "ask":  # Only an ask can do without it, and is then public.
        return None

    # A program's own data can have these names too, but then not with another wallet's address.
    value = str(getattr(fields[name], "address", fields[name]))
    is_party = re.fullmatch(_ADDRESS, value) and value != fields["from"]
    may_be_party = plain in ("owner", "toaddress", "towallet") or _is_alike(plain, "to", "buyer", "recipient")
    return "to" if plain in ("to", "buyer", "recipient") or (is_party and may_be_party) else None


def _is_alike(name: str, *meant: str) -> bool:
    return bool(difflib.get_close_matches(name, meant, cutoff=0.75))


def checked_wish(wish: Intent, network: str, signer: str) -> Intent:
    """Returns a wish without the fields that are None. It refuses a field that resembles `to` or `from` and any unknown
    term of a session, and warns of another ignored field that looks like a mistake. A session gets the action `cancel`.

    A wish may be a copy of a signed intent, whose nonce and signer are then replaced, except in a cancel.
    """
    fields = {name: value for name, value in wish.items() if value is not None}
    fields.pop("v", None)  # A copy of a signed intent can gain or lose shares.
    for name, value in fields.items():
        is_unknown = name not in (*_TEXTS, *_NUMBERS, *_OTHERS, FIELD_OF_KIND.get(str(fields.get("kind"))))
        if is_unknown and isinstance(name, str) and (meant := _party_meant(name, fields)):
            raise _malformed(name, f"is not a field of an intent; write {meant}, or leave it out")
        if is_unknown and fields.get("kind") == "session":  # It may be meant as a limit on the key.
            raise _malformed(str(name), f"is not a term of a session; {_SET_BUDGET}")
        if is_unknown and _is_misnamed(str(name), fields):
            _warn_ignored(str(name), "docs/spec/intent.md lists the fields of an intent")
        if name in _NUMBERS and value:
            check_number(name, value)
        if name in _TEXTS and value is not False and not isinstance(value, str):
            raise _malformed(name, f"must be a str, not {type(value).__name__}")

    for name in ("kind", "from"):
        if name not in fields:
            raise _malformed(name, "is missing")
    given = fields.get("network")
    if isinstance(given, str) and _NETWORK.fullmatch(given) and network not in given:
        raise IntentError("wrong_network", "network", f"is {fields['network']}; this client's is {network}")

    actions = fields.get("actions")
    if fields["kind"] == "session" and actions and all(isinstance(action, str) for action in actions):
        fields["actions"] = sorted({*actions, "cancel"})  # A key can cancel only its own intents.

    if fields["kind"] == "cancel":
        if "nonce" not in fields:
            raise _malformed("nonce", "is missing; a cancel has the nonce that it withdraws, which Client.cancel finds")
        check_number("nonce", fields["nonce"])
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
        check_number("lifetime", lifetime)
        ends.append(now + lifetime)

    if (end := wish.get("expires")) and "sig" not in wish:
        if not isinstance(end, int | float) or not _MIN_UNIX_TIME <= end < now + longest + 1:
            _warn_ignored("expires", f"it is not a unix time within the next {longest} seconds")
        elif int(end) > now or "created" not in wish:  # Otherwise both times are left over from an earlier intent.
            ends.append(int(end))
    return min(ends, default=now + default)


def parse_after(after: str | None) -> tuple[int, str]:
    """Returns the height of an outbox's option `after`, and the beginning of its network's hash."""
    if after is None or after == "":
        return 0, ""
    if not isinstance(after, str) or not (parts := re.fullmatch(rf"([0-9]{{1,20}})@({_BASE58}{{8}})", after)):
        raise _malformed("after", 'must be the text that EarlierPaymentsError has named, such as "812@GxWxJQ6H"')
    return int(parts[1]), parts[2]


def named(reference: object) -> str | None:
    """Returns the text of a reference, or None for a blank one. It raises ReferenceTypeError for another type."""
    if reference is None:
        return None

    is_object_id = any(base.__name__ == "ObjectId" for base in type(reference).__mro__)
    if isinstance(reference, bool) or not (isinstance(reference, str | numbers.Integral | uuid.UUID) or is_object_id):
        raise ReferenceTypeError(reference)
    return text if (text := f"{reference}").strip() else None


def required(reference: object, call: str) -> str:
    """Returns the reference of a payment or an ask. `call` is the start of the call, which the error completes."""
    if (given := named(reference)) is None:
        example = f'client.{call}, reference=f"order {{order_id}}")'
        raise _malformed(
            "reference",
            f"is missing; write {example} with the id of the order or job, and give each retry the same one",
        )
    return given
