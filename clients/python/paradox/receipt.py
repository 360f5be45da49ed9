"""Receipts: a proof, with the network file alone, that the committee accepted an intent (docs/spec/receipt.md)."""

import functools
import hashlib
import threading
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from . import encoding as enc
from ._copies import check_copies
from ._forks import PerProcess
from .errors import EncodingError, ProofError
from .intent import _key_bytes
from .network import Member, NetworkFile, threshold
from .signature import verify_signature

MAX_MEMBERS = 21
MAX_HEADER = 8 << 10
_MAX_CERTIFICATES = 512  # verified ones that a process remembers; a window of 30 s has up to 300 slices

_checking = PerProcess(threading.Lock)

_DIGESTS = ("network", "leader", "vrf_output", "previous", "outcome_root", "state_digest", "cut_hash", "settlement_head")
_SMALL = ("epoch", "generation", "view")
_LARGE = ("height", "time", "count", "bytes", "cut_number")


@dataclass(frozen=True)
class Header:
    """What a committee voted on. `fields` has the header's fields by their names in docs/spec/header.md."""

    body: bytes
    fields: dict[str, Any]

    def __getattr__(self, name: str) -> Any:
        try:
            return self.fields[name]
        except KeyError:
            raise AttributeError(name) from None

    @property
    def digest(self) -> bytes:
        """Returns the header digest, which commits sign."""
        f = self.fields
        data = b"paradox/header/1" + hashlib.sha256(self.body).digest() + _little(f["epoch"], 4) + _little(f["height"], 8)
        return hashlib.sha256(data + _little(f["generation"], 4) + _little(f["cut_number"], 8) + f["settlement_head"]).digest()

    def vote(self, kind: str, view: int) -> bytes:
        """Returns what a vote signs; kind is commit or prepare."""
        f = self.fields
        instance = _little(f["epoch"], 4) + _little(f["height"], 8) + _little(f["generation"], 4)
        return f"paradox/{kind}/1".encode() + f["network"] + instance + _little(view, 4) + self.digest


@dataclass(frozen=True)
class Committee:
    """The members of an epoch, as the oldest ones that a verifier believes. They are compared by key and weight. Without them only
    the number counts, and a past quorum can reach any number by signing changes of its own."""

    epoch: int
    members: tuple[Member, ...] = ()


def _little(n: int, size: int) -> bytes:
    return n.to_bytes(size, "little")


@functools.lru_cache(maxsize=16)  # The receipts of a height all have its header.
def _decode_header(body: bytes) -> Any:
    return enc.decode_cbor(body)


def parse_header(body: bytes) -> Header:
    """Reads a header body in its one form."""
    if len(body) > MAX_HEADER:
        raise EncodingError(f"a header has at most {MAX_HEADER} bytes")
    f = _decode_header(bytes(body))
    if not isinstance(f, dict) or f.get("v") != 1:
        raise EncodingError("a header is a map with v 1")
    f = dict(f)  # The caller gets these fields, and may change them.
    members = f.pop("members", None)
    good = set(f) == {"v", "vrf_proof", "batch", *_DIGESTS, *_SMALL, *_LARGE}
    good = good and all(isinstance(f[n], bytes) and len(f[n]) == 32 for n in _DIGESTS)
    good = good and all(isinstance(f[n], int) and f[n] < 2**32 for n in _SMALL) and all(isinstance(f[n], int) and f[n] < 2**63 for n in _LARGE)
    if not good or f["height"] < 1 or not isinstance(f["batch"], enc.Link) or not isinstance(f["vrf_proof"], bytes) or len(f["vrf_proof"]) > 128:
        raise EncodingError("a field of the header is missing, unknown or of another form")
    if members is not None:
        f["members"] = _members(members)
    return Header(body, f)


