"""Confirmations: proofs that a quorum has put an intent into a slice (docs/spec/slices.md)."""

import functools
import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from . import encoding as enc
from ._copies import check_copies
from .errors import EncodingError, ProofError
from .network import NetworkFile
from .receipt import Committee, _changes_in, _check_commits, _check_least, _epochs, _little, _path_in, merkle_path

_MAX_BODY = 8 << 10
# The seconds by which a verifier's clock may be behind the members'.
_CLOCK_TOLERANCE = 30
_DIGESTS = ("network", "leader", "previous", "cut_hash", "root")
_SMALL = ("v", "epoch", "generation", "slice", "view")
_LARGE = ("height", "time", "bytes", "cut_number")
_FORM = dict.fromkeys(_DIGESTS, bytes) | dict.fromkeys(_SMALL + _LARGE, int) | {"last": bool, "bundles": list}


@dataclass(frozen=True)
class Slice:
    """The slice that a confirmation proves. The confirmation counts before `until`, in unix seconds."""

    height: int
    generation: int
    number: int
    time: int
    until: int
    digest: bytes
    epoch: int = field(default=0, compare=False)

    def is_ahead(self, now: float) -> bool:
        """Reports whether it is due more than a window and 30 s after `now`, which no honest slice is."""
        return self.time > now + (self.until - self.time) + _CLOCK_TOLERANCE


def verify_confirmation(
    file: NetworkFile, confirmation: dict[str, Any], *, least: Committee | None = None, now: float | None = None
) -> Slice:
    """Checks a confirmation of the HTTP API and returns its slice. The caller compares `until` with the clock.

    Without `least`, every past committee passes. With `now`, in unix seconds, a slice that is too far ahead is refused.
    """
    found = _verify_confirmation(file, confirmation, least, ())
    if now is not None and found.is_ahead(now):
        raise ProofError(f"the confirmation's time is {found.time - now:.0f} s ahead of this machine's clock")
    return found


def _verify_confirmation(
    file: NetworkFile, confirmation: dict[str, Any], least: Committee | None, known: Sequence[dict[str, Any]]
) -> Slice:
    params = file.fields["params"]
    if not params.get("slice_ms"):
        raise ProofError("the network has no window, so it confirms nothing")

    try:
        members, epoch = _epochs(file, _changes_in(confirmation), known)
        _check_least(file, _changes_in(confirmation), least)
        body = enc.unhex(confirmation["slice_body"])
        f = _parse_slice(body)
        if enc.base58(f["network"]) != file.hash or f["epoch"] != epoch:
            raise ProofError("the slice is of another network or epoch")

        domain = hashlib.sha256(b"paradox/slice/1" + f["network"] + _little(f["slice"], 4)).digest()
        digest = hashlib.sha256(b"paradox/slice-body/1" + body).digest()
        vote = b"paradox/commit/1" + domain + _little(epoch, 4) + _little(f["height"], 8) + _little(f["generation"], 4)
        _check_commits(members, confirmation["certificate"], f["view"], lambda view: vote + _little(view, 4) + digest)

        leaf = b"\x01" + enc.cid_digest(enc.RAW, confirmation["id"])
        if merkle_path(leaf, confirmation["index"], confirmation["size"], _path_in(confirmation)) != f["root"]:
            raise ProofError("the path does not lead to the slice")
        check_copies(confirmation, {name: f[name] for name in ("height", "slice", "time")})
    except (KeyError, TypeError, AttributeError) as error:
        raise ProofError(f"the confirmation has another form: {error!r}") from error

    until = f["time"] + params["max_wait_ms"] // 1000
    return Slice(f["height"], f["generation"], f["slice"], f["time"], until, digest, epoch)


@functools.lru_cache(maxsize=64)  # Concurrent payments share their slices.
def _parse_slice(body: bytes) -> Mapping[str, Any]:
    """Reads the body of a slice."""
    if len(body) > _MAX_BODY:
        raise EncodingError(f"a slice has at most {_MAX_BODY} bytes")
    f = enc.decode_cbor(body, booleans=True)
    if not isinstance(f, dict) or {name: type(value) for name, value in f.items()} != _FORM:
        raise EncodingError("a field of the slice is missing, unknown or of another form")

    fits = all(len(f[n]) == 32 for n in _DIGESTS) and all(f[n] < 2**32 for n in _SMALL)
    if not fits or any(f[n] >= 2**63 for n in _LARGE) or f["v"] != 1 or f["height"] == 0 or f["slice"] == 0:
        raise EncodingError("a field of the slice is out of its range")
    return f
