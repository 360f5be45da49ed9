"""A model of one wallet's side of a network, after docs/spec/state.md and node/admission/admission.go."""

import functools
import hashlib
import json
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from paradox import Keypair, parse_network
from paradox import encoding as enc
from paradox._nonces import WINDOW, slot_of
from paradox.intent import Intent
from paradox.receipt import _DIGESTS, _LARGE, _SMALL, parse_header

MEMBER, WALLET, PLAYER = (Keypair(bytes([seed]) * 32) for seed in (1, 2, 3))
_VECTOR = json.loads((Path(__file__).parents[4] / "docs/spec/vectors/network.json").read_text())["file"]
FILE_TEXT = json.dumps({**_VECTOR, "members": [{**_VECTOR["members"][0], "key": MEMBER.address}]})
FILE = parse_network(FILE_TEXT)
LONGEST = max(FILE.network.max_age.values())


@dataclass(frozen=True)
class Entry:
    """An intent that the network has. Each accepted one has a height of its own."""

    signed: Intent
    state: str = "pending"
    code: str = ""
    height: int = 0


@functools.lru_cache(256)
def receipt_of(id: str, height: int, time: int) -> dict[str, Any]:
    leaf = b"\x01" + enc.cid_digest(enc.RAW, id)
    fields = dict.fromkeys(_DIGESTS, bytes(32)) | dict.fromkeys(_SMALL + _LARGE, 0)
    fields |= {"v": 1, "vrf_proof": b"", "batch": enc.Link(bytes(32)), "network": enc.unbase58(FILE.hash, 32)}
    fields |= {"height": height, "time": time, "outcome_root": hashlib.sha256(b"\0" + leaf).digest()}
    fields["cut_number"] = max(0, height - 3)
    header = parse_header(enc.encode_cbor(fields))

    vote = {"member": MEMBER.address, "sig": enc.base58(MEMBER.sign(header.vote("commit", 0)))}
    proof = {"id": id, "leaf": leaf.hex(), "index": 0, "size": 1, "path": []}
    return {**proof, "header_body": header.body.hex(), "certificate": {"view": 0, "signatures": [vote]}}


@dataclass
class Book:
    """The pool and the state."""

    times: list[int]  # of the heights, from 0 on
    entries: dict[str, Entry] = field(default_factory=dict)
    used: set[tuple[str, str, int]] = field(default_factory=set)
    sessions: dict[str, float] = field(default_factory=dict)  # the end of each key's last one
    is_funded: bool = True
    has_entry: bool = True  # of the payee

    def copy(self) -> Book:
        return replace(self, **{name: getattr(self, name).copy() for name in ("times", "entries", "used", "sessions")})

    def having(self, *states: str) -> dict[str, Entry]:
        return {id: entry for id, entry in self.entries.items() if entry.state in states}

    def floor(self, wallet: str, signer: str) -> int:
        return next(nonce for nonce in range(len(self.used) + 1) if (wallet, signer, nonce + 1) not in self.used)

    def refusal(self, i: Intent, now: float) -> dict[str, str] | None:
        """Returns why a new intent is not admitted."""
        wallet, signer, nonce = slot = slot_of(i)
        faults = {
            "expired": i["expires"] <= now,
            "nonce_used": slot in self.used,
            "nonce_out_of_window": nonce > self.floor(wallet, signer) + WINDOW,
            "unknown_session": signer != wallet and self.sessions.get(signer, 0) <= now,
            "no_entry": i["kind"] == "pay" and wallet == WALLET.address and not self.has_entry,
        }
        for code in filter(faults.get, faults):
            return {"code": code}

        for id, other in self.having("pending", "accepted").items():
            if slot_of(other.signed) == slot and (other.signed["kind"] == "cancel") == (i["kind"] == "cancel"):
                return {"code": "equivocation", "detail": f"nonce {nonce} is already used by the pending intent {id}"}
        return None

    def advance(self, now: float) -> None:
        """Settles what is accepted, and decides about what is pending. Nobody buys an ask."""
        for id, entry in self.having("accepted").items():
            self.entries[id] = replace(entry, state="settled")
            self.used.add(slot_of(entry.signed))
        self.used -= {slot for slot in self.used if self.sessions.get(slot[1], now) + LONGEST <= now}

        taken = set()
        for id, entry in sorted(self.having("pending").items(), key=lambda pair: pair[1].signed["kind"] != "cancel"):
            i = entry.signed
            if slot_of(i) in self.used or i["expires"] <= now:
                self.entries[id] = Entry(i, "dropped", "expired" if i["expires"] <= now else "nonce_used")
            elif "signer" in i and self.sessions[i["signer"]] <= now:
                self.entries[id] = Entry(i, code="unknown_session")
            elif i["kind"] == "pay" and i["from"] == WALLET.address and not self.is_funded:
                self.entries[id] = Entry(i, code="uncovered")
            elif i["kind"] != "ask" and slot_of(i) not in taken:
                taken.add(slot_of(i))
                self.entries[id] = Entry(i, "accepted", height=len(self.times))
                self.times.append(int(now))

    def undo(self) -> None:
        for id, entry in self.having("accepted").items():
            self.entries[id] = Entry(entry.signed, code="undone")