def _members(value: Any) -> tuple[Member, ...]:
    if not isinstance(value, list) or not 1 <= len(value) <= MAX_MEMBERS:
        raise EncodingError(f"members must be a list of 1 to {MAX_MEMBERS}")
    out = []
    for m in value:
        form = {"name": str, "key": bytes, "vrf": bytes, "weight": int}
        if not isinstance(m, dict) or {k: type(v) for k, v in m.items()} != form or len(m["key"]) != 32 or len(m["vrf"]) != 33 or m["weight"] > 0xFFFF or len(m["name"].encode()) > 64:
            raise EncodingError("a member of the header has another form")
        out.append(Member(m["name"], enc.base58(m["key"]), m["vrf"].hex(), m["weight"]))
    return tuple(out)


def verify_certificate(network: str, members: tuple[Member, ...], body: bytes, certificate: dict[str, Any]) -> Header:
    """Checks that members with more than two thirds of the weight committed to a header in the certificate's one view, and returns the header."""
    header = parse_header(body)
    if enc.base58(header.network) != network:
        raise ProofError("the certificate is of another network")
    _check_commits(members, certificate, header.view, lambda view: header.vote("commit", view))
    return header


def _check_commits(members: tuple[Member, ...], certificate: dict[str, Any], proposed: int, commit: Callable[[int], bytes]) -> None:
    """Checks that a quorum has signed the commit of the certificate's view, for a body that was first proposed in the view `proposed`."""
    view = certificate["view"]
    if type(view) is not int or not proposed <= view < 2**32:
        raise ProofError(f"committed at view {view}, first proposed at {proposed}")

    signatures = tuple((s["member"], s["sig"]) for s in certificate["signatures"])
    with _checking.get():  # The waits of a height all wake at once, and only the first has to do the work.
        _check_quorum(tuple(members), commit(view), signatures)


@functools.lru_cache(maxsize=_MAX_CERTIFICATES)
def _check_quorum(members: tuple[Member, ...], vote: bytes, signatures: tuple[tuple[str, str], ...]) -> None:
    """Checks the signatures of a vote. Only a success is remembered, and only for exactly these arguments."""
    places, weight, last = {m.key: k for k, m in enumerate(members)}, 0, -1
    for member, signature in signatures:
        at = places.get(member, -1)
        if at <= last:
            raise ProofError(f"{member} is not a member, or not in the members' order, or signed twice")
        if not verify_signature(_key_bytes(member), vote, enc.unbase58(signature, 64)):
            raise ProofError(f"the signature of {member} is wrong")
        last, weight = at, weight + members[at].weight
    if weight <= threshold(members):
        raise ProofError(f"weight {weight} of {sum(m.weight for m in members)} is not a quorum")


def verify_receipt(file: NetworkFile, receipt: dict[str, Any], *, least: Committee | None = None) -> Header:
    """Checks the proof object of the HTTP API and returns the header that accepted the intent. That the height was settled, only the vault shows.
    The header has the epoch; without `least`, every past committee passes.
    A readable field that differs from the signed one is a ProofError. Unknown fields are not checked."""
    return _verify_receipt(file, receipt, least, ())


def _verify_receipt(file: NetworkFile, receipt: dict[str, Any], least: Committee | None, known: Sequence[dict[str, Any]]) -> Header:
    try:
        members, epoch = _epochs(file, _changes_in(receipt), known)
        _check_least(file, _changes_in(receipt), least)
        header = verify_certificate(file.hash, members, enc.unhex(receipt["header_body"]), receipt["certificate"])
        if header.epoch != epoch:
            raise ProofError(f"the header is of epoch {header.epoch}, and the receipt leads to {epoch}")
        leaf = enc.unhex(receipt["leaf"])
        if leaf != b"\x01" + enc.cid_digest(enc.RAW, receipt["id"]):
            raise ProofError("the leaf is not that of the intent")
        if merkle_path(leaf, receipt["index"], receipt["size"], _path_in(receipt)) != header.outcome_root:
            raise ProofError("the path does not lead to the header")
        copies = _readable(header)
        check_copies(receipt, {"height": header.height, "outcome_root": copies["outcome_root"], "header": copies})
    except (KeyError, TypeError, AttributeError) as error:
        raise ProofError(f"the receipt has another form: {error!r}") from error
    return header


