"""Checks a saved receipt or confirmation as `paradox receipt verify` does (docs/spec/receipt.md)."""

import codecs
import json
import math
import re
import time
from dataclasses import dataclass
from typing import Any

from . import encoding as enc
from . import intent as intents
from ._copies import check_copies
from ._files import _cause
from ._shares import payees_of
from ._unreadable import check_readable
from .confirmation import Slice, verify_confirmation
from .errors import EncodingError, ProofError
from .network import NetworkFile
from .receipt import Committee, Header, verify_receipt

_MAX_BYTES = 16 << 20
_MAX_VALUES = 200_000
_MAX_DEPTH = 16
_MAX_STRING = 64 << 10
_MAX_DIGITS = 16  # JavaScript reads no longer number exactly.
_DAMAGED = re.compile(r"[\ufffd\ud800-\udfff]")


@dataclass(frozen=True)
class Proven:
    """What a file proves. It has either the `header` of a receipt or the `slice` of a confirmation."""

    id: str
    intent: intents.Intent | None  # It says who pays whom how much, if the file has it.
    header: Header | None = None
    slice: Slice | None = None

    @property
    def payees(self) -> dict[str, int]:
        """Returns the base units that each wallet receives of a payment, or of the price of an ask. It is empty for
        other kinds, and if the file lacks the intent. The payees of a buy are in the receipt of its ask."""
        return payees_of(self.intent) if self.intent else {}


def verify_proof(file: NetworkFile, data: bytes, *, least: Committee | None = None, now: float | None = None) -> Proven:
    """Checks the bytes of a file with a receipt or a confirmation, alone or in a node's answer about an intent.

    A confirmation must count at `now`, in unix seconds, which is this machine's time by default."""
    fields = _read(data)
    accepted = fields.get("accepted")

    if isinstance(accepted, dict):
        proof = accepted.get("proof") or {}
        header = verify_receipt(file, proof, least=least)
        batch = enc.cid(enc.DAG_CBOR, header.batch.digest)
        signed = {"height": header.height, "view": proof["certificate"]["view"], "time": header.time, "batch": batch}
        check_copies(fields, {"id": proof["id"], "accepted": signed})
        return Proven(proof["id"], _intent_in(file, fields, proof["id"]), header=header)

    proof = fields if fields.get("slice_body") is not None else fields.get("confirmed")
    if not isinstance(proof, dict):
        header = verify_receipt(file, fields, least=least)
        return Proven(fields["id"], _intent_in(file, fields, fields["id"]), header=header)

    now = time.time() if now is None else now
    found = verify_confirmation(file, proof, least=least, now=now)
    if now >= found.until:
        raise ProofError("the confirmation no longer counts; ask a node for the receipt")
    check_copies(fields, {"id": proof["id"]})
    return Proven(proof["id"], _intent_in(file, fields, proof["id"]), slice=found)


def _intent_in(file: NetworkFile, fields: dict[str, Any], want: str) -> intents.Intent | None:
    """Returns the intent beside a proof, which must be signed and have the proof's id."""
    if fields.get("intent") is None:
        return None

    check_readable(file.network, want, fields)
    signed = intents.from_json(file.network, json.dumps(fields["intent"]))
    if (got := intents.verify(file.network, signed)) != want:
        raise ProofError(f"the intent beside the receipt is another one: {got}")
    return signed


def _read(data: bytes) -> dict[str, Any]:
    """Reads the JSON of a file so that no two verifiers read it in two ways."""
    if len(data) > _MAX_BYTES:
        raise EncodingError(f"it is larger than {_MAX_BYTES >> 20} MiB, which no receipt is")

    try:
        text = data.decode("utf-16" if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8-sig")
        value = json.loads(text, object_pairs_hook=_once, parse_int=_number, parse_constant=_constant)
    except json.JSONDecodeError as error:
        place = f"line {error.lineno}, column {error.colno}"
        raise EncodingError(f"it is not a receipt: {place}: {_cause(error)}") from None
    except UnicodeDecodeError:
        raise EncodingError("it is not a receipt: this is not UTF-8 text; save the file as UTF-8") from None
    except RecursionError:
        raise EncodingError("it is not a receipt: it is nested too deep") from None

    if not isinstance(value, dict):
        raise EncodingError("it is not a receipt: it is not a JSON object")
    if _count(value, 1) > _MAX_VALUES:
        raise EncodingError(f"it is not a receipt: it has more than {_MAX_VALUES} values")
    return value


def _once(members: list[tuple[str, Any]]) -> dict[str, Any]:
    fields: dict[str, Any] = {}
    for name, value in members:
        if name in fields:
            raise EncodingError(f"it is not a receipt: the field {name[:40]!r} is there twice")
        fields[name] = value
    return fields


def _number(text: str) -> float:
    """Reads a whole number. NaN equals no signed value, so only an unknown field can have another spelling."""
    return int(text) if text.isdigit() and len(text) <= _MAX_DIGITS else math.nan


def _constant(name: str) -> None:
    raise EncodingError(f"it is not a receipt: {name} is not JSON")


def _count(value: object, depth: int) -> int:
    """Returns the number of values inside a value, and checks its strings and its depth."""
    if isinstance(value, str) and (_DAMAGED.search(value) or len(value.encode()) > _MAX_STRING):
        raise EncodingError(f"it is not a receipt: a string has a damaged character, or more than {_MAX_STRING} bytes")
    if not isinstance(value, dict | list):
        return 0
    if depth > _MAX_DEPTH:
        raise EncodingError(f"it is not a receipt: it is nested deeper than {_MAX_DEPTH} levels")

    parts = [*value, *value.values()] if isinstance(value, dict) else value
    return len(value) + sum(_count(part, depth + 1) for part in parts)