def _changes_in(proof: dict[str, Any]) -> list[dict[str, Any]]:
    epochs = proof.get("epochs")
    if not isinstance(epochs, list | tuple | None):
        raise ProofError("epochs must be a list")
    return list(epochs or ())


def _path_in(proof: dict[str, Any]) -> list[bytes]:
    if not isinstance(proof["path"], list | tuple):
        raise ProofError("path must be a list")
    return [enc.unhex(p, 32) for p in proof["path"]]


def _readable(header: Header) -> dict[str, Any]:
    """Returns a header as a receipt shows it to readers."""
    fields = {name: value.hex() if isinstance(value, bytes) else value for name, value in header.fields.items()}
    del fields["v"]
    return fields | {
        "network": enc.base58(header.network),
        "leader": enc.base58(header.leader),
        "batch": enc.cid(enc.DAG_CBOR, header.batch.digest),
        "cut_number": str(header.cut_number),
        "members": [asdict(m) for m in header.fields.get("members", ())],
        "digest": header.digest.hex(),
    }


@functools.lru_cache(maxsize=16)  # Nearly all proofs are of the latest epochs.
def _parse_change(body: str) -> Header:
    return parse_header(enc.unhex(body))


def _is_same(change: dict[str, Any], known: dict[str, Any]) -> bool:
    return change == known and type(change["certificate"]["view"]) is int  # 0.0 and False equal 0, and are no view


def _epochs(file: NetworkFile, epochs: list[dict[str, Any]], known: Sequence[dict[str, Any]] = ()) -> tuple[tuple[Member, ...], int]:
    """Follows the certificates that changed the members, from the network file's on. `known` is a chain that is already verified."""
    members, height = file.members, 0
    verified = next((k for k, (a, b) in enumerate(zip(epochs, known)) if not _is_same(a, b)), min(len(epochs), len(known)))
    if verified:
        header = _parse_change(known[verified - 1]["header_body"])
        members, height = header.members, header.height

    for epoch, e in enumerate(epochs[verified:], verified):
        header = verify_certificate(file.hash, members, enc.unhex(e["header_body"]), e["certificate"])
        if "members" not in header.fields or header.epoch != epoch or header.height <= height:
            raise ProofError(f"the certificate of epoch {epoch + 1} does not change the members of epoch {epoch}")
        check_copies(e, {"members": [asdict(m) for m in header.members]}, f"epochs[{epoch}].")
        members, height = header.members, header.height
    return members, len(epochs)


def _check_least(file: NetworkFile, epochs: list[dict[str, Any]], least: Committee | None) -> None:
    """Checks that verified changes lead to a committee or through it."""
    if least is None:
        return
    if not 0 <= least.epoch <= len(epochs):
        raise ProofError(f"it is signed by a past committee: it is of epoch {len(epochs)}, and the network has reached epoch {least.epoch}")
    members = _parse_change(epochs[least.epoch - 1]["header_body"]).members if least.epoch else file.members
    if least.members and [(m.key, m.weight) for m in members] != [(m.key, m.weight) for m in least.members]:
        raise ProofError(f"it is signed by a past committee: its members of epoch {least.epoch} are not the network's")


def merkle_path(leaf: bytes, index: int, size: int, path: list[bytes]) -> bytes:
    """Returns the root to which a path of RFC 6962 leads."""
    if type(index) is not int or type(size) is not int or not 0 <= index < size < 2**53:
        raise ProofError(f"leaf {index} of {size}")
    node, last, rest = hashlib.sha256(b"\0" + leaf).digest(), size - 1, list(path)
    while last > 0:
        if index % 2 or index != last:  # the odd one of its level rises unchanged
            if not rest:
                raise ProofError("the path is too short")
            pair = rest.pop(0) + node if index % 2 else node + rest.pop(0)
            node = hashlib.sha256(b"\x01" + pair).digest()
        index, last = index // 2, last // 2
    if rest:
        raise ProofError("the path is too long")
    return node
